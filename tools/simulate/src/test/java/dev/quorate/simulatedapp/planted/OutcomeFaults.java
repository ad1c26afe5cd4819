package dev.quorate.simulatedapp.planted;

import static dev.quorate.simulatedapp.planted.Runs.application;
import static dev.quorate.simulatedapp.planted.Runs.minbft;
import static dev.quorate.simulatedapp.planted.Runs.pbft;
import static dev.quorate.simulator.byzantine.ByzantineKind.REPROPOSES;
import static dev.quorate.simulator.fault.Feature.ABSENCE;
import static dev.quorate.simulator.fault.Feature.BACKUPS;
import static dev.quorate.simulator.fault.Feature.BULK_CALLS;
import static dev.quorate.simulator.fault.Feature.CHANGES;
import static dev.quorate.simulator.fault.Feature.CHECKPOINT_REQUESTS;
import static dev.quorate.simulator.fault.Feature.FAULTY_REPLICAS;
import static dev.quorate.simulator.fault.Feature.FULL_RESTARTS;
import static dev.quorate.simulator.fault.Feature.LOCAL_READS;
import static dev.quorate.simulator.fault.Feature.MAP;
import static dev.quorate.simulator.fault.Feature.MISMATCHES;
import static dev.quorate.simulator.fault.Feature.OPERATORS;
import static dev.quorate.simulator.fault.Feature.RANDOM_FAULTS;
import static dev.quorate.simulator.fault.Feature.RARE_LIMITS;
import static dev.quorate.simulator.fault.Feature.THIN_LINKS;
import static dev.quorate.simulator.fault.Feature.TIMERS_AND_RECEIPTS;
import static dev.quorate.simulator.fault.Feature.UPGRADES;
import static dev.quorate.simulator.fault.Feature.USIG_BUDGETS;
import static dev.quorate.simulator.fault.Feature.WATCHES;

import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.observation.Invariant;
import java.util.List;

/** Faults against the invariants that judge the outcome of a run. */
final class OutcomeFaults {
    static final List<PlantedFault> ALL = List.of(
            new PlantedFault(
                    Invariant.AGREEMENT,
                    "a new view forgets what was executed",
                    new Edit("pbft/NewViewOutcome", "[[prepared == null]]", "true"),
                    pbft(RANDOM_FAULTS, FULL_RESTARTS).alone()),
            new PlantedFault(
                    Invariant.BOUNDED_REPEATS,
                    "a late proposal counts as lost",
                    new Edit("smr/policy/link/InTransit", "if ([[link(peer).answered >= mark]])", "true"),
                    pbft(BULK_CALLS, THIN_LINKS)),
            new PlantedFault(
                    Invariant.BOUNDED_REPEATS,
                    "a client repeats bulk without a turn",
                    new Edit("client/order/OutstandingRequests", "[[admission.isBulkToRepeat(bytes)]]", "false"),
                    minbft(BULK_CALLS, THIN_LINKS)),
            new PlantedFault(
                    Invariant.BOUNDED_REPEATS,
                    "each backup passes each proposal on",
                    new Edit(
                            "pbft/NormalCase",
                            "[[]]Prepare vote = new Prepare",
                            "if (slot.proposalFrame != null) state.effects.add(new Effect.Broadcast(slot.proposalFrame));"),
                    pbft(BULK_CALLS)),
            new PlantedFault(
                    Invariant.VALIDITY,
                    "an operation is cut short",
                    new Edit(
                            "smr/execution/Execution",
                            "at, [[request.operation()]], rules",
                            "request.operation().first(1)"),
                    pbft()),
            new PlantedFault(
                    Invariant.EXACTLY_ONCE,
                    "a request that is ordered twice runs twice",
                    new Edit(
                            "smr/execution/Execution",
                            "switch ([[sessions.schedule(id, at)]])",
                            "sessions.schedule(id, at) == SessionTable.Admission.EVICTED ? SessionTable.Admission.EVICTED : SessionTable.Admission.EXECUTE"),
                    pbft().withLiar(REPROPOSES)),
            new PlantedFault(
                    Invariant.CALL_ORDER,
                    "the newest waiting call starts first",
                    new Edit("client/call/CallQueue", "[[calls.first()]]", "calls.last()"),
                    pbft()),
            new PlantedFault(
                    Invariant.ACKNOWLEDGED_SURVIVES,
                    "a full restart loses the log",
                    new Edit("runtime/DurableState", "[[reader.read(record.bytes()).ifPresent(records::add);]]", ""),
                    pbft(FULL_RESTARTS).alone()),
            new PlantedFault(
                    Invariant.LINEARIZABILITY,
                    "a reply has another call's result",
                    new Edit("smr/execution/Execution", "[[results.get(i)]], view)", "results.get(0)"),
                    pbft()),
            new PlantedFault(
                    Invariant.RECENT_CHECKPOINTS,
                    "a client is promised the checkpoint before",
                    new Edit("smr/execution/CheckpointRequests", "[[lastOperation.isAfter(last)]]", "false"),
                    pbft(MAP, CHECKPOINT_REQUESTS)),
            new PlantedFault(
                    Invariant.TRUE_RECEIPTS,
                    "each receipt names the first index",
                    new Edit("message/Origin", "[[call.index()]]", "0"),
                    pbft(TIMERS_AND_RECEIPTS)),
            new PlantedFault(
                    Invariant.TRUE_WATCHES,
                    "changes are hidden",
                    new Edit("map/ChangeHistory", "[[found.add(change);]]", ""),
                    pbft(MAP, WATCHES)),
            new PlantedFault(
                    Invariant.TRUE_WATCHES,
                    "changes are reported as gaps",
                    new Edit("map/ChangeHistory", "[[found.add(change);]]", "return gap;"),
                    pbft(MAP, WATCHES)),
            new PlantedFault(
                    Invariant.TRUE_WATCHES,
                    "a new epoch causes a gap",
                    new Edit("service/ServiceStates", "[[!isInService(effect, executed)]]", "true"),
                    pbft(MAP, WATCHES, CHANGES)),
            new PlantedFault(
                    Invariant.LIVENESS,
                    "watches get no answer",
                    new Edit(
                            "smr/query/Queries",
                            "[[received.message().type()]]",
                            "received.message() instanceof Watch ? dev.quorate.core.message.MessageType.REPLY : received.message().type()"),
                    pbft(MAP, WATCHES)),
            new PlantedFault(
                    Invariant.TRUE_LOCAL_READS,
                    "a local read misses its client's write",
                    new Edit("smr/query/LocalAnswers", "[[sessions.scheduled(read) < after]]", "false"),
                    pbft(LOCAL_READS)),
            new PlantedFault(
                    Invariant.TRUE_LOCAL_READS,
                    "a restarted replica answers before its replay",
                    new Edit("smr/query/LocalAnswers", "[[replay.hasBeenBeyond(execution.scheduled())]]", "false"),
                    pbft(LOCAL_READS, FULL_RESTARTS)),
            new PlantedFault(
                    Invariant.TRUE_BACKUPS,
                    "a fetch needs no right",
                    new Edit("smr/query/BackupSource", "[[!requests.mayBackUp(fetch.client())]]", "false"),
                    pbft(BACKUPS)),
            new PlantedFault(
                    Invariant.TRUE_BACKUPS,
                    "a request needs no right",
                    new Edit("smr/execution/CheckpointRequests", "[[!mayBackUp(request.client())]]", "false"),
                    pbft(BACKUPS)),
            new PlantedFault(
                    Invariant.TRUE_BACKUPS,
                    "a backup is of the checkpoint before",
                    new Edit("smr/execution/CheckpointRequests", "[[lastOperation.isAfter(last)]]", "false"),
                    pbft(BACKUPS)),
            new PlantedFault(
                    Invariant.TRUE_HEALTH,
                    "a waiting request is a stall",
                    new Edit("health/HealthJudge", "[[now - progressAt > grace]]", "status.hasOrderable()"),
                    pbft()),
            new PlantedFault(
                    Invariant.TRUE_HEALTH,
                    "a waiting request is a lag",
                    new Edit("health/HealthJudge", "[[!pace.keepsUp()]]", "status.hasOrderable()"),
                    pbft()),
            new PlantedFault(
                    Invariant.TRUE_HEALTH,
                    "a silent peer still counts",
                    new Edit("health/HealthJudge", "[[now - peer.heardUntil > 0]]", "false"),
                    pbft()),
            new PlantedFault(
                    Invariant.TRUE_HEALTH,
                    "a rejoining replica is ready",
                    new Edit("health/HealthJudge", "[[notReady(ReplicaHealth.REJOINING)]]", "ReplicaHealth.READY"),
                    pbft(FAULTY_REPLICAS, RANDOM_FAULTS)),
            new PlantedFault(
                    Invariant.TRUE_HEALTH,
                    "a blocked replica is ready",
                    new Edit("health/HealthJudge", "[[ReplicaHealth.BLOCKED]]", "ReplicaHealth.READY"),
                    pbft()),
            new PlantedFault(
                    Invariant.CALLS_END,
                    "a call has no deadline",
                    new Edit(
                            "client/protocol/CallScheduler",
                            "[[calls.onTimeout(number, this::whyLate, effects);]]",
                            ""),
                    application(RARE_LIMITS)),
            new PlantedFault(
                    Invariant.KEYS_RUN_ONCE,
                    "a kept outcome is ignored",
                    new Edit("KeyedCalls", "[[kept.isPresent()]]", "false"),
                    application().alone()),
            new PlantedFault(
                    Invariant.ONE_HOLDER,
                    "a semaphore has too many permits",
                    new Edit("objects/tools/LineTable", "held < [[header.count()]]", "2 * header.count() - 1"),
                    application()),
            new PlantedFault(
                    Invariant.ONE_HOLDER,
                    "a lock has one permit too many",
                    new Edit("objects/tools/LineTable", "[[held < header.count()]]", "held <= header.count()"),
                    application()),
            new PlantedFault(
                    Invariant.RELEASED_IS_FREE,
                    "a dead holder stays too long",
                    new Edit(
                            "objects/tools/LineTable",
                            "now.plus(wish.lease()).plus([[wish.margin()]])",
                            "wish.margin().multipliedBy(3)"),
                    application()),
            new PlantedFault(
                    Invariant.RELEASED_IS_FREE,
                    "closing a lease releases nothing",
                    new Edit("objects/tools/Lease", "[[awaitRelease(release(Fate.RETURNED));]]", ""),
                    application()),
            new PlantedFault(
                    Invariant.KEPT_LEASE_LASTS,
                    "a kept lease is not renewed",
                    new Edit("objects/tools/Lease", "void renewInBackground() {[[]]", "return;"),
                    application()),
            new PlantedFault(
                    Invariant.TRUE_JOURNAL,
                    "expired entries stay",
                    new Edit(
                            "objects/journal/store/JournalStore",
                            "[[removeExpired(operation, rules, purgesFew ? EXPIRED_FOR_EACH_ENTRY : Integer.MAX_VALUE);]]",
                            ""),
                    application()),
            new PlantedFault(
                    Invariant.TRUE_JOURNAL,
                    "a link forgets the entries before it",
                    new Edit("objects/journal/store/Chain", "link = link([[link]], number", "START"),
                    application()),
            new PlantedFault(
                    Invariant.TRUE_JOURNAL,
                    "entries expire early",
                    new Edit(
                            "objects/journal/store/JournalStore",
                            "[[rules.keptFor()]]",
                            "rules.keptFor().minusSeconds(1)"),
                    application()),
            new PlantedFault(
                    Invariant.TRUE_INDEXES,
                    "a changed row keeps its old entry",
                    new Edit("objects/table/Index", "[[old.isPresent()]] && !map()", "false"),
                    application()),
            new PlantedFault(
                    Invariant.TRUE_INDEXES,
                    "a changed row gets no entry",
                    new Edit("objects/table/Index", "[[added]].ifPresent(", "added.filter(_ -> old.isEmpty())"),
                    application()),
            new PlantedFault(
                    Invariant.TRUE_INDEXES,
                    "a step of a backfill skips a row",
                    new Edit(
                            "objects/table/IndexSteps",
                            "proceed(before.at(done, [[row.key()]], List.of()))",
                            "Layout.successor(row.key())"),
                    application(CHANGES, UPGRADES)),
            new PlantedFault(
                    Invariant.TRUE_JOURNAL,
                    "a read needs no right",
                    new Edit(
                            "objects/hosting/JournalRecorder",
                            "[[!Applicant.of(operation).passes(inForce.orElseThrow()::isReadableBy)]]",
                            "false"),
                    application()),
            new PlantedFault(
                    Invariant.TRUE_JOURNAL,
                    "a timer runs twice in the new service version",
                    new Edit(
                            "objects/hosting/HostedObjects",
                            "[[]]callHandler(target.timers(key)",
                            "if (timer.serviceVersion() > 0) callHandler(target.timers(key).orElseThrow(), key);"),
                    application(CHANGES, UPGRADES)),
            new PlantedFault(
                    Invariant.TRUE_JOURNAL,
                    "a timer is not recorded after a recovery's outage",
                    new Edit(
                            "objects/ObjectService",
                            "operation.isTimer() ? [[recorded(operation)]]",
                            "operation.time().toEpochMilli() > " + (SimReplica.WALL_CLOCK_AT_START + 600_000)
                                    + "L ? transactWithoutKey(operation) : recorded(operation)"),
                    application(MAP, OPERATORS)),
            new PlantedFault(
                    Invariant.TRUE_JOURNAL,
                    "calls that return are not recorded",
                    new Edit(
                            "objects/hosting/JournalRecorder", "[[append(operation, map, Kind.RETURNED, reply);]]", ""),
                    application()),
            new PlantedFault(
                    Invariant.CROSS_CHECKS,
                    "other declarations are tolerated",
                    new Edit("driver/CrossChecks", "[[!mismatched.containsKey(peer)]]", "true"),
                    pbft(MISMATCHES)),
            new PlantedFault(
                    Invariant.USIG_BUDGET,
                    "a spent budget excuses no primary",
                    new Edit("smr/policy/pacing/UiBudget", "boolean excusesWaiting() {[[]]", "return false;"),
                    minbft(USIG_BUDGETS)),
            new PlantedFault(
                    Invariant.TRUE_REMOVAL,
                    "an absent replica never asks its peers",
                    new Edit("driver/RemovalWatch", "[[network.askPeers()]]", "List.<Network.KeyRefusal>of()"),
                    pbft(CHANGES, ABSENCE)),
            new PlantedFault(
                    Invariant.CHECKPOINT_ROOTS,
                    "the state includes a local value",
                    new Edit(
                            "smr/execution/Execution",
                            "[[timeMillis]], epochEnd.snapshot()",
                            "timeMillis + pool.size()"),
                    pbft()),
            new PlantedFault(
                    Invariant.DIVERGED,
                    "a local value makes one state differ",
                    new Edit(
                            "smr/execution/Execution",
                            "[[timeMillis]], epochEnd.snapshot()",
                            "timeMillis + pool.size()"),
                    pbft().alone()),
            new PlantedFault(
                    Invariant.NO_HALT,
                    "a replica forgets that it wants a snapshot",
                    new Edit("smr/checkpoint/Checkpoints", "[[requested.add(at);]]", ""),
                    pbft()),
            new PlantedFault(
                    Invariant.KEEPS_TIMERS,
                    "a timer whose handler fails is dropped, as at level 7",
                    new Edit("timer/MapTimers", "[[timer.rules().has(Versions.Feature.RETRIED_TIMERS)]]", "false"),
                    pbft(TIMERS_AND_RECEIPTS)),
            new PlantedFault(
                    Invariant.SURVIVES_INPUT,
                    "an old certificate moves the window",
                    new Edit(
                            "smr/checkpoint/Checkpoints",
                            "void learn(StableCertificate proof) {[[]]",
                            "stabilise(proof);"),
                    pbft(RANDOM_FAULTS)),
            new PlantedFault(
                    Invariant.LIVENESS,
                    "a client never repeats a request",
                    new Edit("client/order/ClientSession", "[[outstanding.onTimer(effects);]]", ""),
                    pbft(RANDOM_FAULTS)),
            new PlantedFault(
                    Invariant.BOUNDED_STORE,
                    "the store is never truncated",
                    new Edit("runtime/ReplicaLifecycle", "[[store.discardBelow(discard.stable());]]", ""),
                    pbft()),
            new PlantedFault(
                    Invariant.BOUNDED_STORE,
                    "discarded segments stay on the disk",
                    new Edit("storage/LogWriter", "[[segments.retire(unneeded);]]", ""),
                    pbft()),
            new PlantedFault(
                    Invariant.BOUNDED_STORE,
                    "old snapshots stay on the disk",
                    new Edit("storage/SnapshotFiles", "void deleteOld() throws IOException {[[]]", "return;"),
                    pbft()),
            new PlantedFault(
                    Invariant.BOUNDED_STORE,
                    "unused chunks stay on the disk",
                    new Edit(
                            "storage/SnapshotFiles",
                            "void deleteUnneeded(List<SnapshotFile> gone) throws IOException {[[]]",
                            "return;"),
                    pbft()),
            new PlantedFault(
                    Invariant.QUIET,
                    "a fulfilled wish is repeated for ever",
                    new Edit("smr/view/Synchronizer", "CHANGE_VIEWS) && [[wanted.compareTo(view) > 0]]", "true"),
                    pbft()),
            new PlantedFault(
                    Invariant.BOUNDED_WORK,
                    "an idle replica spins",
                    new Edit("driver/ReplicaDriver", "[[rounds.nextDueNanos()]]", "host.nanoTime()"),
                    pbft()));

    private OutcomeFaults() {}
}
