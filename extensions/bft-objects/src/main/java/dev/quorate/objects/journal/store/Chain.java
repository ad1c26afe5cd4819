package dev.quorate.objects.journal.store;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.time.Instant;

/**
 * The hash chain over a journal's entries, as a replica keeps it: see docs/internals/journal-format.md. An entry's <i>link</i> covers
 * that entry and all chained ones before it.
 */
public final class Chain {
    /** The link before the first chained entry. */
    public static final Digest START = Digest.of(new byte[Digest.LENGTH]);

    /** The number of the first chained entry. */
    final long origin;

    private Digest link;

    /** Accumulates the seeds of all calls, so that even a call with a known seed gets a secret salt. */
    private Bytes secret;

    /** No removed entry is later. */
    long expiredMillis;

    Chain(long origin, long expiredMillis) {
        this.origin = origin;
        this.expiredMillis = expiredMillis;
        link = START;
        secret = Bytes.wrap(new byte[CallInputs.SALT_BYTES]);
    }

    Chain(ByteBuffer in) {
        origin = in.getLong();
        expiredMillis = in.getLong();
        link = readDigest(in);
        secret = Bytes.read(in, CallInputs.SALT_BYTES);
    }

    Bytes encode() {
        return EntryBytes.join(JournalStore.longs(origin, expiredMillis), EntryBytes.join(link.toBytes(), secret));
    }

    /** Number and time stand beside the entry's digest, so that they can be verified while the entry is withheld. */
    public static Digest link(Digest previous, long number, Instant time, Digest entry) {
        return Digest.sha256(
                previous.toArray(),
                JournalStore.longs(number, time.toEpochMilli()).unsafeArray(),
                entry.toArray());
    }

    Digest lastLink() {
        return link;
    }

    Bytes nextSalt(Digest seed) {
        Bytes drawn = Digest.sha256(secret.unsafeArray(), seed.toArray()).toBytes();
        secret = drawn.first(CallInputs.SALT_BYTES);
        return drawn.last(CallInputs.SALT_BYTES);
    }

    void add(long number, Instant time, Digest entry) {
        link = link(link, number, time, entry);
    }

    static Digest readDigest(ByteBuffer in) {
        return Digest.of(Bytes.read(in, Digest.LENGTH).unsafeArray());
    }
}
