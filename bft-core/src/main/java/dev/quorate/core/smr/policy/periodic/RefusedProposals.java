package dev.quorate.core.smr.policy.periodic;

import dev.quorate.core.smr.Voting;

/**
 * Counts the proposals whose time or prediction this replica has refused, although the others committed them. Such a replica keeps up,
 * so nothing else shows that its votes are missing. Only its health depends on this count.
 */
public final class RefusedProposals {
    private long refusals;
    private long ageMillis;

    /** A batch that this replica has refused is committed. */
    public void onOutvoted(long proposalAgeMillis) {
        refusals++;
        ageMillis = proposalAgeMillis;
    }

    /** A batch that this replica has accepted or proposed is committed. */
    public void onAgreed() {
        refusals = 0;
    }

    public Voting voting(boolean needsRepair) {
        return new Voting(needsRepair, refusals, ageMillis);
    }
}
