package dev.quorate.objects;

/** Thrown when a {@link JournalReplay} cannot go on: it lacks an entry, or the service no longer behaves as the journal says. */
public final class ReplayException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long entry;

    ReplayException(long entry, String problem, Throwable cause) {
        super("The replay stops at entry " + entry + ": " + problem, cause);
        this.entry = entry;
    }

    /** Returns the number of the entry at which the replay has stopped. */
    public long entry() {
        return entry;
    }
}
