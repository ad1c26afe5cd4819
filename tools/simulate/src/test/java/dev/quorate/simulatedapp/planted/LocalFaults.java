package dev.quorate.simulatedapp.planted;

import static dev.quorate.simulatedapp.planted.Runs.minbft;
import static dev.quorate.simulatedapp.planted.Runs.pbft;
import static dev.quorate.simulator.byzantine.ByzantineKind.BREAKS_ORDER;
import static dev.quorate.simulator.byzantine.ByzantineKind.EQUIVOCATES;
import static dev.quorate.simulator.byzantine.ByzantineKind.IMPROVISES;
import static dev.quorate.simulator.byzantine.ByzantineKind.LIES_IN_STATE;
import static dev.quorate.simulator.byzantine.ByzantineKind.MUTATES;
import static dev.quorate.simulator.byzantine.ByzantineKind.VOTES_OUT_OF_TURN;
import static dev.quorate.simulator.fault.Feature.CHANGES;
import static dev.quorate.simulator.fault.Feature.DIVERGENCE;
import static dev.quorate.simulator.fault.Feature.FAST_READS;
import static dev.quorate.simulator.fault.Feature.FAULTY_CLIENTS;
import static dev.quorate.simulator.fault.Feature.FAULTY_REPLICAS;
import static dev.quorate.simulator.fault.Feature.FULL_RESTARTS;
import static dev.quorate.simulator.fault.Feature.LATE_REQUESTS;
import static dev.quorate.simulator.fault.Feature.MAP;
import static dev.quorate.simulator.fault.Feature.MAP_TRANSFERS;
import static dev.quorate.simulator.fault.Feature.PREDICTIONS;
import static dev.quorate.simulator.fault.Feature.PREVIOUS_LEVEL;
import static dev.quorate.simulator.fault.Feature.RANDOM_FAULTS;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.observation.Invariant;
import java.util.List;

/** Faults against the invariants that a single replica or client has to uphold. */
final class LocalFaults {
    static final List<PlantedFault> ALL = List.of(
            new PlantedFault(
                    Invariant.SOUND_EVIDENCE,
                    "the protocol's rules are validated only for a REJOIN",
                    new Edit(
                            "wire/MessageValidator",
                            "[[violation.isPresent()]]",
                            "violation.isPresent() && message instanceof Rejoin"),
                    pbft().withLiar(IMPROVISES)),
            new PlantedFault(
                    Invariant.NO_FORGERY,
                    "signatures are not verified",
                    new Edit("wire/SignatureChecker", "if ([[!isValid]])", "false"),
                    pbft(FAULTY_CLIENTS, FAULTY_REPLICAS)),
            new PlantedFault(
                    Invariant.SOUND_BATCHES,
                    "a batch is not compared with its digest",
                    new Edit("wire/MessageValidator", "[[!MessageCodec.batchDigest(body).equals(digest)]]", "false"),
                    pbft().withLiar(MUTATES)),
            new PlantedFault(
                    Invariant.SOUND_BATCHES,
                    "a fetched batch is not compared with its digest",
                    new Edit(
                            "wire/MessageValidator",
                            "[[!MessageCodec.batchDigest(body).equals(digest)]]",
                            "!judged && !MessageCodec.batchDigest(body).equals(digest)"),
                    pbft(RANDOM_FAULTS).withLiar(LIES_IN_STATE)),
            new PlantedFault(
                    Invariant.MAKES_VALID,
                    "a primary ignores the limit of a batch",
                    new Edit("smr/policy/pacing/Pacing", "[[limits.get(Limit.MAX_BATCH_REQUESTS)]]", "1000"),
                    pbft()),
            new PlantedFault(
                    Invariant.SILENT_UNTIL_REJOINED,
                    "a replica votes without its store",
                    new Edit("smr/replica/BaseReplica", "[[parts.mode.onStoreLost();]]", ""),
                    pbft(FAULTY_REPLICAS, RANDOM_FAULTS)),
            new PlantedFault(
                    Invariant.KEEPS_ITS_WORD,
                    "a restart ignores the stored votes",
                    new Edit("pbft/Restart", "[[resume(view);]]", ""),
                    pbft(FULL_RESTARTS, PREVIOUS_LEVEL)),
            new PlantedFault(
                    Invariant.DURABLE_FIRST,
                    "the log is not synced",
                    new Edit("storage/LogWriter", "if ([[durably]]) { file.sync();", "false"),
                    pbft()),
            new PlantedFault(
                    Invariant.VOTES_FOR_THE_PROPOSAL,
                    "a backup votes for another batch",
                    new Edit(
                            "pbft/NormalCase",
                            "new Prepare(state.self, state.view(), slot.sequenceNumber, [[digest]])",
                            "Batch.MARKER.digest()"),
                    pbft()),
            new PlantedFault(
                    Invariant.PREPARED_BEFORE_COMMIT,
                    "a batch prepares one vote early",
                    new Edit("pbft/NormalCase", "slot.prepares.count(digest) >= [[quorum - 1]]", "quorum - 2"),
                    pbft()),
            new PlantedFault(
                    Invariant.COMPLETE_VIEW_CHANGE,
                    "a VIEW-CHANGE has no certificates",
                    new Edit("pbft/ViewChangeHandler", "certificate(), [[prepared()]]", "List.of()"),
                    pbft(RANDOM_FAULTS)),
            new PlantedFault(
                    Invariant.SOUND_NEW_VIEW,
                    "a view begins with null batches",
                    new Edit("pbft/NewViewOutcome", "[[prepared == null]]", "true"),
                    pbft(RANDOM_FAULTS)),
            new PlantedFault(
                    Invariant.ONE_STREAM,
                    "gaps in a stream are skipped",
                    new Edit("minbft/MinBftParts", "[[counter == next]]", "true"),
                    minbft(RANDOM_FAULTS)),
            new PlantedFault(
                    Invariant.STARTS,
                    "a start ignores open votes",
                    new Edit("minbft/MinBftParts", "[[vote.isAfter(stable)]]", "false"),
                    minbft()),
            new PlantedFault(
                    Invariant.SENDERS_VIEW,
                    "votes count in any view",
                    new Edit("minbft/MinBftParts", "[[in.equals(view)]]", "true"),
                    minbft(RANDOM_FAULTS).withLiar(VOTES_OUT_OF_TURN)),
            new PlantedFault(
                    Invariant.ONE_VOTE,
                    "a backup votes again at each tick",
                    new Edit("minbft/NormalCase", "[[!inView.voted]]", "true"),
                    minbft()),
            new PlantedFault(
                    Invariant.COMMIT_QUORUM,
                    "a batch commits one vote early",
                    new Edit("pbft/NormalCase", "slot.commits.count(digest) >= [[quorum]]", "quorum - 1"),
                    pbft()),
            new PlantedFault(
                    Invariant.ONE_BATCH_IN_A_VIEW,
                    "a proposal alone prepares",
                    new Edit("pbft/NormalCase", "slot.prepares.count(digest) >= [[quorum - 1]]", "0"),
                    pbft().withLiar(EQUIVOCATES).alone()),
            new PlantedFault(
                    Invariant.NO_LOWER_COUNTER,
                    "proposals count in any order",
                    new Edit("minbft/MinBftParts", "return [[continuesOrder]];", "true"),
                    minbft().withLiar(BREAKS_ORDER)),
            new PlantedFault(
                    Invariant.ONE_BEGINNING,
                    "a BEGIN is not stored",
                    new Edit("minbft/ViewChangeHandler", "[[persist(own);]]", ""),
                    minbft(RANDOM_FAULTS)),
            new PlantedFault(
                    Invariant.COMMITTED_STAYS,
                    "a new view replaces committed batches",
                    new Edit("pbft/NewViewOutcome", "[[prepared == null]]", "true"),
                    pbft(RANDOM_FAULTS).alone()),
            new PlantedFault(
                    Invariant.BELOW_THE_CHECKPOINT,
                    "a replica votes at stable positions",
                    new Edit("pbft/NormalCase", "[[state.window.contains(slot.sequenceNumber)]]", "true"),
                    pbft(RANDOM_FAULTS)),
            new PlantedFault(
                    Invariant.STABLE_QUORUM,
                    "the log is discarded too far",
                    new Edit("smr/replica/LogTruncation", "new Effect.Discard([[window.low()]])", "window.high()"),
                    pbft()),
            new PlantedFault(
                    Invariant.COUNTS_CHECKPOINTS,
                    "a checkpoint needs one vote more",
                    new Edit("smr/checkpoint/Checkpoints", "matching.size() >= [[quorum]]", "quorum + 1"),
                    pbft()),
            new PlantedFault(
                    Invariant.PROVEN_STATE,
                    "a fetched state loses its map",
                    new Edit("smr/checkpoint/StateTransfer", ".with([[mapRoot]])", "Optional.empty()"),
                    pbft(MAP, MAP_TRANSFERS)),
            new PlantedFault(
                    Invariant.EXECUTES_IN_ORDER,
                    "execution skips a missing batch",
                    new Edit(
                            "smr/execution/Execution",
                            "SequenceNumber next = [[scheduled.next()]];",
                            "scheduled.plus(committed.apply(scheduled.next()).isPresent() ? 1 : 2)"),
                    pbft(RANDOM_FAULTS)),
            new PlantedFault(
                    Invariant.AGREEMENT,
                    "any fetched batch is taken for the committed one",
                    new Edit(
                            "smr/execution/CatchUp",
                            "[[]]fetches.onAnswer(",
                            "Entry asked = entries.get(body.sequenceNumber());"
                                    + "if (asked != null && asked.digest != null) asked.batch = body.batch();"),
                    pbft(RANDOM_FAULTS).withLiar(LIES_IN_STATE).alone()),
            new PlantedFault(
                    Invariant.AGREED_VALUES,
                    "the service gets no prediction",
                    new Edit("smr/execution/Execution", "[[values.prediction()]]", "values.prediction().first(0)"),
                    pbft(PREDICTIONS)),
            new PlantedFault(
                    Invariant.REQUESTS_EXPIRE,
                    "a deadline is ignored",
                    new Edit("message/Request", "[[agreedMillis > deadline]]", "false"),
                    pbft(LATE_REQUESTS)),
            new PlantedFault(
                    Invariant.SILENT_WHILE_DIVERGED,
                    "a diverged replica goes on voting",
                    new Edit("smr/replica/CurrentMode", "[[checkpoints.hasDiverged()]]", "false"),
                    pbft(DIVERGENCE)),
            new PlantedFault(
                    Invariant.RESTARTS,
                    "a start reads no records",
                    new Edit("runtime/DurableState", "[[reader.read(record.bytes()).ifPresent(records::add);]]", ""),
                    pbft(FULL_RESTARTS)),
            new PlantedFault(
                    Invariant.MEMORY,
                    "an unsynced log counts as durable",
                    new Edit("storage/LogWriter", "if ([[durably]]) { file.sync();", "false"),
                    pbft(FULL_RESTARTS).alone()),
            new PlantedFault(
                    Invariant.WHOLE_MAPS,
                    "old maps are never released",
                    new Edit("smr/replica/LogTruncation", "[[mapUpkeep.onDiscarded(window.low());]]", ""),
                    pbft(MAP)),
            new PlantedFault(
                    Invariant.EPOCHS,
                    "batches execute beyond the end",
                    new Edit("smr/execution/EpochEnd", "boolean isBelow(SequenceNumber at) {[[]]", "return false;"),
                    pbft(CHANGES)),
            new PlantedFault(
                    Invariant.READABLE_STREAMS,
                    "an epoch inherits no messages",
                    new Edit("minbft/MinBftReplica", "[[next.usig().isPresent()]]", "false"),
                    minbft(CHANGES)),
            new PlantedFault(
                    Invariant.HOLDS_THE_BATCH,
                    "a new primary does not fetch its batches",
                    new Edit("pbft/ViewChangeHandler", "[[batches.collect(v.message())]]", "true"),
                    pbft().withLiar(EQUIVOCATES)),
            new PlantedFault(
                    Invariant.ACCEPTABLE_VALUES,
                    "a refused prediction gets a vote",
                    new Edit("smr/replica/ValuesCheck", "verdict = [[accepted]]", "true"),
                    pbft(PREDICTIONS, RANDOM_FAULTS)),
            new PlantedFault(
                    Invariant.LEAVES_WITH_SUPPORT,
                    "one wish changes the view",
                    new Edit("smr/view/Synchronizer", "peers.wantedBy([[quorums.weak()]])", "1"),
                    pbft(RANDOM_FAULTS)),
            new PlantedFault(
                    Invariant.VIEWS_RISE,
                    "a restart forgets the view",
                    new Edit("pbft/Restart", "[[state.synchronizer.resume(view, active);]]", ""),
                    pbft(RANDOM_FAULTS, FULL_RESTARTS)),
            new PlantedFault(
                    Invariant.WINDOW,
                    "the window is twice as long",
                    new Edit("smr/Window", "low.plus([[length]])", "2 * length"),
                    pbft(RANDOM_FAULTS).alone()),
            new PlantedFault(
                    Invariant.BOUNDED_MEMORY,
                    "an unreported collection is never trimmed",
                    new Edit("smr/execution/UnstableResults", "[[added.headMap(stable, true).clear();]]", ""),
                    Runs.leakSearch(Protocol.PBFT)),
            new PlantedFault(
                    Invariant.BOUNDED_MEMORY,
                    "the log in memory is never trimmed",
                    new Edit("smr/execution/PositionLog", "void discard() {[[]]", "return;"),
                    pbft()),
            new PlantedFault(
                    Invariant.FRESH_READS,
                    "a stale replica answers reads",
                    new Edit("smr/query/FastReads", "[[mode.get().permits(Mode.Permission.READ)]]", "true"),
                    pbft(FAST_READS, FULL_RESTARTS, CHANGES)),
            new PlantedFault(
                    Invariant.REPLY_QUORUM,
                    "a client believes one reply",
                    new Edit("client/order/ClientSession", "request.agreed([[replyQuorum]])", "1"),
                    pbft()));

    private LocalFaults() {}
}
