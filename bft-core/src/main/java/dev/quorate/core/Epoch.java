package dev.quorate.core;

import dev.quorate.crypto.Digest;

/**
 * A period with one configuration, in which no replica forgets its votes. Each epoch begins with the final state of the previous
 * one.
 *
 * @param number the number of reconfigurations so far
 * @param renewals the number of rejoin epochs since the last reconfiguration
 * @param begin the position of the last batch before it; 0 for the first epoch, and for one that is only planned
 * @param state the state's root digest at {@code begin}, as signed in CHECKPOINTs; all zeros if {@code begin} is 0
 */
public record Epoch(long number, long renewals, SequenceNumber begin, Digest state) {
    private static final Digest NO_STATE = Digest.of(new byte[Digest.LENGTH]);
    private static final int HALF = 32;
    private static final long MOST = Integer.MAX_VALUE;

    /** The first epoch of every cluster. */
    public static final Epoch FIRST = planned(0, 0);

    public Epoch {
        if (number < 0 || number > MOST || renewals < 0 || renewals > MOST) {
            throw new IllegalArgumentException("epoch " + number + ", renewal " + renewals);
        }
        if (number == 0 && renewals == 0 && !begin.equals(SequenceNumber.ZERO)) {
            throw new IllegalArgumentException("epoch 0 begins with the first batch");
        }
        state = begin.equals(SequenceNumber.ZERO) ? NO_STATE : state;
    }

    /** Returns an epoch whose starting position is not known yet. */
    static Epoch planned(long number, long renewals) {
        return new Epoch(number, renewals, SequenceNumber.ZERO, NO_STATE);
    }

    public boolean isFirst() {
        return number == 0 && renewals == 0;
    }

    /** Returns whether the epoch's initial state is known. */
    public boolean hasBegun() {
        return isFirst() || begin.isAfter(SequenceNumber.ZERO);
    }

    /**
     * Returns the view in which {@code n} replicas begin to order requests in this epoch. The first primary rotates, so that a
     * faulty replica cannot stay primary by ending one epoch after another.
     */
    public View firstView(int n) {
        return new View((number + renewals) % n);
    }

    /**
     * Returns {@link #number} and {@link #renewals} packed into one value, as sent in messages. It equals the epoch's number,
     * except in a rejoin epoch.
     */
    public long code() {
        return renewals << HALF | number;
    }

    /** Returns whether the epoch of one {@link #code} comes before that of the other. */
    public static boolean isBefore(long code, long other) {
        return Long.compareUnsigned(Long.rotateLeft(code, HALF), Long.rotateLeft(other, HALF)) < 0;
    }

    /** Returns whether both codes belong to the same configuration, apart from the replicas' USIGs. */
    public static boolean haveSameNumber(long code, long other) {
        return (int) code == (int) other;
    }

    /** Returns the {@link #number} in a {@link #code}. */
    public static long numberOf(long code) {
        return Integer.toUnsignedLong((int) code);
    }

    /** Returns the {@link #renewals} in a {@link #code}. */
    public static long renewalsOf(long code) {
        return code >>> HALF;
    }

    /** Formats a {@link #code} like {@link #toString}. */
    public static String nameOf(long code) {
        long renewals = renewalsOf(code);
        return "epoch " + numberOf(code) + (renewals == 0 ? "" : "." + renewals);
    }

    @Override
    public String toString() {
        return nameOf(code());
    }
}
