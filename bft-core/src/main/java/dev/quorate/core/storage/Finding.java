package dev.quorate.core.storage;

/**
 * A problem found in a store.
 *
 * @param where the file
 * @param what a human-readable description of the problem and its consequences
 */
public record Finding(Category category, String where, String what) {
    /** The severity of a problem. */
    public enum Category {
        /** A crash interrupted a write at the end of the log. This is harmless, because the write was never reported durable. */
        CUT,
        /** No binding record is lost. The damage is repaired from the remaining local data, or from other replicas. */
        REPAIRABLE,
        /** Binding records are lost: the replica must start over and rejoin. */
        AMNESIA
    }

    @Override
    public String toString() {
        return category + " " + where + ": " + what;
    }
}
