package dev.quorate.core.smr;

/**
 * What a protocol knows about the worth of its replica's votes.
 *
 * @param needsRepair whether the replica's state is damaged or wrong, or it lacks a message that its USIG has certified
 * @param refusals how many proposals in a row it has refused that the others then committed
 * @param refusedAgeMillis the age of the last of those, by this replica's clock; negative if it was dated in the future
 */
public record Voting(boolean needsRepair, long refusals, long refusedAgeMillis) {
    /** Nothing is wrong. */
    public static final Voting NORMAL = new Voting(false, 0, 0);
}
