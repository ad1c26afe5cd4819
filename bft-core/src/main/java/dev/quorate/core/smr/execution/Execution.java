package dev.quorate.core.smr.execution;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallRules;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.Retention;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Batches;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Gives committed batches to the service, in the order of their sequence numbers and without a gap, and answers the
 * clients.
 *
 * <p>Several batches may be with the service at a time, but none beyond a checkpoint that it has not reached: at that
 * moment the session table exactly matches the checkpoint.
 */
public final class Execution {
    /** The most status intervals for which large results may delay execution at one checkpoint. */
    private static final int LONGEST_FOR_RESULTS = 50;

    /** Gets the result of each request. */
    @FunctionalInterface
    public interface Replier {
        void executed(RequestId request, Result result, View view);
    }

    /** @param answered the results of those requests that were not for the service, by index */
    private record InService(
            SequenceNumber sequenceNumber,
            List<RequestId> requests,
            List<Integer> spans,
            List<Boolean> askForWrites,
            NavigableMap<Integer, Result> answered) {
        /** The results from index {@code from} on: the service's, interleaved with those that the replica produced. */
        private List<Result> merge(int from, Event.Executed ofService) {
            List<Result> all = new ArrayList<>(ofService.results().size());
            int next = 0;
            for (int index = from; next < ofService.results().size() || answered.containsKey(index); index++) {
                Result known = answered.get(index);
                all.add(known == null ? asRequested(index, ofService, next++) : known);
            }
            return all;
        }

        private Result asRequested(int index, Event.Executed ofService, int call) {
            Result result = ofService.results().get(call);
            boolean asks = index < askForWrites.size() && askForWrites.get(index);
            return asks ? result.withWrites(ofService.callWrites().get(call)) : result;
        }
    }

    private final Window window;
    private final EpochEnd epochEnd;
    private final SessionTable sessions;
    private final Rejoins rejoins;
    private final ProtocolState protocolState;
    private final RequestPool pool;
    private final Replier replies;
    private final Effects effects;
    private final History history;
    private final UnstableResults unstable;
    private final CheckpointRequests checkpointRequests;
    private final CallRules rules;

    private final Deque<InService> inService = new ArrayDeque<>();
    /** How many requests of the first batch in the queue have their results. */
    private int completed;

    private SequenceNumber scheduled = SequenceNumber.ZERO;
    private SequenceNumber executed = SequenceNumber.ZERO;
    /** The last position that was scheduled and is not void. */
    private SequenceNumber lastOrdered = SequenceNumber.ZERO;
    /** The positions after the last marker are void up to here. No state records this: they end at a checkpoint. */
    private SequenceNumber voidUpTo = SequenceNumber.ZERO;

    /** The agreed time of the last batch that had one: replicated state. */
    private long timeMillis;

    private Retention retention = Retention.NONE;
    /** Whether the service is getting another state: until then it is given nothing. */
    private boolean installing;

    /** Whether the service may have dropped batches, because its map is damaged. */
    private boolean abandoned;

    /** For how many status intervals execution has waited for a checkpoint after this stable one. */
    private long ticksAtEnd;

    private SequenceNumber stableBefore = SequenceNumber.ZERO;
    private Consumer<List<Request>> onScheduled = requests -> {};
    /** Only a replay outside of a replica refuses requests. */
    private BiPredicate<Request, SequenceNumber> isRefused = (request, at) -> false;

    public Execution(
            Window window,
            EpochEnd epochEnd,
            SessionTable sessions,
            Rejoins rejoins,
            ProtocolState protocolState,
            RequestPool pool,
            Replier replies,
            Effects effects,
            Limits limits) {
        this.window = window;
        this.epochEnd = epochEnd;
        this.sessions = sessions;
        this.rejoins = rejoins;
        this.protocolState = protocolState;
        this.pool = pool;

        this.replies = replies;
        this.effects = effects;
        this.history = new History(limits.get(Limit.HISTORY_BYTES));
        this.unstable = new UnstableResults(limits);
        this.checkpointRequests = new CheckpointRequests(window, epochEnd.config());
        this.rules = CallRules.of(epochEnd.config());
    }

    /**
     * From now on, these requests only use up their numbers, because administrators have decided so. Calls of the service are still
     * given to its runner, which has to refuse the same ones: a key's outcome is part of the service's state.
     *
     * @param requests is asked once for each request that is next in its session and has not expired
     */
    public void refuse(BiPredicate<Request, SequenceNumber> requests) {
        isRefused = requests;
    }

    /** From now on, the listener gets the new requests of each position that is given to the service. */
    public void whenScheduled(Consumer<List<Request>> listener) {
        onScheduled = onScheduled.andThen(listener);
    }

    /** What was executed last. */
    History history() {
        return history;
    }

    /** The checkpoints that clients have asked for. */
    public CheckpointRequests checkpointRequests() {
        return checkpointRequests;
    }

    /** The last sequence number that was given to the service. */
    public SequenceNumber scheduled() {
        return scheduled;
    }

    /** The last sequence number that the service has executed. */
    public SequenceNumber executed() {
        return executed;
    }

    /** Whether the service has yet to finish a batch that it was given. */
    public boolean isServiceBusy() {
        return scheduled.isAfter(executed);
    }

    /** The agreed time at the last position that was given to the service. */
    public long timeMillis() {
        return timeMillis;
    }

    /** Gives the service whatever is next. */
    public void advance(Function<SequenceNumber, Optional<Batch>> committed) {
        while (!installing && !isAtCheckpoint() && !hasEnded()) {
            SequenceNumber next = scheduled.next();
            boolean isVoid = isVoid(next);
            Optional<Batch> batch = isVoid ? Optional.of(Batches.nullBatch()) : committed.apply(next);
            if (batch.isEmpty() || waitsForStable()) {
                return;
            }
            schedule(next, batch.get());
            if (!isVoid) { // Another batch may be committed at a void position, and peers must not hear otherwise.
                history.add(next, batch.get());
                lastOrdered = next;
                voidUpTo = window.endOf(next, batch.get().digest());
            }
        }
    }

    /** Whether a position is void. It must be the next one to be scheduled, or one that the service has just worked on. */
    public boolean isVoid(SequenceNumber at) {
        return at.isAfter(lastOrdered) && !at.isAfter(voidUpTo);
    }

    /** Whether the service is on its way to a checkpoint, beyond which it gets nothing yet. */
    private boolean isAtCheckpoint() {
        return window.isCheckpoint(scheduled) && scheduled.isAfter(executed);
    }

    /** Whether the service gets nothing more until a checkpoint is stable: the window is used up, or the room for results. */
    public boolean waitsForStable() {
        return !window.high().isAfter(scheduled)
                || (window.isCheckpoint(scheduled) && unstable.areTooMany(window.low()));
    }

    /** Makes room for more results. A checkpoint for which a repaired replica has vouched wrongly may never become stable. */
    public void allowMoreResults() {
        unstable.startOver();
    }

    /** A status interval has passed. */
    public void onTick() {
        sessions.expired().onTick();
        ticksAtEnd = waitsForStable() && window.low().equals(stableBefore) ? ticksAtEnd + 1 : 0;
        stableBefore = window.low();
        if (ticksAtEnd > 0 && ticksAtEnd % LONGEST_FOR_RESULTS == 0) {
            allowMoreResults();
        }
    }

    /** Whether the service has been given everything up to the stable checkpoint, or a state from there on. */
    public boolean hasScheduledStable() {
        return scheduled.compareTo(window.low()) >= 0;
    }

    /** Whether this replica still has to get the state with which the epoch begins. */
    public boolean lacksFirstState() {
        return isBeforeEpoch(executed);
    }

    /** Whether this epoch began with a later state than the one at {@code at}. */
    public boolean isBeforeEpoch(SequenceNumber at) {
        return epochEnd.begin().sequenceNumber().isAfter(at);
    }

    /** Whether the service was given the last batch of this epoch. */
    public boolean hasEnded() {
        return epochEnd.isBelow(scheduled.next());
    }

    /** Whether the protocol's state allows the epoch to end without further batches, as a recovery needs. */
    public boolean mayEndNow() {
        return protocolState.earliestEnd(scheduled).equals(scheduled);
    }

    private void schedule(SequenceNumber at, Batch batch) {
        List<Request> fresh = new ArrayList<>();
        NavigableMap<Integer, Result> answered = new TreeMap<>();
        List<Operation> operations = new ArrayList<>();
        AgreedValues agreed = agree(batch.values());

        batch.ofReplica().ifPresent(ordered -> execute(ordered, at));

        boolean hasExpiredCall = false;
        for (Request request : batch.requests()) {
            RequestId id = request.id();
            switch (sessions.schedule(id, at)) {
                case EXECUTE -> {
                    if (request.isExpiredAt(timeMillis)) {
                        hasExpiredCall |= request.isForService();
                        answered.put(fresh.size(), Result.expired(timeMillis));
                        effects.report(new Notice.RequestExpired(id, request.kind(), at));
                    } else if (request.isForService()) {
                        if (!isRefused.test(request, at)) {
                            checkpointRequests.onOperation(at);
                        }
                        Operation call = Operation.of(id.client(), at, request.operation(), rules)
                                .inBatch(agreed, operations.size());
                        operations.add(request.kind() == Request.Kind.RECEIPT ? call.withReceipt(origin -> {}) : call);
                    } else {
                        answered.put(fresh.size(), answer(request, at));
                    }
                    fresh.add(request);
                    pool.settle(id, sessions.scheduled(id));
                    if (id.number() == 1 || request.kind() == Request.Kind.CLOSE) {
                        pool.dropEvicted(id.client(), sessions);
                    }
                }
                case SKIP -> {
                    effects.report(new Notice.RequestSkipped(id, at));
                    pool.settle(id, sessions.scheduled(id));
                }
                case EVICTED -> {
                    effects.report(new Notice.RequestSkipped(id, at));
                    pool.drop(id);
                }
            }
        }
        // The primary adds no pulse to a batch with calls, so one whose calls have expired has to serve as the pulse.
        boolean isPulse = batch.hasTime() && (batch.requests().isEmpty() || hasExpiredCall);
        if (isPulse) {
            checkpointRequests.onOperation(at);
        }
        sweepIfDue(at, batch);
        // Not beside requests for the replica alone: a backup takes such a batch for one that has changed nothing.
        boolean firesTimers =
                rules.has(Versions.Feature.TIMERS) && batch.hasTime() && (isPulse || !operations.isEmpty());
        scheduled = at;
        onScheduled.accept(List.copyOf(fresh));
        List<RequestId> requests = fresh.stream().map(Request::id).toList();
        List<Integer> spans = fresh.stream().map(Request::span).toList();
        List<Boolean> askForWrites = fresh.stream().map(Request::asksForWrites).toList();
        inService.add(new InService(at, requests, spans, askForWrites, answered));
        effects.report(new Notice.BatchScheduled(at, answered.isEmpty() ? requests : calls(fresh)));
        effects.add(new Effect.Execute(
                at,
                operations,
                epochEnd.migrationAt(at),
                firesTimers
                        ? Optional.of(new Effect.Execute.TimerTurn(
                                agreed, rules, retention.names(), batch.values().timerTurn()))
                        : Optional.empty()));
    }

    private void sweepIfDue(SequenceNumber at, Batch batch) {
        if (retention.isSweepDue(batch.values().timeMillis(), rules)) {
            if (sessions.expire(retention.sweptAt(), at)) {
                effects.report(new Notice.ResultsExpired(at));
            }
            retention = retention.afterSweep(at, timeMillis);
        }
    }

    private List<RequestId> calls(List<Request> requests) {
        return requests.stream()
                .filter(request -> request.kind().isCall() && !request.isExpiredAt(timeMillis))
                .map(Request::id)
                .toList();
    }

    /** Executes a request that is for the replica itself. */
    private Result answer(Request request, SequenceNumber at) {
        if (isRefused.test(request, at)) {
            return Result.refusedByDecision(rules.maxResultBytes());
        }
        return switch (request.kind()) {
            case CHANGE -> epochEnd.execute(request.operation(), protocolState.earliestEnd(at));
            case CHECKPOINT -> checkpointRequests.execute(request, at);
            case CLOSE -> sessions.close(request.id(), at);
            case OPERATION, RECEIPT, TIME -> throw new IllegalArgumentException(request + " has no answer here");
        };
    }

    private void execute(ReplicaMessage ordered, SequenceNumber at) {
        if (ordered instanceof Rejoin rejoin) {
            rejoins.execute(rejoin, protocolState.earliestEnd(at));
        } else {
            protocolState.execute(ordered);
        }
    }

    /** The larger of the proposed time and that of the batch before: time never goes back. */
    private AgreedValues agree(ProposedValues values) {
        timeMillis = Math.max(timeMillis, values.timeMillis());
        return new AgreedValues(Instant.ofEpochMilli(timeMillis), values.seed(), values.prediction());
    }

    /** Whether these are the last results of their batch. To be asked before {@link #complete}. */
    public boolean isCompletedBy(Event.Executed event) {
        InService first = inService.peek();
        return first != null
                && completed + first.merge(completed, event).size()
                        == first.requests().size();
    }

    /**
     * The service has executed a batch, or the next requests of one: keeps the results and replies.
     *
     * @return the replica's bookkeeping, if that completes a batch after which a checkpoint is taken
     */
    public Optional<Bookkeeping> complete(Event.Executed event, View view) {
        InService first = inService.peek();
        List<Result> results = first == null ? event.results() : first.merge(completed, event);
        if (first == null
                || !first.sequenceNumber().equals(event.sequenceNumber())
                || first.requests().size() < completed + results.size()) {
            effects.add(new Effect.Halt("the service reports " + event.sequenceNumber() + " with "
                    + event.results().size() + " results after " + completed + ", but is working on " + first));
            return Optional.empty();
        }
        int from = completed;
        completed += results.size();
        List<RequestId> requests = first.requests().subList(from, completed);
        List<Integer> spans = first.spans().subList(from, completed);
        boolean isWhole = completed == first.requests().size();
        if (isWhole) {
            inService.remove();
            completed = 0;
            executed = event.sequenceNumber();
        }
        if (event.isMigrationUndone()) {
            epochEnd.giveUpChange();
        }
        sessions.complete(executed, requests, results, spans);
        for (int i = 0; i < requests.size(); i++) {
            if (results.get(i).outcome() == Result.Outcome.SESSION_EVICTED) {
                effects.report(new Notice.SessionClosed(requests.get(i), event.sequenceNumber()));
            } else if (results.get(i).outcome() != Result.Outcome.EXPIRED) {
                effects.report(new Notice.RequestExecuted(requests.get(i), event.sequenceNumber()));
            }
            replies.executed(requests.get(i), results.get(i), view);
        }
        return isWhole && window.isCheckpoint(executed) ? Optional.of(bookkeeping()) : Optional.empty();
    }

    /** What the replica itself keeps as replicated state. */
    private Bookkeeping bookkeeping() {
        unstable.add(executed, sessions.takeNewResultBytes(), window.low());
        Retention kept = hasEnded() ? retention.leaving(epochEnd.config()) : retention;
        return Bookkeeping.of(
                new Bookkeeping.Head(
                        timeMillis, epochEnd.snapshot(), rejoins.snapshot(), protocolState.snapshot(executed), kept),
                sessions);
    }

    private void restore(SequenceNumber at, Bookkeeping.Head head) {
        timeMillis = head.timeMillis();
        retention = head.retention().within(epochEnd.config());
        epochEnd.restore(head.end());
        rejoins.restore(head.rejoins());
        protocolState.restore(at, head.protocol());
    }

    /** The replicated state that the protocol adds. */
    public ProtocolState protocolState() {
        return protocolState;
    }

    /** Whether the service is getting another state. */
    public boolean isInstalling() {
        return installing;
    }

    /** The service gets another state, after what it was given. */
    public void beginInstall(SequenceNumber at, StateImage image) {
        installing = true;
        effects.add(new Effect.InstallState(at, image, epochEnd.serviceVersionOf(at, image)));
    }

    /** The service needs another state, and may never finish what it was given. */
    public void abandon() {
        installing = true;
        abandoned = true;
    }

    /** After a restart, before the service has its state again: reads the bookkeeping that the protocol needs. */
    public void recall(SequenceNumber at, StateImage state) {
        restore(at, Bookkeeping.headOf(state));
    }

    /** The service has the state at {@code at}: goes on from there. */
    public void install(SequenceNumber at, StateImage image) {
        if (!inService.isEmpty() && !abandoned) {
            effects.add(new Effect.Halt("a state was installed while the service still works on " + inService.peek()));
            return;
        }
        inService.clear();
        completed = 0;
        abandoned = false;
        installing = false;
        scheduled = at;
        executed = at;
        voidUpTo = at;
        history.startOver();
        checkpointRequests.onInstalled();
        unstable.startOver();
        restore(at, Bookkeeping.restore(image, sessions));
        if (epochEnd.beganAt(at)) {
            sessions.retain(epochEnd.clients());
        }
        pool.settleAll(sessions);
    }
}
