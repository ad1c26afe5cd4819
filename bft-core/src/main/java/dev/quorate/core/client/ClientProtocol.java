package dev.quorate.core.client;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.CongestionWindow;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One session of a client, as a deterministic state machine (Castro and Liskov 1999, section 4.1). Not thread-safe.
 *
 * <p>It dispatches events, and takes each invocation from its call to its result or deadline. {@link ClientSession}
 * submits the requests for ordering. After an eviction, the client
 * {@linkplain Repetitions repeats what is safe to repeat}.
 *
 * <p>Invocations for which the {@link CongestionWindow} or the {@link AnswerBudget} has no room, or which need
 * {@link Admission}, {@linkplain WaitingInvocations wait in a queue}.
 */
public final class ClientProtocol {
    /** How many invocations may wait in the client for each one that may be in flight. */
    private static final int WAITING_FOR_EACH_OUTSTANDING = 64;
    /** A long queue releases invocations in groups of at least the limit on calls in flight divided by this. */
    private static final int GROUPS_IN_A_WINDOW = 4;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final ClientId self;
    private final ClientParts parts;
    private final ClientSession session;

    // Derived from the current configuration.
    private ClusterConfig config;
    private int n;

    private int maxOutstanding;

    private boolean fastReads;
    private PendingReads reads;

    /** The replicas to which the channel broke. */
    private final Set<ReplicaId> disconnected = new TreeSet<>();

    private final CallTimes times = new CallTimes();
    private final Probes probes = new Probes(times, disconnected);
    private final Admission admission = new Admission(times);
    private final AnswerBudget budget = new AnswerBudget(this::callsUnderWay);
    private final Downloads downloads;
    private final OutstandingRequests outstanding = new OutstandingRequests(times, admission);
    private final WaitingInvocations waiting = new WaitingInvocations();
    private final Repetitions repetitions = new Repetitions();
    /** Waiting invocations that may still become fast reads. */
    private final NavigableSet<Long> waitingReads = new TreeSet<>();

    /** Invocations that are running as fast reads, and whose deadlines have not passed. */
    private final Set<Long> readInvocations = new TreeSet<>();
    /** The request number of each started invocation whose deadline has not passed. */
    private final NavigableMap<Long, Long> numberOf = new TreeMap<>();

    private final PendingProofs proofs;
    private final SharedWatches watches;

    /** Whether the queue is blocked by answers in flight. Many kinds of events can unblock it, so each event checks. */
    private boolean isHeldByResults;

    /** Whether the queue had no room for the latest invocation. */
    private boolean refusedLast;

    private long lastInvocation;

    /** Creates a session. Its id must be unique among this client's sessions; a clock reading will do, even from a wrong clock. */
    public ClientProtocol(ClusterConfig config, ClientId self, long session, Sealer sealer) {
        this(config, self, session, sealer, new ClientParts());
    }

    /** Creates a client with some parts replaced, for simulations. */
    public ClientProtocol(ClusterConfig config, ClientId self, long session, Sealer sealer, ClientParts parts) {
        this.self = self;
        this.downloads = new Downloads(self, session, times, probes, parts, this::awaiting);
        this.proofs = new PendingProofs(times, probes, budget, downloads, disconnected);
        this.session = new ClientSession(
                self,
                session,
                times,
                probes,
                outstanding,
                admission,
                budget,
                downloads,
                disconnected,
                new Invocations());
        this.parts = parts;
        this.watches =
                new SharedWatches(new PendingWatches(self, session, times, probes, downloads, disconnected), times);

        configure(config, sealer);
    }

    private void configure(ClusterConfig config, Sealer by) {
        QuorumSystem quorums = QuorumSystem.of(config.protocol(), config.n());
        this.config = config;
        n = config.n();

        fastReads = config.fastReads();
        int replyQuorum = parts.requestQuorum(quorums, fastReads);
        times.configure(config);
        session.configure(config, by, replyQuorum);
        probes.configure(config, by);
        downloads.configure(config, by);

        reads = new PendingReads(config, self, session.id(), by, parts, times, probes, budget, downloads, disconnected);
        proofs.configure(config, by);

        watches.configure(config, by, parts.watchQuorum(quorums), replyQuorum);

        maxOutstanding = config.limits().get(Limit.REQUESTS_PER_SESSION);
        admission.configure(config, by);
        outstanding.configure(config, by);
    }

    /** Continues the session in the next epoch: resends outstanding requests, and counts their replies from zero. */
    private void follow(ClientEvent.EpochBegan next, List<ClientEffect> effects) {
        List<PendingReads.Failed> unanswered = reads.endAll(effects);
        configure(next.config(), next.sealer());

        disconnected.clear();
        outstanding.startOver(effects);
        startWaiting(effects); // The new configuration may allow more outstanding requests.
        unanswered.forEach(read -> order(read, effects));
        proofs.startOver(effects);
        watches.startOver(effects);
    }

    /** The client's current configuration, with its own timeouts. */
    public ClusterConfig config() {
        return config;
    }

    /** The view in which the client believes the replicas to be. */
    public View view() {
        return session.view();
    }

    /**
     * Whether the latest invocation was refused for overload, and the next one would be, too. Until the next event, a
     * host may then refuse invocations by itself. Requiring a first refusal keeps the host from refusing part of a
     * burst that would fit the queue.
     */
    public boolean isRefusing() {
        return refusedLast && isFull();
    }

    /**
     * Handles one event, and returns the effects to perform, in order.
     *
     * @param nanos a reading of the monotonic clock on which the timers run
     */
    public List<ClientEffect> handle(ClientEvent event, long nanos) {
        times.setClock(nanos);
        probes.onEvent();
        List<ClientEffect> effects = new ArrayList<>();
        if (event instanceof ClientEvent.Connected connected) {
            if (!session.awaitsId()) {
                downloads.onConnected(connected.replica(), effects);
            }
            outstanding.onConnected(connected.replica(), effects);
            admission.onConnected(connected.replica(), effects);
        }
        session.askOnce(effects);
        Optional<ClientEffect> downloaded = Optional.empty();
        if (event instanceof ClientEvent.PartReceived received) {
            downloaded = receive(received.part().message(), effects);
        } else {
            dispatch(event, effects);
        }
        if (isHeldByResults) {
            startWaiting(effects);
        }
        startLoneRead(effects);
        session.sendStarted(effects);
        outstanding.reserveForCopies(effects);
        probes.send(self, session.id(), effects);
        downloaded.ifPresent(effects::add);
        return effects;
    }

    private void dispatch(ClientEvent event, List<ClientEffect> effects) {
        if (event instanceof ClientEvent.Invoke invoke) {
            invoke(invoke, effects);
        } else if (event instanceof ClientEvent.InvokeAll several) {
            several.invocations().forEach(invoke -> invoke(invoke, effects));
        } else if (event instanceof ClientEvent.Read read) {
            read(read, effects);
        } else if (event instanceof ClientEvent.Cancel cancel) {
            cancel(cancel.ticket(), effects);
        } else if (event instanceof ClientEvent.Close close) {
            close(close.ticket(), effects);
        } else if (event instanceof ClientEvent.Prove prove) {
            prove(prove, effects);
        } else if (event instanceof ClientEvent.ProofReplyReceived received) {
            downloads.onAnswer(received.reply(), received.reply().message().fetch(), effects);
            receive(received.reply().message(), effects);
        } else if (event instanceof ClientEvent.Watch watch) {
            watches.start(watch, effects);
        } else if (event instanceof ClientEvent.CancelWatch cancel) {
            watches.cancel(cancel.ticket(), effects);
        } else if (event instanceof ClientEvent.WatchReplyReceived received) {
            downloads.onAnswer(received.reply(), received.reply().message().watch(), effects);
            watches.receive(received.reply().message(), effects);
        } else if (event instanceof ClientEvent.ReplyReceived received) {
            downloads.onAnswer(received.reply(), received.reply().message().request(), effects);
            receive(received.reply().message(), effects);
        } else if (event instanceof ClientEvent.ReadReplyReceived received) {
            downloads.onAnswer(received.reply(), received.reply().message().read(), effects);
            receive(received.reply().message(), effects);
        } else if (event instanceof ClientEvent.Connected connected) {
            disconnected.remove(connected.replica());
            proofs.onChannelChanged(connected.replica(), effects);
            watches.onConnected(connected.replica(), effects);
            session.onConnected(connected.replica(), effects);
        } else if (event instanceof ClientEvent.Disconnected lost) {
            disconnect(lost.replica(), effects);
        } else if (event instanceof ClientEvent.EpochBegan next) {
            follow(next, effects);
        } else if (event instanceof ClientEvent.TimerFired fired) {
            onTimer(fired.timer(), effects);
        }
    }

    private void onTimer(ClientTimer timer, List<ClientEffect> effects) {
        switch (timer.kind()) {
            case RETRY -> outstanding.onTimer(effects);
            case DEADLINE -> {
                giveUp(timer.number(), InvocationException.Reason.TIMEOUT, effects);
                startWaiting(effects); // The next call may need no turn.
            }
            case READ -> reads.expired(timer.number(), effects).ifPresent(failed -> order(failed, effects));
            case PROOF -> proofs.onTimer(timer.number(), effects);
            case WATCH -> watches.onRetry(timer.number(), effects);
            case WATCH_END -> watches.onWaitOver(timer.number(), effects);
            case WATCH_HEDGE -> watches.onHedge(timer.number(), effects);
            case WHOLE -> session.onWholeTimer(timer.number(), effects);
            case DOWNLOADS -> downloads.onTimer(effects);
            case COMPLAIN -> session.onComplaintTimer(effects);
            case ADMISSION -> {
                admission.onTimer(!waiting.isEmpty());
                startWaiting(effects);
            }
            case EPOCH -> throw new IllegalArgumentException("the driver's own timer");
        }
    }

    // --- invocations

    private void invoke(ClientEvent.Invoke invoke, List<ClientEffect> effects) {
        long invocation = lastInvocation + 1;
        times.onInvoked(invocation);
        if (admit(invocation, invoke, effects)) {
            lastInvocation = invocation;
            effects.add(new ClientEffect.StartTimer(deadline(invocation), Duration.ofNanos(times.timeout())));
        }
    }

    /**
     * Cancels an invocation that is still queued. A numbered request cannot be withdrawn, because the session's later
     * requests wait for it.
     */
    private void cancel(long ticket, List<ClientEffect> effects) {
        waiting.withTicket(ticket).ifPresent(invocation -> {
            waiting.remove(invocation);
            waitingReads.remove(invocation);
            effects.add(new ClientEffect.StopTimer(deadline(invocation)));
            startWaiting(effects); // The rest of the queue may fit now.
        });
    }

    /** Orders the session's last request, unless the replicas do not have the session or cannot answer. Invocations that wait are not sent. */
    private void close(long ticket, List<ClientEffect> effects) {
        if (session.close()
                && config.versions().has(Versions.Feature.CLOSED_SESSIONS)
                && n - disconnected.size() >= config.protocol().quorum(n)) {
            start(++lastInvocation, new ClientEvent.Invoke(ticket, Bytes.EMPTY, Request.Kind.CLOSE));
            effects.add(new ClientEffect.StartTimer(deadline(lastInvocation), CLOSE_TIMEOUT));
        } else {
            effects.add(new ClientEffect.Fail(ticket, InvocationException.Reason.CLOSED));
        }
    }

    /** Orders a request for a checkpoint, after the earlier invocations. {@link PendingProofs} does the rest. */
    private void prove(ClientEvent.Prove prove, List<ClientEffect> effects) {
        if (proofs.mayAdd() && !isFull()) {
            invoke(new ClientEvent.Invoke(prove.ticket(), Bytes.EMPTY, Request.Kind.CHECKPOINT, true), effects);
            proofs.add(lastInvocation, prove);
        } else {
            effects.add(new ClientEffect.Fail(prove.ticket(), InvocationException.Reason.OVERLOADED));
        }
    }

    /** Queues an invocation for ordering. If the queue is full, fails it and returns false. */
    private boolean admit(long invocation, ClientEvent.Invoke invoke, List<ClientEffect> effects) {
        refusedLast = isFull();
        if (refusedLast) {
            effects.add(new ClientEffect.Fail(invoke.ticket(), InvocationException.Reason.OVERLOADED));
            return false;
        }
        waiting.add(invocation, invoke, times.deadlineOf(invocation), false);
        startWaiting(effects);
        return true;
    }

    /** Starts queued invocations in order, so that none overtakes another. Called whenever capacity may have been freed. */
    private void startWaiting(List<ClientEffect> effects) {
        // Avoids TCP's silly window syndrome, in which each result starts one request with a signature of its own.
        long group = Math.min(waiting.size(), Math.min(maxOutstanding, budget.maxCalls()) / GROUPS_IN_A_WINDOW);
        isHeldByResults = group > 0 && budget.room() < group;
        if (!session.isOpen() || session.isClosing() || session.room() < group || isHeldByResults) {
            return;
        }
        while (session.isOpen() && !waiting.isEmpty() && session.room() > 0 && outstanding.hasRoom()) {
            if (!hasRoomForResult()) {
                isHeldByResults = true;
                return;
            }
            long next = waiting.first();
            ClientEvent.Invoke invoke = waiting.peek();
            int size = invoke.operation().length();
            if (waiting.shedsFirst(times.expectedEnd())) {
                shedFirst(effects);
            } else if (isPermitted(next, invoke)) {
                startFirst(next, effects);
            } else {
                long expected =
                        Math.min(CongestionWindow.MIN_BYTES, (size + 1L) * Math.min(waiting.size(), maxOutstanding));
                session.reserve((int) Math.max(size, expected), effects);
                return;
            }
        }
    }

    private boolean isPermitted(long invocation, ClientEvent.Invoke invoke) {
        return waitingReads.contains(invocation)
                || !invoke.kind().isForService()
                || admission.permits(outstanding.bytes() + invoke.operation().length());
    }

    /**
     * Starts the first invocation. It stays queued if it is a read that must be ordered after all, or if the session id
     * needs confirming.
     */
    private void startFirst(long invocation, List<ClientEffect> effects) {
        if (!waitingReads.remove(invocation)) {
            session.confirmIdIfStale(effects);
            if (session.isOpen()) {
                startOrRefuse(invocation, waiting.remove(invocation), effects);
            }
        } else if (fastReads && reads.admitsNext()) {
            readInvocations.add(invocation);
            reads.start(invocation, waiting.remove(invocation), effects);
        }
    }

    /**
     * Lets one fast read at a time bypass the requests that fill the window or the queue, so that reads continue while
     * ordering is stalled.
     */
    private void startLoneRead(List<ClientEffect> effects) {
        if (waitingReads.isEmpty() || reads.size() > 0 || session.isClosing()) {
            return;
        }
        long invocation = waitingReads.pollFirst();
        if (fastReads && reads.admitsNext()) {
            readInvocations.add(invocation);
            reads.start(invocation, waiting.remove(invocation), effects);
        }
    }

    private int callsUnderWay() {
        return session.size() + reads.size() + proofs.size();
    }

    private boolean hasRoomForResult() {
        return budget.room() > 0 && reads.hasRoom();
    }

    private void shedFirst(List<ClientEffect> effects) {
        effects.add(new ClientEffect.StopTimer(deadline(waiting.first())));
        giveUp(waiting.first(), InvocationException.Reason.OVERLOADED, effects);
    }

    /** The session's turn has come. If turns are scarce, it is not spent on calls that would expire before they are executed. */
    private void onAdmitted(List<ClientEffect> effects) {
        while (admission.wasHeldBack() && !waiting.isEmpty() && waiting.isFirstStale(times.expectedEndAfterTurn())) {
            shedFirst(effects);
        }
        startWaiting(effects);
    }

    /**
     * Starts an invocation if the feature level supports it. The check waits until the session is open, because the
     * client's configuration file may be outdated.
     */
    private void startOrRefuse(long invocation, ClientEvent.Invoke invoke, List<ClientEffect> effects) {
        if (invoke.kind() == Request.Kind.RECEIPT && !config.versions().has(Versions.Feature.RECEIPTS)) {
            effects.add(new ClientEffect.StopTimer(deadline(invocation)));
            effects.add(new ClientEffect.Complete(invoke.ticket(), PendingReceipts.LEVEL_TOO_LOW));
        } else {
            start(invocation, invoke);
        }
    }

    private boolean isFull() {
        return waiting.size() >= mayWait();
    }

    /**
     * The queue's capacity. It includes the invocations that would be in flight if the session were open and nothing
     * held them back.
     */
    private long mayWait() {
        return (session.isOpen() ? Math.max(0, session.room()) : maxOutstanding)
                + (long) maxOutstanding * WAITING_FOR_EACH_OUTSTANDING;
    }

    private void read(ClientEvent.Read read, List<ClientEffect> effects) {
        ClientEvent.Invoke invoke =
                new ClientEvent.Invoke(read.ticket(), read.operation(), Request.Kind.OPERATION, true);
        boolean hasToWait = fastReads && (isHeldByResults || !hasRoomForResult());
        if (hasToWait && !isFull()) {
            waitingReads.add(lastInvocation + 1);
        }
        if (hasToWait || !fastReads || !reads.admitsNext()) {
            invoke(invoke, effects);
            return;
        }
        times.onInvoked(++lastInvocation);
        readInvocations.add(lastInvocation);
        reads.start(lastInvocation, invoke, effects);
        effects.add(new ClientEffect.StartTimer(deadline(lastInvocation), Duration.ofNanos(times.timeout())));
    }

    /** A read on which the replicas did not agree is ordered, unless its deadline has passed. */
    private void order(PendingReads.Failed failed, List<ClientEffect> effects) {
        if (readInvocations.remove(failed.invocation())) {
            boolean admitted = admit(failed.invocation(), failed.invoke(), effects);
            if (!admitted) {
                effects.add(new ClientEffect.StopTimer(deadline(failed.invocation())));
            }
        }
    }

    private void receive(ReadReply reply, List<ClientEffect> effects) {
        if (!reads.isOwn(reply.read())) {
            return;
        }
        probes.onReply(reply.replica());
        reads.receive(reply, effects)
                .ifPresentOrElse(
                        completed -> {
                            if (readInvocations.remove(completed.invocation())) {
                                effects.add(new ClientEffect.StopTimer(deadline(completed.invocation())));
                                effects.add(new ClientEffect.Complete(completed.ticket(), completed.result()));
                            }
                        },
                        () -> reads.hopeless(reply.read().number(), effects)
                                .ifPresent(failed -> order(failed, effects)));
    }

    private void receive(ProofReply reply, List<ClientEffect> effects) {
        if (reply.fetch().isQuestion()) {
            session.onOffer(reply, effects);
        } else {
            proofs.receive(reply, effects);
        }
    }

    private Optional<ClientEffect> receive(AnswerPart part, List<ClientEffect> effects) {
        if (part.isOffer() && part.answer().type() == MessageType.WATCH_REPLY) {
            watches.onOffer(part.replica(), part.answer().call());
        }
        return downloads.receive(part, effects).map(frame -> new ClientEffect.Downloaded(part.replica(), frame));
    }

    private Optional<Downloads.Awaited> awaiting(MessageType answer, RequestId call) {
        return switch (answer) {
            case READ_REPLY -> reads.awaiting(call);
            case WATCH_REPLY -> watches.awaiting(call);
            case PROOF_REPLY -> proofs.awaiting(call);
            default -> session.awaiting(call);
        };
    }

    private static ClientTimer deadline(long invocation) {
        return new ClientTimer(ClientTimer.Kind.DEADLINE, invocation);
    }

    // --- requests

    private void start(long invocation, ClientEvent.Invoke invoke) {
        long number = session.start(invocation, invoke);
        numberOf.put(invocation, number);
        repetitions.onStarted(number, invoke);
    }

    /** Handles a broken channel. Fast reads that need this replica fall back to ordering. */
    private void disconnect(ReplicaId replica, List<ClientEffect> effects) {
        disconnected.add(replica);
        downloads.onDisconnected(replica);
        session.onDisconnected(replica, effects);
        reads.hopeless(effects).forEach(failed -> order(failed, effects));
        proofs.onChannelChanged(replica, effects);
    }

    /** Ends an invocation without a result. */
    private void giveUp(long invocation, InvocationException.Reason reason, List<ClientEffect> effects) {
        proofs.giveUp(invocation, effects);
        waitingReads.remove(invocation);
        ClientEvent.Invoke neverSent = waiting.remove(invocation);
        Long number = numberOf.remove(invocation);
        if (readInvocations.remove(invocation)) {
            reads.abandoned(invocation).ifPresent(ticket -> effects.add(new ClientEffect.Fail(ticket, reason)));
        } else if (neverSent != null) {
            effects.add(new ClientEffect.Fail(neverSent.ticket(), reason));
        } else if (number != null) {
            // The caller is told; the request itself is still sent, since the session's later ones wait for it.
            outstanding.get(number).isAbandoned = true;
            long ticket = outstanding.get(number).invoke.ticket();
            effects.add(new ClientEffect.Fail(ticket, reason));
        }
    }

    private void receive(Reply reply, List<ClientEffect> effects) {
        if (reply.request().isQuestion() && reply.request().client().equals(self)) {
            session.onAnswer(reply, effects);
            if (probes.onAnswer(reply)) {
                session.onProbed(reply.replica(), effects);
                watches.onProbed(reply.replica(), effects);
            }
            if (admission.onAnswer(reply, session.view())) {
                onAdmitted(effects);
            }
        } else {
            probes.onReply(reply.replica());
        }
        session.receive(reply, effects);
    }

    private final class Invocations implements ClientSession.Caller {
        @Override
        public void onResult(Outstanding request, Result result, ClientEffect outcome, List<ClientEffect> effects) {
            boolean isAwaited = numberOf.remove(request.invocation) != null;
            if (isAwaited && repetitions.isDue(request, result, config)) {
                // The repeated invocation keeps its place in the queue and its deadline.
                waiting.add(request.invocation, request.invoke, times.deadlineOf(request.invocation), true);
            } else if (isAwaited && !proofs.onResult(request, result, effects)) {
                effects.add(new ClientEffect.StopTimer(deadline(request.invocation)));
                effects.add(outcome);
            }
        }

        @Override
        public void onRoom(List<ClientEffect> effects) {
            startWaiting(effects);
        }
    }
}
