package dev.quorate.core.smr;

/**
 * Something that a replica waits for, and that takes a working view.
 *
 * @param id tells it from other work of its kind, by {@code equals}
 */
public record Work(Kind kind, Object id) {
    /** All due timers are one piece of work, which is done when one of them fires. */
    public static final Work TIMERS = new Work(Kind.TIMER, "due");

    /** Entering a view, whichever that will be. */
    public static final Work NEW_VIEW = new Work(Kind.VIEW_CHANGE, "entry");

    public enum Kind {
        REQUEST,
        /** A laggard's reply to a request that its client keeps sending. */
        REPLY,
        TIMER,
        REJOIN,
        /** For a backup, or the epoch's end. */
        CHECKPOINT,
        /** A proposal that is not committed here. */
        PROPOSAL,
        /** A view to enter, or the checkpoint that several views call for. */
        VIEW_CHANGE
    }

    /** For how many status intervals some work has waited, and how many tenures have ended since it was overdue. */
    public record Age(long ticks, int tenures) {
        public Age afterTenure() {
            return new Age(ticks, tenures + 1);
        }
    }
}
