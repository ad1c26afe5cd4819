package dev.quorate.core.storage;

/**
 * A problem found in a store.
 *
 * @param where the file
 * @param what a human-readable description of the problem and its consequences
 */
public record Finding(Category category, String where, String what) {
    /** How bad it is. */
    public enum Category {
        /** The end of the log was being written when the crash came, and was never reported durable. Harmless. */
        CUT,
        /** No binding record is lost. The damage is repaired from the remaining local data, or from other replicas. */
        REPAIRABLE,
        /** Binding records are lost: the replica has to start over and rejoin. */
        AMNESIA
    }

    @Override
    public String toString() {
        return category + " " + where + ": " + what;
    }
}
