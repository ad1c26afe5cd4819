package dev.quorate.simulator.observation;

import java.util.Locale;

/** Everything that a run can violate. docs/internals/invariants.md states what each one demands. */
public enum Invariant {
    // The outcome
    AGREEMENT,
    VALIDITY,
    EXACTLY_ONCE,
    CALL_ORDER,
    ACKNOWLEDGED_SURVIVES,
    CHECKPOINT_ROOTS,
    DIVERGED,
    LINEARIZABILITY,
    LIVENESS,
    REPLACES_PRIMARY,
    KEEPS_TENURE,
    BOUNDED_MEMORY,
    BOUNDED_WORK,
    BOUNDED_STORE,
    BOUNDED_REPEATS,
    QUIET,
    NO_HALT,
    SURVIVES_INPUT,
    MEMORY,
    WHOLE_MAPS,
    RECENT_CHECKPOINTS,
    TRUE_RECEIPTS,
    TRUE_WATCHES,
    TRUE_LOCAL_READS,
    TRUE_BACKUPS,
    TRUE_HEALTH,
    CROSS_CHECKS,
    USIG_BUDGET,
    TRUE_REMOVAL,
    KEEPS_TIMERS,

    // Applications
    CALLS_END,
    KEYS_RUN_ONCE,
    ONE_HOLDER,
    RELEASED_IS_FREE,
    KEPT_LEASE_LASTS,
    TRUE_JOURNAL,
    TRUE_INDEXES,

    // Evidence
    MAKES_VALID,
    SOUND_EVIDENCE,
    NO_FORGERY,
    SOUND_BATCHES,

    // Both protocols
    KEEPS_ITS_WORD,
    DURABLE_FIRST,
    ACCEPTABLE_VALUES,
    HOLDS_THE_BATCH,
    WINDOW,
    COMMIT_QUORUM,
    ONE_BATCH_IN_A_VIEW,
    COMMITTED_STAYS,
    BELOW_THE_CHECKPOINT,
    EXECUTES_IN_ORDER,
    AGREED_VALUES,
    REQUESTS_EXPIRE,
    STABLE_QUORUM,
    COUNTS_CHECKPOINTS,
    PROVEN_STATE,
    LEAVES_WITH_SUPPORT,
    VIEWS_RISE,
    RESTARTS,
    EPOCHS,
    SILENT_UNTIL_REJOINED,
    SILENT_WHILE_DIVERGED,
    FRESH_READS,
    REPLY_QUORUM,

    // PBFT
    VOTES_FOR_THE_PROPOSAL,
    PREPARED_BEFORE_COMMIT,
    COMPLETE_VIEW_CHANGE,
    SOUND_NEW_VIEW,

    // MinBFT
    ONE_STREAM,
    STARTS,
    SENDERS_VIEW,
    ONE_VOTE,
    NO_LOWER_COUNTER,
    ONE_BEGINNING,
    READABLE_STREAMS;

    /** The name by which a failure is reported, such as {@code exactly-once}. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** A violation of this invariant; {@code explanation} says what was seen and what should have been. */
    public Violation violated(String explanation) {
        return new Violation(label(), explanation);
    }

    public boolean isViolatedBy(Violation violation) {
        return violation.invariant().equals(label());
    }
}
