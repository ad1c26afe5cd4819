package dev.quorate.core.minbft;

import dev.quorate.core.Limits;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.smr.Footprint;
import dev.quorate.core.smr.replica.ProposedBytes;
import dev.quorate.core.wire.Verified;

/**
 * Bounds the bytes of one stream's handled messages. Batches in the window have {@code windowBytes}. Messages that only fill their
 * counters are <i>ignored</i>, and have a quota of their own. Replicas with the same starts count nearly the same, wherever
 * they joined the stream, and {@link #grow} makes up for the rest. So all can read a stream that a new primary has room for.
 */
final class StreamCapacity {
    private static final long IGNORED_BYTES = 16 << 20;

    /** The size of a vote with the largest UIs. */
    private static final long VOTE_BYTES = 4096;

    /** What a message takes up beside its frame. */
    private static final long OVERHEAD_BYTES = 512;

    private static final long GROWTH_BYTES = 16 << 10;

    private final Limits limits;
    private final long usual;
    private long mostIgnoredBytes;
    private long ignoredBytes;
    private boolean hasRefused;
    private ProposedBytes proposed;

    StreamCapacity(long window, Limits limits) {
        this.limits = limits;
        this.usual = IGNORED_BYTES + VOTE_BYTES * window;
        this.mostIgnoredBytes = usual;
        empty();
    }

    /** The start has moved, so the usual room is enough again. */
    void shrink() {
        mostIgnoredBytes = usual;
    }

    /** Forgets what was added. */
    void empty() {
        ignoredBytes = 0;
        proposed = new ProposedBytes(limits);
    }

    /**
     * A status interval has passed without a view. While a correct replica was away, faulty ones may have kept the starts from
     * moving. Then a correct stream can have any amount of ignored messages, and no view begins until all have read it.
     */
    void grow() {
        if (hasRefused || isOverfull()) {
            mostIgnoredBytes += GROWTH_BYTES;
        }
        hasRefused = false;
    }

    boolean hasCapacityForIgnored(Verified<?> message) {
        hasRefused = ignoredBytes + weight(message) > mostIgnoredBytes;
        return !hasRefused;
    }

    void addIgnored(Verified<?> message) {
        ignoredBytes += weight(message);
    }

    static long weight(Verified<?> message) {
        return Footprint.of(message.frame().length()) + OVERHEAD_BYTES;
    }

    /** Whether votes have become ignored after they were handled, and more of them than another replica could read now. */
    boolean isOverfull() {
        return ignoredBytes > mostIgnoredBytes;
    }

    boolean hasCapacityFor(MinPrepare prepare) {
        int length = lengthOf(prepare);
        return length == 0 || proposed.fits(prepare.view(), prepare.sequenceNumber(), length);
    }

    void add(MinPrepare prepare) {
        int length = lengthOf(prepare);
        if (length > 0) {
            proposed.add(prepare.view(), prepare.sequenceNumber(), length);
        }
    }

    /** A batch without requests counts as 0 bytes: a correct primary proposes such ones when it has no room. */
    static int lengthOf(MinPrepare prepare) {
        return prepare.batch()
                .filter(batch -> !batch.requests().isEmpty())
                .map(batch -> batch.encoded().length())
                .orElse(0);
    }
}
