package dev.quorate.simulator.observation;

import static dev.quorate.simulator.observation.Invariant.ACKNOWLEDGED_SURVIVES;
import static dev.quorate.simulator.observation.Invariant.BOUNDED_MEMORY;
import static dev.quorate.simulator.observation.Invariant.BOUNDED_REPEATS;
import static dev.quorate.simulator.observation.Invariant.BOUNDED_STORE;
import static dev.quorate.simulator.observation.Invariant.CHECKPOINT_ROOTS;
import static dev.quorate.simulator.observation.Invariant.CROSS_CHECKS;
import static dev.quorate.simulator.observation.Invariant.DIVERGED;
import static dev.quorate.simulator.observation.Invariant.DURABLE_FIRST;
import static dev.quorate.simulator.observation.Invariant.EXACTLY_ONCE;
import static dev.quorate.simulator.observation.Invariant.EXECUTES_IN_ORDER;
import static dev.quorate.simulator.observation.Invariant.KEEPS_ITS_WORD;
import static dev.quorate.simulator.observation.Invariant.KEEPS_TENURE;
import static dev.quorate.simulator.observation.Invariant.KEPT_LEASE_LASTS;
import static dev.quorate.simulator.observation.Invariant.LINEARIZABILITY;
import static dev.quorate.simulator.observation.Invariant.LIVENESS;
import static dev.quorate.simulator.observation.Invariant.MEMORY;
import static dev.quorate.simulator.observation.Invariant.NO_HALT;
import static dev.quorate.simulator.observation.Invariant.ONE_HOLDER;
import static dev.quorate.simulator.observation.Invariant.QUIET;
import static dev.quorate.simulator.observation.Invariant.REPLACES_PRIMARY;
import static dev.quorate.simulator.observation.Invariant.RESTARTS;
import static dev.quorate.simulator.observation.Invariant.TRUE_HEALTH;
import static dev.quorate.simulator.observation.Invariant.TRUE_JOURNAL;
import static dev.quorate.simulator.observation.Invariant.TRUE_REMOVAL;
import static dev.quorate.simulator.observation.Invariant.USIG_BUDGET;
import static dev.quorate.simulator.observation.Invariant.VIEWS_RISE;
import static dev.quorate.simulator.observation.Invariant.WHOLE_MAPS;

import java.util.List;

/** Every case in which a run need not meet an invariant. An exemption covers only the member and the demand that its reason names. */
public enum Exemption {
    // The run has exceeded the fault model, so nothing has to happen in time.
    STATE_LOST_IN_CHANGE(
            "After a reconfiguration, only removed and faulty replicas have the epoch's last state", deadlines()),
    TOO_MANY_WRONG_CLOCKS(
            "A reconfiguration lowers f below the number of members that are faulty or ever have a wrong clock",
            deadlines()),
    CANNOT_ORDER(
            "No quorum of correct replicas is left, or the simulation's capabilities rule out a needed view change",
            deadlines()),

    // The progress of one member
    STRANDED_CLIENT("A client that knows no correct member needs the current cluster.yaml to finish", LIVENESS),
    STRANDED_REPLICA("A replica that knows no correct peer catches up only with the current cluster.yaml", LIVENESS),
    IMPAIRED_REPLICA("A replica that is down, removed, stranded or impaired for good cannot repair itself", LIVENESS),
    SPLIT_STATE_LOST(
            "No recovery is possible if only Byzantine replicas hold the side of a divergence that they have made stable",
            LIVENESS),
    COUNTER_IN_USE("A switch to MinBFT waits while a faulty replica still uses its earlier counter", LIVENESS),
    MOVING_TARGET(
            "While others keep calling, a replica has to reach only the position at which the correct clients finished",
            LIVENESS),
    SLOW_PRIMARY(
            "A primary that stays just within its time limits is not replaced, so results may take three times as long",
            LIVENESS),
    SPLIT_RESULT(
            "If only some correct replicas still have an expired result, and a faulty one joins neither side, the call times out",
            LIVENESS),
    BACKUP_TIMES_OUT("A faulty primary can outlast a short client timeout, so a backup may try again", LIVENESS),
    DIFFERENT_EPOCHS("No view change helps while a client and the replicas are in different epochs", REPLACES_PRIMARY),
    ARBITRARY_HEURISTICS(
            "Arbitrary heuristics may ignore complaints, so a slow primary may stay for longer", REPLACES_PRIMARY),
    DISTURBED_VIEW("A view may end early after a fault or a rejoin, or if its timeout is too short", KEEPS_TENURE),
    PROVOKED_REPEATS(
            "Faulty members can make a receiver ask several peers, so only the copies in transit are bounded",
            BOUNDED_REPEATS),
    REPEATING_TIMERS("A user's service whose timers keep firing is not idle", QUIET),
    UNSETTLED_IDLE_CLUSTER("An idle cluster may not have noticed yet that its primary is gone", USIG_BUDGET),

    // A replica that a fault has hit
    CORRUPTED_SERVICE(
            "A corrupted service has wrong results and roots, signs another root after its repair, and may halt in a replay",
            DIVERGED,
            CHECKPOINT_ROOTS,
            LINEARIZABILITY,
            EXACTLY_ONCE,
            KEEPS_ITS_WORD,
            NO_HALT,
            CROSS_CHECKS),
    DAMAGED_STORE("A replica whose disk or counter was damaged or lost may lack any record", RESTARTS, MEMORY),
    DAMAGED_MAP(
            "A damaged map may lack any node, and a lost node hides its children from the collector",
            WHOLE_MAPS,
            DURABLE_FIRST),
    FAILING_DISK("A replica has to stop if its disk fails during a start", RESTARTS),
    STORE_IN_MEMORY("A replica that keeps its store in memory has no durable map", DURABLE_FIRST),
    LOST_STORE(
            "A replica without its store has forgotten its votes, and has to be silent instead",
            KEEPS_ITS_WORD,
            DURABLE_FIRST),
    REPAIR(
            "A repair returns to an older state, and executes positions again without storing their RESULTS",
            EXECUTES_IN_ORDER,
            EXACTLY_ONCE,
            DURABLE_FIRST),
    PAUSED_REPLICA("A paused replica answers no probe, and resumes with its old verdict", TRUE_HEALTH),
    CAUGHT_PEER("A peer that was caught with a wrong state does not count as working for an hour", TRUE_HEALTH),

    // Runs with operators
    BAD_CALL(
            "Until the remedy, the poison request is meant to make the replicas halt or diverge",
            NO_HALT,
            CHECKPOINT_ROOTS,
            DIVERGED),
    REVISED_RESULTS(
            "A recovery or restore may change the results that it lists, unsynced results that it names, and earlier fast reads",
            LINEARIZABILITY,
            ACKNOWLEDGED_SURVIVES),
    BOUND_TO_DECISION(
            "A replica that is bound to a decision has no view or window, and sends only the decision's CHECKPOINT",
            RESTARTS,
            VIEWS_RISE,
            BOUNDED_MEMORY,
            DURABLE_FIRST),

    // What a checker cannot know
    UNDECIDED_SEARCH(
            "The search for an order has run out of steps, so only the replay judges the run", LINEARIZABILITY),
    EXPIRED_UNREAD("An order or a timer may be among the entries that expired before anybody read them", TRUE_JOURNAL),
    UNBOUNDED_AGREED_TIME(
            "With a Byzantine replica in MinBFT, or wrong clocks and reconfigurations, the agreed time may exceed a lease's margin",
            ONE_HOLDER,
            KEPT_LEASE_LASTS);

    private final String reason;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<Invariant> waived;

    Exemption(String reason, Invariant... waived) {
        this.reason = reason;
        this.waived = List.of(waived);
    }

    private static Invariant[] deadlines() {
        return new Invariant[] {
            LIVENESS, REPLACES_PRIMARY, KEEPS_TENURE, BOUNDED_STORE, QUIET, USIG_BUDGET, TRUE_HEALTH, TRUE_REMOVAL
        };
    }

    public String reason() {
        return reason;
    }

    public List<Invariant> waived() {
        return waived;
    }

    public boolean waives(Violation violation) {
        return waived.stream().anyMatch(invariant -> invariant.isViolatedBy(violation));
    }
}
