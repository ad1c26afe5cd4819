package dev.quorate.core.smr;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.crypto.Digest;

/**
 * The sequence numbers that may be ordered: {@code (h, h+L]}, where {@code h} is the last stable checkpoint that this
 * replica knows (Castro and Liskov 1999, section 4.3, "water marks").
 */
public final class Window {
    private final long interval;
    private final long length;
    private SequenceNumber low;

    /** @param begin the state with which the epoch begins: everybody knows that it is stable */
    public Window(Limits limits, SequenceNumber begin) {
        this.interval = limits.get(Limit.CHECKPOINT_INTERVAL);
        this.length = limits.get(Limit.WINDOW);
        this.low = begin;
    }

    /** {@code h}, the low water mark. */
    public SequenceNumber low() {
        return low;
    }

    /** {@code h+L}, the high water mark. */
    public SequenceNumber high() {
        return low.plus(length);
    }

    /** {@code L}. */
    public long length() {
        return length;
    }

    public boolean contains(SequenceNumber sequenceNumber) {
        return sequenceNumber.isAfter(low) && !sequenceNumber.isAfter(high());
    }

    /** Whether a checkpoint is taken after this sequence number: it is a multiple of K. */
    public boolean isCheckpoint(SequenceNumber sequenceNumber) {
        return sequenceNumber.value() % interval == 0;
    }

    /** The first checkpoint at or above {@code at}. */
    public SequenceNumber checkpointAtOrAbove(SequenceNumber at) {
        return at.plus(Math.floorMod(-at.value(), interval));
    }

    /** The last position that the batch at {@code at} takes up: its own, or the next checkpoint if it is the {@link Batch#MARKER}. */
    public SequenceNumber endOf(SequenceNumber at, Digest batch) {
        return batch.equals(Batch.MARKER.digest()) ? checkpointAtOrAbove(at) : at;
    }

    /** The last checkpoint below {@code at}, which is at least 1. */
    public SequenceNumber checkpointBelow(SequenceNumber at) {
        return checkpointAtOrAbove(at).plus(-interval);
    }

    /** How many checkpoints a window holds: {@code L/K}. */
    public int checkpoints() {
        return (int) (length / interval);
    }

    public void moveTo(SequenceNumber stable) {
        if (!stable.isAfter(low)) {
            throw new IllegalStateException("the window moves forward only: from " + low + " to " + stable);
        }
        low = stable;
    }
}
