package dev.quorate.core.smr;

import java.util.Locale;

/**
 * Every reason for which a replica asks for another primary (docs/internals/replication.md, "Replacing a primary"). Only the primary, a link to it, or a crash of this replica
 * can cause one that acts {@linkplain When#AT_ONCE at once}. Any member can cause the others.
 */
public enum Suspicion {
    // The primary is gone or silent.
    DISCONNECTED(When.AT_ONCE, "the connection to it is lost"),
    NO_NEW_VIEW(When.AT_ONCE, "its NEW-VIEW did not arrive"),
    SILENCE(When.AT_ONCE, "it has ordered nothing for %s ms"),

    // The primary gives up its view. Only the primary itself finds the last four.
    RESIGNS(When.AT_ONCE, "it has requested a view change itself"),
    TENURE_ENDS(When.AT_ONCE, "clients complain, and its tenure is about to end"),
    LEFT_BEHIND(When.AT_ONCE, "the others have moved on without it"),
    LACKS_VOTERS(When.AT_ONCE, "too many of its backups are disconnected or ask for another view"),
    LACKS_FIRST_STATE(When.AT_ONCE, "this replica must first fetch the epoch's initial state"),

    // The view lacks this replica's votes.
    IN_DOUBT(When.AT_ONCE, "this replica crashed in this view, and needs the next one to stop abstaining"),

    // The primary has sent what this replica cannot accept.
    TWO_PROPOSALS(When.AT_ONCE, "it proposed two batches for one position"),
    TOO_MANY_BYTES(When.AT_ONCE, "it proposed more bytes than fit into the window"),
    FORGED_REQUEST(When.AT_ONCE, "it proposed a forged request, or a message that PBFT does not order"),
    UNACCEPTABLE_VALUES(When.AT_ONCE, "it proposed a time or a prediction that is not acceptable"),
    WRONG_MESSAGE(When.AT_ONCE, "it sent a message that no correct replica would send"),
    OLD_CHECKPOINT(When.AT_ONCE, "its stable checkpoint is too old to start a view from"),
    OVERDRAWN_BUDGET(When.AT_ONCE, "it orders more than the budget of this replica's USIG allows"),

    // Somebody is served badly.
    CLIENT_COMPLAINS(When.AFTER_TENURE, "%s complains that its calls are slow"),
    SLOWER_THAN_BEFORE(When.AFTER_TENURE, "calls of %s take %s ms, and took %s ms under an earlier primary"),
    TRIAL(
            When.AFTER_TENURE,
            "calls of %s take %s ms, and another primary may be faster. This is only a trial: see primaryTrialSeconds"),
    WORK_WAITS(When.AFTER_TENURE, "it keeps %s waiting");

    private enum When {
        AT_ONCE,
        /** A complaint: it needs no proof, because it counts only when the primary has had its tenure. */
        AFTER_TENURE
    }

    private final When when;
    private final String text;

    Suspicion(When when, String text) {
        this.when = when;
        this.text = text;
    }

    public boolean actsAtOnce() {
        return when == When.AT_ONCE;
    }

    /** The sentence for logs and listeners. */
    public String describe(Object... details) {
        return String.format(Locale.ROOT, text, details);
    }
}
