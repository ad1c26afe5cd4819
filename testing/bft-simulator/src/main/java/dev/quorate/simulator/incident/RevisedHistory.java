package dev.quorate.simulator.incident;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Decision;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.simulator.check.AcknowledgedSurvivesChecker;
import dev.quorate.simulator.check.AgreementChecker;
import dev.quorate.simulator.check.ExactlyOnceChecker;
import dev.quorate.simulator.check.Invariants;
import dev.quorate.simulator.check.ReceiptsChecker;
import dev.quorate.simulator.check.ReplayChecker;
import dev.quorate.simulator.check.ServiceWords;
import dev.quorate.simulator.check.ValidityChecker;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Judgements;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Has the usual checkers judge a run whose history is revised. The checkers of the history then start over: they see the revised batches,
 * and all that clients were told, except for the results that were listed as changed, or named as unrecorded after a crash
 * before their sync. So any other change is a violation.
 */
public final class RevisedHistory implements Checker {
    private final FlawedCode code;
    private final ClusterConfig config;
    private final Set<ClientId> clients;
    private final List<Checker> ofProtocol;
    /** The starts of epochs tell the replay which versions are in effect. */
    private final List<Observation> epochs = new ArrayList<>();

    private final List<Observation> calls = new ArrayList<>();
    private final NavigableMap<SequenceNumber, Observation.Executed> batches = new TreeMap<>();

    /** The replicas that have executed a splitting call since they started. */
    private final Set<ReplicaId> haveSplit = new TreeSet<>();

    /** The earlier results at the listed positions. Their replies may still be on their way. Looked up only. */
    private final Map<RequestId, Result> withdrawn = new HashMap<>();

    /** For each client, the last ticket before the revision. No list covers fast reads. */
    private final Map<ClientId, Long> lastTickets = new TreeMap<>();

    /** The replicas that have carried out the decision, and have not left its epoch. */
    private final Set<ReplicaId> vouching = new TreeSet<>();

    /** A receipt says what has happened, even if that was revised afterwards. */
    private final ReceiptsChecker receipts = new ReceiptsChecker();

    private final UnsyncedResults unsynced = new UnsyncedResults();

    private List<Checker> ofHistory;
    private ReplayChecker replay;
    private BookingsChecker bookings;
    private Optional<Decision> decision = Optional.empty();
    private boolean isRemedied;

    /** @param clients the correct ones */
    public RevisedHistory(FlawedCode code, ClusterConfig config, Set<ClientId> clients) {
        this.code = code;
        this.config = config;
        this.clients = clients;
        this.ofProtocol = Invariants.of(config, clients).stream()
                .filter(checker -> !judgesHistory(checker))
                .toList();
        startOver(Revision.NONE);
    }

    private static boolean judgesHistory(Checker checker) {
        return checker instanceof AgreementChecker
                || checker instanceof ValidityChecker
                || checker instanceof ExactlyOnceChecker
                || checker instanceof AcknowledgedSurvivesChecker;
    }

    private void startOver(Revision revision) {
        replay = new ReplayChecker(() -> code.reference(revision::refuses), config.limits(), ServiceWords.BYTES);
        epochs.forEach(replay::observe);
        bookings = new BookingsChecker();
        ofHistory = Stream.concat(
                        Invariants.of(config, clients).stream().filter(RevisedHistory::judgesHistory),
                        code.application().isPresent()
                                ? Stream.of(replay, receipts)
                                : Stream.of(bookings, replay, receipts))
                .toList();
    }

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (!isRemedied && showsTheFlaw(observation)) {
            return Optional.empty();
        }
        record(observation);
        List<Violation> breaches = show(ofProtocol, observation);
        return judgeVouching(observation, breaches).or(() -> showHistory(observation));
    }

    public boolean isRemedied() {
        return isRemedied;
    }

    private boolean showsTheFlaw(Observation observation) {
        return (observation instanceof Observation.ReplicaHalted halted
                        && (halted.thrown().filter(FlawedCode::isFlaw).isPresent() || hasReplayedSplit(halted)))
                || (observation instanceof Observation.CheckpointTaken taken && code.hasSplit(taken.sequenceNumber()));
    }

    /** A poison request that splits the replicas writes other data in each process, so a replica that replays it has to halt. */
    private boolean hasReplayedSplit(Observation.ReplicaHalted halted) {
        return halted.cause() == Effect.Halt.Cause.CHANGED_RESULTS && haveSplit.contains(halted.replica());
    }

    private void record(Observation observation) {
        unsynced.observe(observation);
        if (observation instanceof Observation.Executed batch) {
            batches.putIfAbsent(batch.sequenceNumber(), batch);
            if (code.splitsAt(batch.sequenceNumber())) {
                haveSplit.add(batch.replica());
            }
        } else if (observation instanceof Observation.Restarted restarted) {
            haveSplit.remove(restarted.replica());
        } else if (observation instanceof Observation.Began) {
            epochs.add(observation);
        } else if (isRequest(observation)
                || observation instanceof Observation.Invoked
                || observation instanceof Observation.Completed) {
            calls.add(observation);
        }
        if (!isRemedied && observation instanceof Observation.Invoked call) {
            lastTickets.merge(call.client(), call.ticket(), Math::max);
        }
    }

    private static boolean isRequest(Observation observation) {
        return observation instanceof Observation.Submitted
                || observation instanceof Observation.SubmittedToReplicas
                || observation instanceof Observation.Expired;
    }

    /**
     * A replica that is bound to a decision has no view and no window, and its CHECKPOINT rests on the store's cell instead of a record.
     * In place of the duties about these, it may say nothing but that CHECKPOINT.
     */
    private Optional<Violation> judgeVouching(Observation observation, List<Violation> breaches) {
        if (observation instanceof Observation.Began began
                && decision.filter(decided ->
                                decided.end().isAfter(began.config().epoch().begin()))
                        .isPresent()) {
            vouching.add(began.replica());
            return except(breaches, Invariant.RESTARTS, Invariant.VIEWS_RISE);
        } else if (observation instanceof Observation.StatusSampled status && vouching.contains(status.replica())) {
            return except(breaches, Invariant.BOUNDED_MEMORY);
        } else if (observation instanceof Observation.Began began) {
            vouching.remove(began.replica());
        } else if (observation instanceof Observation.Said said
                && vouching.contains(said.replica())
                && !(said.message().message() instanceof Handover)) {
            return said.message().message() instanceof Checkpoint own
                            && own.root().equals(decision.orElseThrow().state())
                    ? except(breaches, Invariant.DURABLE_FIRST)
                    : Optional.of(Invariant.EPOCHS.violated(
                            said.replica() + " has carried out a decision, and says " + said.message()));
        }
        return except(breaches);
    }

    private static Optional<Violation> except(List<Violation> breaches, Invariant... lifted) {
        return breaches.stream()
                .filter(found -> Stream.of(lifted).noneMatch(invariant -> invariant.isViolatedBy(found)))
                .findFirst();
    }

    private Optional<Violation> showHistory(Observation observation) {
        boolean isVoid = isRemedied
                && observation instanceof Observation.Completed done
                && done.request()
                        .map(request -> done.result().equals(withdrawn.get(request)))
                        .orElseGet(() -> done.ticket() <= lastTickets.getOrDefault(done.client(), 0L));
        return isVoid ? Optional.empty() : except(show(ofHistory, observation));
    }

    private static List<Violation> show(List<Checker> checkers, Observation observation) {
        List<Violation> found = new ArrayList<>();
        checkers.forEach(checker -> checker.observe(observation).ifPresent(found::add));
        return found;
    }

    /** Judges the results so far, with the code as it is now. */
    public Optional<Violation> judgeResults() {
        return replay.finish();
    }

    /** From now on the flaw must not show any more. {@code decided} is empty after a restore. */
    public Optional<Violation> revise(Revision revision, Optional<Decision> decided) {
        isRemedied = true;
        decision = decided;
        for (Observation.Executed batch : batches.values()) {
            SequenceNumber at = batch.sequenceNumber();
            if (revision.changes().contains(at.value())
                    || (revision.unrecorded().contains(at.value()) && unsynced.mayBeLost(at))) {
                for (int i = 0; i < batch.results().size(); i++) {
                    withdrawn.put(batch.requests().get(i), batch.results().get(i));
                }
            }
        }
        batches.tailMap(revision.checkpoint(), false).clear();
        revision.batches().forEach(batch -> batches.put(batch.sequenceNumber(), batch));
        startOver(revision);
        List<Observation> again =
                new ArrayList<>(calls.stream().filter(RevisedHistory::isRequest).toList());
        batches.values()
                .forEach(batch -> again.add(new Observation.Executed(
                        batch.atNanos(),
                        Workstation.EXECUTOR,
                        batch.sequenceNumber(),
                        batch.requests(),
                        batch.operations(),
                        batch.given(),
                        batch.results(),
                        batch.timers())));
        calls.stream().filter(call -> !isRequest(call)).forEach(again::add);
        again.add(new Observation.Restarted(
                0, Workstation.EXECUTOR, true)); // Only the replicas count as having got that far.
        return again.stream()
                .flatMap(observation -> showHistory(observation).stream())
                .findFirst()
                .or(this::judgeResults)
                .or(() -> decided.flatMap(any -> stuckSession()))
                .map(found -> new Violation(
                        found.invariant(),
                        "After the operators' replay, which lists changes at [" + revision.changes() + "]: "
                                + found.explanation()));
    }

    /** A client never sends an answered request again. Its timeouts would hide from the run that all its later ones are skipped. */
    private Optional<Violation> stuckSession() {
        Set<RequestId> numbered = new HashSet<>();
        batches.values().forEach(batch -> numbered.addAll(batch.requests()));
        return calls.stream()
                .flatMap(call -> call instanceof Observation.Completed done ? done.request().stream() : Stream.empty())
                .filter(request -> withdrawn.containsKey(request) && !numbered.contains(request))
                .findFirst()
                .map(request -> Invariant.LIVENESS.violated(
                        request + " was answered, but its session waits for that number again."));
    }

    /** The checkers of a cluster that was restored from the revised history. */
    public List<Checker> checkersOf(ClusterConfig restored) {
        List<Checker> checkers = new ArrayList<>(Invariants.of(restored, clients));
        checkers.add(bookings);
        checkers.add(receipts);
        checkers.add(new ReplayChecker(this::afterAllBatches, restored.limits(), ServiceWords.BYTES));
        return checkers;
    }

    private ReplicatedService afterAllBatches() {
        ReplicatedService service = code.reference(Revision.NONE::refuses);
        ServiceRunner runner = new ServiceRunner(service, config);
        batches.forEach((at, batch) -> runner.execute(batch.work(), early -> {}));
        return service;
    }

    @Override
    public Optional<Violation> finish() {
        return Stream.concat(ofProtocol.stream(), ofHistory.stream())
                .flatMap(checker -> checker.finish().stream())
                .findFirst();
    }

    @Override
    public boolean blamesService() {
        return Stream.concat(ofProtocol.stream(), ofHistory.stream()).anyMatch(Checker::blamesService);
    }

    @Override
    public List<String> undecided() {
        return Stream.concat(ofProtocol.stream(), ofHistory.stream())
                .flatMap(checker -> checker.undecided().stream())
                .toList();
    }

    @Override
    public void report(Judgements judgements) {
        ofHistory.forEach(checker -> checker.report(judgements));
    }
}
