package dev.quorate.simulator.byzantine;

/** What a faulty client does most of the time, in a run in which replicas follow strategies. */
public enum ClientStrategy {
    /** Opens one session after another without sending its first request, so that none of the others can be ordered. */
    LEAVES_GAPS,
    /** Opens a session for each request, and so evicts its own. */
    OPENS_SESSIONS,
    /** Sends each request to some replicas only. */
    ASKS_SOME,
    /** Reserves turns for bulk that it never sends. */
    RESERVES,
    /** Repeats one request for ever, as if it lacked replies. */
    KEEPS_ASKING,
    /** Complains of every primary. This and the following ones are only in runs with slowdowns. */
    COMPLAINS,
    /** Claims that another primary was faster, or might be. */
    COMPARES,
    /** Sends the backups more requests than they forward, none of which can be ordered. */
    FLOODS_BACKUPS,
    /** Asks for one checkpoint after another. */
    FORCES_SNAPSHOTS
}
