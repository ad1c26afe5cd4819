package com.example.card;

import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.SignatureVerifier;
import dev.quorate.crypto.files.DirectoryLock;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.usig.CertifiedBytes;
import dev.quorate.usig.KnownCounter;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import dev.quorate.usig.UsigStateException;
import dev.quorate.usig.UsigStateException.Reason;
import dev.quorate.usig.UsigVerifier;
import java.io.IOException;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

public final class CardUsigProvider implements UsigProvider {
    static final String NAME = "card";

    private final SignatureScheme scheme = Card.SCHEME;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public UsigIdentity init(UsigContext context, long epoch) throws IOException {
        context.requireKnown(NAME, List.of());
        PrivateFiles.createDirectory(context.directory());
        DirectoryLock lock = lock(context);
        try (lock) {
            if (Files.exists(Card.file(context.directory()))) {
                throw new UsigStateException(
                        Reason.ALREADY_INITIALISED, "there is a card in " + context.directory() + " already");
            }
            return begin(context, epoch, newKey());
        }
    }

    /** Keeps the key, by which {@link #mayFollow} recognises the card. */
    @Override
    public UsigIdentity renew(UsigContext context, long epoch) throws IOException {
        requireCard(context);
        DirectoryLock lock = lock(context);
        try (lock) {
            Card card;
            try {
                card = Card.read(context.directory());
            } catch (UsigStateException damaged) {
                return begin(context, epoch, newKey()); // The administrators must accept this key.
            }
            if (epoch <= card.epoch()) {
                throw new IllegalArgumentException("the card has reached epoch " + epoch + " already");
            }
            return begin(context, epoch, card.key());
        }
    }

    private PrivateKey newKey() {
        return scheme.generate(new SecureRandom());
    }

    private UsigIdentity begin(UsigContext context, long epoch, PrivateKey key) throws IOException {
        Card card = new Card(epoch, key, 0, List.of());
        card.write(context.directory());
        return card.identity();
    }

    @Override
    public Usig open(UsigContext context, Optional<KnownCounter> known) throws IOException {
        requireCard(context);
        DirectoryLock lock = lock(context);
        try {
            Card card = Card.read(context.directory());
            if (known.filter(log -> isAhead(log, card)).isPresent()) {
                throw new UsigStateException(
                        Reason.ROLLED_BACK,
                        context.directory()
                                + " is older than the replica's log. Move the replica's store away, and it rejoins");
            }
            return new CardUsig(context.directory(), card, lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static boolean isAhead(KnownCounter log, Card card) {
        return log.epoch() > card.epoch() || (log.epoch() == card.epoch() && log.counter() > card.last());
    }

    /** Accepts only the known key. Any other could be a software key, with which a compromised replica forges UIs. */
    @Override
    public boolean mayFollow(UsigContext context, UsigIdentity before, UsigIdentity now) {
        return now.provider().equals(NAME)
                && now.key().equals(before.key())
                && now.attestation().isEmpty();
    }

    @Override
    public UsigVerifier verifier(UsigContext context, UsigIdentity identity) {
        if (!identity.provider().equals(NAME) || !identity.attestation().isEmpty()) {
            throw new IllegalArgumentException("not an identity of a card: " + identity);
        }
        try {
            SignatureVerifier verifier = scheme.verifier(new PublicKey(scheme.name(), identity.key()));
            return (message, ui) -> ui.epoch() == identity.epoch()
                    && verifier.verify(
                            CertifiedBytes.of(ui.epoch(), ui.counter(), message),
                            ui.certificate().toArray());
        } catch (InvalidKeyException e) {
            throw new IllegalArgumentException("a card's key: " + e.getMessage(), e);
        }
    }

    /** A replica that has lost its disk gets this refusal from {@link #renew}, and then calls {@link #init}. */
    private static void requireCard(UsigContext context) throws UsigStateException {
        context.requireKnown(NAME, List.of());
        if (!Files.exists(Card.file(context.directory()))) {
            throw new UsigStateException(Reason.NOT_INITIALISED, "there is no card in " + context.directory());
        }
    }

    private static DirectoryLock lock(UsigContext context) throws IOException {
        return DirectoryLock.take(
                context.directory(),
                "lock",
                holder -> new UsigStateException(
                        Reason.IN_USE, holder + " has the card in " + context.directory() + " open"));
    }
}
