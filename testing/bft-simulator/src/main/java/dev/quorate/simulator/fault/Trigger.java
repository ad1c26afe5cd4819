package dev.quorate.simulator.fault;

import java.util.Locale;

/**
 * The protocol event at which a fault begins. A fault that begins at a random time rarely hits the few microseconds in
 * which a replica is halfway through a step.
 *
 * @param occurrence how many such moments it waits for; 1 for the first
 * @param delayNanos how long after the moment the fault begins. With 0, a fault of the network also hits the message that
 *     triggers it
 * @param hitsOnlySubject if true, only moments at members of the fault's group count, and the fault hits that one member.
 *     Otherwise moments at any correct replica count, and the fault hits its whole group
 */
public record Trigger(Moment moment, int occurrence, long delayNanos, boolean hitsOnlySubject) {
    /** What a correct replica does. */
    public enum Moment {
        SENDS_PROPOSAL,
        SENDS_COMMIT,
        SENDS_CHECKPOINT,
        SENDS_VIEW_CHANGE,
        SENDS_NEW_VIEW,
        SENDS_ACCEPT,
        SENDS_REJOIN,
        SENDS_HANDOVER,
        COMMITS,
        MOVES_WINDOW,
        ENTERS_VIEW,
        STARTS_TRANSFER,
        FINISHES_TRANSFER,
        NOTICES_DIVERGENCE,
        EXECUTES_REJOIN,
        ENTERS_EPOCH,

        /** Its engine has the map of a checkpoint, and its store does not have the state yet. */
        STORES_MAP,

        IMPORTS_NODES,
        /** Its engine has all nodes of a fetched state, which it has not installed yet. */
        COMPLETES_IMPORT,

        NOTICES_DAMAGE
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%.6f s after %s %s (occurrence %d)",
                delayNanos / 1e9,
                hitsOnlySubject ? "the member that it hits" : "any replica",
                moment,
                occurrence);
    }
}
