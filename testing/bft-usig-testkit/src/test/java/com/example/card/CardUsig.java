package com.example.card;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.Signer;
import dev.quorate.crypto.files.DirectoryLock;
import dev.quorate.usig.CertifiedBytes;
import dev.quorate.usig.IssuedUi;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigDurability;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** An open card. Its counter survives a crash. */
final class CardUsig implements Usig {
    private static final int MAX_UNCONFIRMED = 16;

    private final Path directory;
    private final DirectoryLock lock;
    private final UsigIdentity identity;
    private final Signer signer;

    private Card card;
    private boolean isStopped;

    CardUsig(Path directory, Card card, DirectoryLock lock) throws IOException {
        this.directory = directory;
        this.card = card;
        this.lock = lock;
        this.identity = card.identity();
        this.signer = card.signer();
    }

    @Override
    public synchronized UniqueIdentifier createUi(Digest message) throws IOException {
        if (isStopped) {
            throw new IOException("the card is closed, or has failed");
        }
        if (card.unconfirmed().size() == MAX_UNCONFIRMED) {
            throw new IllegalStateException(MAX_UNCONFIRMED + " identifiers are unconfirmed");
        }
        Card next = card.with(message);
        isStopped = true; // If the write fails, nobody knows whether the counter has moved.
        next.write(directory);
        isStopped = false;
        card = next;
        return certify(card.last(), message);
    }

    private UniqueIdentifier certify(long counter, Digest message) {
        byte[] certificate = signer.sign(CertifiedBytes.of(identity.epoch(), counter, message));
        return new UniqueIdentifier(identity.epoch(), counter, Bytes.wrap(certificate));
    }

    @Override
    public synchronized List<IssuedUi> certificatesAfter(long counter) {
        List<IssuedUi> issued = new ArrayList<>();
        for (Digest message : card.after(counter).unconfirmed()) {
            issued.add(new IssuedUi(message, certify(counter + issued.size() + 1, message)));
        }
        return issued;
    }

    /** The confirmation reaches the card with the next identifier. */
    @Override
    public synchronized void confirm(long counter) {
        card = card.after(Math.max(counter, card.confirmed()));
    }

    @Override
    public synchronized long lastCounter() {
        return card.last();
    }

    @Override
    public synchronized long lastConfirmed() {
        return card.confirmed();
    }

    @Override
    public int maxUnconfirmed() {
        return MAX_UNCONFIRMED;
    }

    @Override
    public UsigIdentity identity() {
        return identity;
    }

    @Override
    public UsigDurability durability() {
        return UsigDurability.DURABLE;
    }

    /** Lets an idle replica notice that the card is gone. Not synchronized, because createUi may be waiting for the card. */
    @Override
    public void inspect() throws IOException {
        if (!Files.exists(Card.file(directory))) {
            throw UsigStateException.vanished(Card.file(directory));
        }
    }

    @Override
    public synchronized void close() throws IOException {
        isStopped = true;
        lock.close();
    }
}
