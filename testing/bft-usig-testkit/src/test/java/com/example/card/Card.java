package com.example.card;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stands for the memory of a smart card: one file, which each write replaces whole. A real card would keep its key to itself.
 *
 * @param unconfirmed the messages of the counters after {@code confirmed}
 */
record Card(long epoch, PrivateKey key, long confirmed, List<Digest> unconfirmed) {
    static final SignatureScheme SCHEME = SignatureScheme.named(SignatureScheme.DEFAULT);

    static Path file(Path directory) {
        return directory.resolve("card");
    }

    long last() {
        return confirmed + unconfirmed.size();
    }

    Card with(Digest message) {
        return new Card(
                epoch,
                key,
                confirmed,
                Stream.concat(unconfirmed.stream(), Stream.of(message)).toList());
    }

    /** The card with everything up to {@code counter} confirmed. */
    Card after(long counter) {
        if (counter < confirmed || counter > last()) {
            throw new IllegalArgumentException("there is " + confirmed + " to " + last() + ", not " + counter);
        }
        return new Card(
                epoch,
                key,
                counter,
                unconfirmed.stream().skip(counter - confirmed).toList());
    }

    /** Returns when the card would survive a power loss. */
    void write(Path directory) throws IOException {
        byte[] secret = key.encoded().toArray();
        ByteBuffer out = ByteBuffer.allocate(
                2 * Long.BYTES + Integer.BYTES + secret.length + (unconfirmed.size() + 1) * Digest.LENGTH);
        out.putLong(epoch).putLong(confirmed).putInt(secret.length).put(secret);
        unconfirmed.forEach(message -> out.put(message.toArray()));
        out.put(Digest.sha256(Arrays.copyOf(out.array(), out.position())).toArray());
        PrivateFiles.replace(file(directory), out.array());
    }

    static Card read(Path directory) throws IOException {
        byte[] all = Files.readAllBytes(file(directory));
        byte[] content = Arrays.copyOf(all, Math.max(0, all.length - Digest.LENGTH));
        if (!Arrays.equals(Digest.sha256(content).toArray(), Arrays.copyOfRange(all, content.length, all.length))) {
            throw new UsigStateException(
                    UsigStateException.Reason.CORRUPT,
                    file(directory) + " is damaged. Replace the USIG as if it were lost");
        }
        ByteBuffer in = ByteBuffer.wrap(content);
        long epoch = in.getLong();
        long confirmed = in.getLong();
        PrivateKey key = new PrivateKey(SCHEME.name(), Bytes.wrap(take(in, in.getInt())));
        List<Digest> unconfirmed = new ArrayList<>();
        while (in.hasRemaining()) {
            unconfirmed.add(Digest.of(take(in, Digest.LENGTH)));
        }
        return new Card(epoch, key, confirmed, unconfirmed);
    }

    private static byte[] take(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    Signer signer() throws IOException {
        try {
            return SCHEME.signer(key);
        } catch (InvalidKeyException e) {
            throw new IOException("the card's key is invalid: " + e.getMessage(), e);
        }
    }

    UsigIdentity identity() throws IOException {
        return new UsigIdentity(
                CardUsigProvider.NAME, epoch, signer().publicKey().encoded(), Bytes.EMPTY);
    }
}
