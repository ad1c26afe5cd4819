package dev.quorate.core;

import dev.quorate.crypto.Digest;

/**
 * A period in which a cluster's configuration does not change and no replica forgets what it sent. Each epoch begins
 * with the state in which the one before ended.
 *
 * @param number how often administrators have changed the configuration
 * @param renewals how often the cluster has since renewed that configuration, because a replica had forgotten what it
 *     sent: see {@link Renewal}
 * @param begin the position of the last batch before it; 0 for the first epoch, and for one that is only planned
 * @param state the root of the state there: what CHECKPOINTs vouched for. Zeros where {@code begin} is 0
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

    /** An epoch of which it is not known yet when it begins. */
    static Epoch planned(long number, long renewals) {
        return new Epoch(number, renewals, SequenceNumber.ZERO, NO_STATE);
    }

    public boolean isFirst() {
        return number == 0 && renewals == 0;
    }

    /** Whether the epoch's initial state is known. */
    public boolean hasBegun() {
        return isFirst() || begin.isAfter(SequenceNumber.ZERO);
    }

    /**
     * The view in which {@code n} replicas begin to order requests in this epoch. The first primary rotates, so that a faulty
     * replica cannot stay primary by ending one epoch after another.
     */
    public View firstView(int n) {
        return new View((number + renewals) % n);
    }

    /** Both numbers packed into one, as messages carry them. Equals the epoch's number if there was no renewal. */
    public long code() {
        return renewals << HALF | number;
    }

    /** Whether the epoch of one {@link #code} comes before that of the other. */
    public static boolean isBefore(long code, long other) {
        return Long.compareUnsigned(Long.rotateLeft(code, HALF), Long.rotateLeft(other, HALF)) < 0;
    }

    /** Whether both codes belong to the same configuration, apart from the replicas' trusted counters. */
    public static boolean haveSameNumber(long code, long other) {
        return (int) code == (int) other;
    }

    /** The {@link #number} in a {@link #code}. */
    public static long numberOf(long code) {
        return Integer.toUnsignedLong((int) code);
    }

    /** The {@link #renewals} in a {@link #code}. */
    public static long renewalsOf(long code) {
        return code >>> HALF;
    }

    /** What {@link #toString} returns for the epoch with this {@link #code}. */
    public static String nameOf(long code) {
        long renewals = renewalsOf(code);
        return "epoch " + numberOf(code) + (renewals == 0 ? "" : "." + renewals);
    }

    @Override
    public String toString() {
        return nameOf(code());
    }
}
