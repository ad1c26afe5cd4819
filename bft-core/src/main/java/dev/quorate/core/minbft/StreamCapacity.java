package dev.quorate.core.minbft;

import dev.quorate.core.Limits;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.smr.Footprint;
import dev.quorate.core.smr.replica.ProposedBytes;
import dev.quorate.core.wire.Verified;

/**
 * Bounds the bytes of one stream's handled messages. Batches in the window are limited to {@code windowBytes}. Messages
 * that only fill their counters are <i>ignored</i>, and have a quota of their own. Replicas with the same starts
 * compute nearly the same totals, wherever they joined the stream, and {@link #grow} covers the difference. Every
 * replica can therefore read a stream that a new primary has room for.
 */
final class StreamCapacity {
    private static final long IGNORED_BYTES = 16 << 20;

    /** The size of a vote with the largest UIs. */
    private static final long VOTE_BYTES = 4096;

    /** The memory that a message uses in addition to its frame. */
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

    /** Restores the default quota after the start has advanced. */
    void shrink() {
        mostIgnoredBytes = usual;
    }

    /** Resets the usage to zero. */
    void empty() {
        ignoredBytes = 0;
        proposed = new ProposedBytes(limits);
    }

    /**
     * Raises an exhausted quota, once per status interval without an active view. Faulty replicas may have held the
     * starts back while a correct replica was down. A correct stream can then hold any amount of ignored messages, and
     * no view begins until all replicas have read it.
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

    /**
     * Whether ignored messages exceed the quota, so that another replica could not read the stream now. This happens
     * when votes become ignored after they were handled.
     */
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

    /**
     * The bytes that a proposal is charged. A batch without requests is free, because a correct primary proposes those
     * even when its quota is exhausted.
     */
    static int lengthOf(MinPrepare prepare) {
        return prepare.batch()
                .filter(batch -> !batch.requests().isEmpty())
                .map(batch -> batch.encoded().length())
                .orElse(0);
    }
}
