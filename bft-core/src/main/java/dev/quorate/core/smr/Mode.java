package dev.quorate.core.smr;

/**
 * What a replica may do now. {@code CurrentMode} finds out which mode a replica is in, and every part asks for it
 * before it does one of these things:
 *
 * <pre>
 *            CHANGE_VIEWS  VOTE  BLAME  READ
 * REJOINING       -         -      -      -
 * DIVERGED       yes        -      -      -
 * BEHIND         yes       yes     -      -
 * STALE          yes       yes    yes     -
 * NORMAL         yes       yes    yes    yes
 * </pre>
 *
 * <p>Each mode permits what the mode above it permits, and one thing more. If several modes apply, the first one counts.
 */
public enum Mode {
    /** The replica has forgotten what it sent, and might contradict itself. It only listens, until it has rejoined. */
    REJOINING,
    /** Its state is damaged, or not the one that a quorum vouches for. This lasts until the service has the right state. */
    DIVERGED,
    /**
     * The replica itself causes the delay: its service is getting a state, or has been busy with the same batch for a
     * whole status interval, or has not been given everything up to the stable checkpoint. So it cannot tell whether
     * the primary is silent.
     */
    BEHIND,
    /**
     * After a restart or a repair: the state may be older than what the replica has acknowledged to clients. Or the epoch has
     * ended here: the next one may have begun elsewhere.
     */
    STALE,
    /** Nothing is missing. */
    NORMAL;

    /** The actions that depend on the mode. */
    public enum Permission {
        /** Sends VIEW-CHANGE, and asks for the next view after a complaint, a proof of misbehaviour or a lost connection. */
        CHANGE_VIEWS(DIVERGED),
        /** Votes for batches and checkpoints, proposes, and begins views. */
        VOTE(BEHIND),
        /** Takes a lack of new batches for silence of the primary. */
        BLAME(STALE),
        /** Answers fast reads. */
        READ(NORMAL);

        /** The first mode that permits it; all that follow do, too. */
        private final Mode first;

        Permission(Mode first) {
            this.first = first;
        }
    }

    public boolean permits(Permission permission) {
        return compareTo(permission.first) >= 0;
    }
}
