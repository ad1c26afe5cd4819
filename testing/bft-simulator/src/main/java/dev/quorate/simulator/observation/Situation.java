package dev.quorate.simulator.observation;

import static dev.quorate.core.Protocol.MINBFT;
import static dev.quorate.core.Protocol.PBFT;

import dev.quorate.core.Protocol;

/**
 * A coverage mark: a rare event at a correct replica or client. The standard campaign fails unless it reaches each required mark in
 * every protocol to which it applies.
 */
public enum Situation {
    // --- why a primary is suspected
    PRIMARY_DISCONNECTED("replica suspects a primary whose connection is lost"),
    PRIMARY_SLOW("replica suspects a primary of which a client complains"),
    PRIMARY_WINDS_DOWN("primary holds requests back, and resigns before its long tenure ends"),
    PRIMARY_RESIGNS("replica suspects a primary that asks for another view itself"),
    NEW_VIEW_OVERDUE("replica suspects a primary whose NEW-VIEW does not come"),
    VALUES_REFUSED("replica refuses a proposed time or prediction"),
    PRIMARY_EQUIVOCATES("replica gets two proposals for one position", PBFT),
    PRIMARY_OVERFILLS("replica gets more proposed bytes than fit into the window", PBFT),
    FORGED_BATCH("replica gets a proposal with a forged request", PBFT),
    PRIMARY_BREAKS_RULES("replica finds a message in the primary's stream that does not count", MINBFT),
    PRIMARY_LACKS_STATE("primary resigns because it lacks the first state of its epoch"),

    // --- view changes
    VIEW_CHANGES_FAIL("replica leaves for three views without entering one"),
    VIEW_SKIPPED("replica skips a view"),

    PRIMARIES_WRAP("view numbers pass n, so that a former primary leads again"),
    COMMIT_AFTER_LEAVING("replica learns of a commit after it has left its view"),
    VOTED_IN_TWO_VIEWS("batch is voted for in two views"),
    COMMITTED_IN_TWO_VIEWS("position commits in different views"),
    MARKER_VOTED_IN_TWO_VIEWS("marker is voted for in two views"),
    PROPOSAL_REPLACED("position gets votes for different batches in different views"),
    NEW_VIEW_RESTS_ON_LIAR("NEW-VIEW rests on the VIEW-CHANGE of a liar"),
    NEW_VIEW_FILLS_GAP("NEW-VIEW proposes a null batch below a prepared one", PBFT),
    NEW_VIEW_CHOOSES("NEW-VIEW chooses between certificates of different views", PBFT),
    NEW_VIEW_OF_UNEVEN_REPLICAS("NEW-VIEW rests on different stable checkpoints", PBFT),

    // --- views that keeps-tenure judges
    TENURE_BEGUN("correct primary has to begin its view in time, and does"),
    TENURE_KEPT("correct primary has to keep its view, and loses it only after its tenure"),
    LONG_TENURE_KEPT("correct primary has to keep its view, and loses it only after a long tenure"),
    TENURE_SPANS_SLOW_END(
            "correct primary has to keep its view while an epoch's last state takes longer than a timeout"),

    // --- catching up
    BATCH_FETCHED("replica is sent a batch that it lacked"),
    STREAM_GAP("replica asks for a missing part of a stream", MINBFT),
    STARTS_ORDERED("primary orders a STARTS", MINBFT),
    STARTS_OVERDUE("backup sends a STARTS because CHECKPOINTs are overdue", MINBFT),
    PAST_SENT("replica passes on a message of an earlier epoch", MINBFT),
    WINDOW_FULL("replica has used up its window"),
    CHECKPOINTS_STALL("replica reports that no checkpoint becomes stable"),
    TRANSFER_OVERTAKEN("newer checkpoint becomes stable during a state transfer"),
    STATE_OFFERED("replica offers a later state in place of one that it has discarded"),
    TRANSFER_SPANS_VIEWS("replica changes its view during a state transfer"),
    LARGE_STATE_FETCHED("replica has fetched a state of many parts"),
    LONG_BACKLOG("replica resumes when much has piled up"),

    // --- flow control
    RESERVATION_HELD("replica holds a reservation, and answers it later"),
    REPEAT_AFTER_PROBE("replica repeats a message after its peer has answered a probe"),
    ANSWER_IN_PARTS("client fetches a large answer in parts"),
    SLOT_AWAITED("client asks for a slot for a slow transfer"),
    PROPOSALS_FILL_WINDOW("primary's open proposals fill its initial congestion window"),

    // --- stripes
    STRIPED_BESIDE_WHOLE("primary has striped and whole proposals open at once"),
    RELAY_FULL("relay holds as many positions as one view may have"),
    ASSEMBLER_FULL("assembler holds as many positions as one view may have"),
    TENURE_WITH_BAD_RELAY("correct primary keeps its tenure beside a faulty relay"),

    // --- divergence
    DIVERGENCE_REPAIRED("replica repairs its diverged state"),
    PRIMARY_DIVERGES("primary notices that it has diverged"),
    WRONG_STATE_NAMED("replica names a peer that vouches for a wrong state"),
    REPLAY_DIFFERS("replica halts because its replay gives other results"),

    // --- cross-checks
    MISMATCHED_PEER_IGNORED("replica ignores a peer that has other declarations"),
    DECLARATIONS_NAMED("replica reports that more than f peers have other declarations"),
    SPLIT_NAMED("replica reports that its results differ from those of its peers"),
    FALSE_CHECKSUMS("replica with a sound service gets a CROSS-CHECK with other results"),

    // --- budgets
    CALL_OVER_BUDGET("call is refused because it exceeds its budget"),
    WRAPPED_MAP_RESTORED("replica restores a wrapped map whose calls have a budget"),
    USIG_BUDGET_SPENT("calls wait for the budgets of all USIGs", MINBFT),
    USIG_RESERVE_SPENT("UI waits because the reserve is spent", MINBFT),
    SIGNER_AWAITED("replica waits for its external signer"),

    // --- maps
    MAP_SPILLED("replica writes changed nodes before a checkpoint"),
    SERVICE_WAITS_FOR_SPILL("service needs the next spill before the last one is written"),
    MAP_FETCHED_BY_DIFFERENCE("replica fetches only a part of a map, and has the rest"),
    MAP_FETCH_RESUMED("replica restarts with a partly fetched map, and fetches again"),
    MAP_FETCH_RETARGETED("replica turns from a partly fetched map to a newer one"),
    WRONG_NODES_REFUSED("replica is sent nodes that do not match their ids"),
    MAP_REPAIRED("replica repairs its damaged map"),
    MAP_SALVAGED("replica takes nodes from an engine that it has set aside"),
    MAP_DAMAGED_IN_TRANSFER("replica finds its map damaged during a state transfer"),
    MAP_DAMAGED_ACROSS_EPOCHS("replica ends an epoch while its map is damaged"),
    CRASH_IN_MAP_REPAIR("replica stops while its map is damaged"),
    CRASH_BETWEEN_ENGINE_AND_STORE("replica stops after its engine has a checkpoint, and before its store has"),

    // --- crashes
    CRASH_WITH_OPEN_PROPOSALS("primary stops with proposals that it has not executed"),
    CRASH_IN_VIEW_CHANGE("replica stops during a view change"),
    CRASH_IN_TRANSFER("replica stops during a state transfer"),
    CRASH_IN_REPAIR("replica stops while it is diverged"),
    CRASH_IN_REJOIN("replica stops while it rejoins"),
    CRASH_WITHOUT_FIRST_STATE("replica stops before it has the first state of its epoch"),
    CRASH_AT_DISK("replica crashes at its disk"),
    CRASH_WHILE_STARTING("replica crashes while it starts"),
    ALL_DOWN("all correct replicas are down at once"),
    ORDERLY_STOP("replica reaches a checkpoint before it closes"),
    COUNTER_AHEAD("USIG: was ahead of the store", MINBFT),
    COUNTER_LOST("USIG: a volatile counter is lost", MINBFT),

    // --- work that is put off or spared
    RECORD_LOST("replica restarts without a record that it had written"),
    BACKUP_ABSTAINS("backup in doubt commits a batch without a PREPARE of its own", PBFT),
    BACKUP_IN_DOUBT_MISSED("backup in doubt asks for another view", PBFT),
    PRIMARY_IN_DOUBT("primary in doubt resigns", PBFT),
    PRIMARY_LACKS_VOTERS("primary resigns because too few backups may prepare", PBFT),
    DOUBT_OUTLASTS_STOP("replica is still in doubt after an orderly stop", PBFT),
    SURPLUS_VOTE_DROPPED("replica drops a surplus PREPARE unverified", PBFT),
    DEFERRED_VOTE_FORGED("replica finds a PREPARE forged when it is about to count it", PBFT),

    // --- epochs
    REJOINED("replica takes part again after it has lost its store"),
    REJOINS_MEET("REJOINs of two replicas are executed in one epoch"),
    RENEWAL_LEAVES_LAGGARD("renewal ends an epoch whose first state a replica has not shown"),
    CHANGE_DISPLACES_REJOIN("change takes the place of a renewal"),
    PROTOCOL_CHANGES("cluster changes to the other protocol"),
    EPOCH_ENDS_IN_VIEW_CHANGE("replica ends an epoch during a view change"),
    EPOCHS_APART("replica is two changes behind another one"),
    REPLICA_REMOVED("replica was removed"),
    ONLY_ONE_HEARS_ALL("links are cut, so that only one replica hears all others"),
    ONE_CLOCK_WRONG("one clock goes wrong in an idle cluster"),
    REMOVED_WHILE_AWAY("replica learns that it was removed while it was away"),
    KEY_REFUSED("replica stops because its peers no longer know its key"),

    // --- timers and receipts
    TIMER_BEFORE_CALL("timer fires in a batch with calls"),
    TIMER_IN_PULSE("timer fires in a pulse"),
    RECEIPT("client gets a receipt"),
    RECEIPT_FOLLOWS_KEYS("receipt leads from the first configuration to other keys"),

    // --- readers
    READ_OUTLASTS_CHECKPOINTS("reader's state is two checkpoints old"),
    READ_OUTLASTS_INSTALL("reader's state has been replaced by a fetched one, or in a new epoch"),
    // --- applications
    PROCESS_CRASHES("application's process crashes"),
    PROCESS_CLOSES("application closes its client while threads use it"),
    CLIENT_OVERLOADED("application's call is refused for overload"),
    UNSETTLED_KEY_REPEATED("application repeats a key whose outcome it does not know"),
    RELEASE_DELAYED("release of a lease fails at first"),
    KEPT_LEASE_SURVIVES("kept lease outlasts failed calls"),
    KEPT_LEASE_LOST("kept lease is lost"),
    RELEASES_MIXED("replicas with the old and the new release execute calls"),
    TIMER_OUTLASTS_VERSION("timer of the old service version fires in the new one"),
    INDEX_FILLED("index has been filled in several steps"),
    OLD_VALUE_READ("new client reads a value of the old service version"),
    TIMER_OUTLASTS_RECOVERY("timer from before a recovery fires after it"),

    // --- operators
    CALL_HALTS("call halts the replicas"),
    CALL_SPLITS("call splits the replicas"),
    KEYED_CALL_REFUSED("decision refuses a call with a key"),
    RESULTS_GIVEN_UP("decision gives up batches, and changes results"),
    DECISION_REVOKES("decision revokes a client"),
    CRASH_IN_DECISION("power fails while a decision is carried out"),
    COMMAND_INTERRUPTED("operator's command is interrupted"),
    LYING_BACKUP_NAMED("list of changes names a lying backup"),
    STORE_SEEDED("replica gets a seeded store"),
    CLUSTER_RESTORED("cluster is restored"),

    // --- clients
    REQUEST_SKIPPED("replica skips an ordered request that is not next in its session"),
    REQUEST_EXPIRES("request of a call expires"),
    OLD_TIME_WITHHELD("replica does not vouch for an old agreed time"),
    SESSION_EVICTED("client learns that its session was evicted"),
    RESULTS_EXPIRED("replica drops the results of an idle session"),
    RESULT_FORGOTTEN("client learns that its result is no longer kept"),
    RESULT_TOO_LARGE("client learns that its result is too large"),
    FAST_READ("read completes without being ordered"),
    BACKUP_COMPLETED("client completes a backup"),
    CLIENT_CATCHES_LIAR("client finds a replica faulty"),
    CLIENT_CLOCK_SET_BACK("client opens a session with a lower id, because its clock was set back"),
    CALL_AWAITS_RAISE("call is refused until the level is raised"),
    CLIENT_REMOVED("client was removed"),

    // --- events that only tests look up, in runs of their own

    LINK_FLAPS("link breaks and comes back", null, false),
    EPOCH_ENDED("epoch ends", null, false),
    REPLICA_STOPPED("replica stops", null, false),
    WATCH_REPORTS_CHANGES("watch reports changes", null, false),
    WATCH_REPORTS_GAP("watch reports a gap", null, false),
    SPLIT_ENDED("split has ended", null, false),
    CLOCK_WAIT_SKIPPED("skipped wait for the clocks", null, false),
    BACKUP_OUTLASTS_EPOCH("backup outlasts its epoch", null, false),
    BACKUP_UNPROVABLE("next configuration cannot prove a backup", null, false),
    CLIENT_STRANDED("client needs the current configuration", null, false),
    REPLICA_STRANDED("replica needs the current configuration", null, false);

    private final String description;

    /** Null if it applies to all protocols. */
    private final Protocol only;

    private final boolean isRequired;

    Situation(String description) {
        this(description, null);
    }

    Situation(String description, Protocol only) {
        this(description, only, true);
    }

    Situation(String description, Protocol only, boolean isRequired) {
        this.description = description;
        this.only = only;
        this.isRequired = isRequired;
    }

    /** What happens, in words. It is also the name under which a run's coverage counts it. */
    public String description() {
        return description;
    }

    /** Whether the standard campaign must reach it. */
    public boolean isRequired() {
        return isRequired;
    }

    public boolean appliesTo(Protocol protocol) {
        return only == null || only == protocol;
    }
}
