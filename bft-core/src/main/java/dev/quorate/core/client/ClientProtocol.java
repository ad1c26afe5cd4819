package dev.quorate.core.client;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.message.Result;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.CongestionWindow;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * One session of a client, as a deterministic state machine (Castro and Liskov 1999, section 4.1). Not thread-safe.
 *
 * <p>A request goes to the presumed primary; if the session makes no progress, it {@linkplain OutstandingRequests goes to all
 * replicas}. A result counts when
 * {@code f+1} replicas sent the same: one of them is correct. (With fast reads it takes a certificate quorum, so that
 * every later read reaches a replica that has executed it.)
 *
 * <p>Before its first request it asks the replicas which session id it may use: see {@link RequestId}. If its session
 * is evicted, it asks again, and goes on with a new one, in which it {@linkplain Repetitions repeats what is safe to repeat}.
 *
 * <p>While its calls are slow, it {@linkplain Complaints complains}. It never waits for one replica much longer than for the others:
 * see {@link CallTimes#hedge}.
 *
 * <p>Invocations for which the {@link CongestionWindow} has no room, or which need {@link Admission}, {@linkplain WaitingInvocations wait in a queue}.
 */
public final class ClientProtocol {
    /** How many invocations may wait in the client for each one that may be under way. */
    private static final int WAITING_FOR_EACH_OUTSTANDING = 64;
    /** Invocations leave a long queue in groups of at least this fraction of those that may be under way. */
    private static final int GROUPS_IN_A_WINDOW = 4;
    /** Placeholder for the invocation and the ticket of a request that the client makes for itself. */
    private static final long NO_INVOCATION = 0;

    /** An id that has not been used for so long is confirmed first: sessions with higher ids may have come and gone meanwhile. */
    private static final long FRESH_ID_NANOS = Duration.ofMillis(50).toNanos();

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** An invocation that has become a request. */
    private record Started(long invocation, ClientEvent.Invoke invoke, Request request) {}

    private final ClientId self;
    private final ClientParts parts;

    // What follows from the configuration in force.
    private ClusterConfig config;
    private int n;
    private int weakQuorum;
    /** {@code w}: how many replicas have to send the same result. */
    private int replyQuorum;

    private Sealer sealer;
    private int maxOutstanding;
    private Duration timeout;
    private boolean fastReads;
    private PendingReads reads;
    private PendingReceipts receipts;

    /** What this event has started: its requests have the last numbers, and are sealed together. */
    private final List<Started> started = new ArrayList<>();

    private final CallTimes times = new CallTimes();
    private final Admission admission = new Admission(times);
    private final OutstandingRequests outstanding = new OutstandingRequests(times, admission);
    private final WaitingInvocations waiting = new WaitingInvocations();
    private final Repetitions repetitions = new Repetitions();
    /** Invocations that are being read, and whose deadlines have not passed. */
    private final Set<Long> readInvocations = new TreeSet<>();
    /** The request number of each started invocation whose deadline has not passed. */
    private final NavigableMap<Long, Long> numberOf = new TreeMap<>();

    private final AcceptedResults accepted;
    /** The highest view that each replica has named, if that was above {@link #view} then. */
    private final Map<ReplicaId, View> views = new TreeMap<>();
    /** The replicas to which the channel broke. */
    private final Set<ReplicaId> disconnected = new TreeSet<>();

    private final PendingProofs proofs = new PendingProofs(times, disconnected);
    private final WholeResults wholes = new WholeResults(times, disconnected);
    private final Complaints complaints;
    private final PendingWatches watches;

    /** The id that the client proposes, or the one that it uses. */
    private long session;
    /** Whether replicas were asked which id it may use. */
    private boolean asked;
    /** Whether they have answered, and the session was not evicted since. */
    private boolean open;

    private long openedAt;
    private boolean isClosing;
    /** Whether the queue had no room for the latest invocation. */
    private boolean refusedLast;

    private long lastInvocation;
    private long lastNumber;
    private View view;
    /** The view when a probe was last answered. */
    private View viewAtProbe;

    /** A new session. No other one of this client may have the same id; a clock reading will do, even a wrong one. */
    public ClientProtocol(ClusterConfig config, ClientId self, long session, Sealer sealer) {
        this(config, self, session, sealer, new ClientParts());
    }

    /** Creates a client with some parts replaced, for simulations. */
    public ClientProtocol(ClusterConfig config, ClientId self, long session, Sealer sealer, ClientParts parts) {
        this.self = self;
        this.session = session;
        this.parts = parts;
        this.watches = new PendingWatches(self, session, times, disconnected);
        this.complaints = new Complaints(self, times, outstanding);
        configure(config, sealer);
        this.accepted = new AcceptedResults(maxOutstanding);
    }

    private void configure(ClusterConfig config, Sealer by) {
        QuorumSystem quorums = QuorumSystem.of(config.protocol(), config.n());
        this.config = config;
        n = config.n();
        view = config.epoch().firstView(n);
        viewAtProbe = view;
        weakQuorum = quorums.weak();
        fastReads = config.fastReads();
        replyQuorum = parts.requestQuorum(quorums, fastReads);
        times.configure(config);
        complaints.configure(config, by);
        wholes.configure(n);
        reads = new PendingReads(config, self, session, by, parts, times, disconnected);
        proofs.configure(config, by);
        receipts = new PendingReceipts(config, by);
        watches.configure(config, by, parts.watchQuorum(quorums), replyQuorum);
        sealer = by;
        maxOutstanding = config.limits().get(Limit.REQUESTS_PER_SESSION);
        admission.configure(config, by);
        outstanding.configure(config, by);
        waiting.configure(config.limits());
        timeout = config.limits().period(Limit.CLIENT_TIMEOUT);
    }

    /** Continues the session in the next epoch: resends outstanding requests, and counts their replies from zero. */
    private void follow(ClientEvent.EpochBegan next, List<ClientEffect> effects) {
        List<PendingReads.Failed> unanswered = reads.endAll(effects);
        configure(next.config(), next.sealer());
        views.clear();
        disconnected.clear();
        outstanding.startOver(effects);
        startWaiting(effects); // The new configuration may allow more outstanding requests.
        unanswered.forEach(read -> order(read, effects));
        proofs.startOver(effects);
        watches.startOver(effects);
    }

    /** The configuration that the client is in, with its own timeouts. */
    public ClusterConfig config() {
        return config;
    }

    /** The view in which the client believes the replicas to be. */
    public View view() {
        return view;
    }

    /**
     * Whether the latest invocation was refused for overload, and the next one would be, too. Until the next event, a host may then
     * refuse invocations by itself. So a host never refuses a part of a burst that the queue takes whole.
     */
    public boolean isRefusing() {
        return refusedLast && isFull();
    }

    /**
     * Handles one event, and returns what has to happen in consequence, in this order.
     *
     * @param nanos a reading of the monotonic clock on which the timers run
     */
    public List<ClientEffect> handle(ClientEvent event, long nanos) {
        times.setClock(nanos);
        List<ClientEffect> effects = new ArrayList<>();
        if (event instanceof ClientEvent.Connected connected) {
            outstanding.onConnected(connected.replica(), effects);
            admission.onConnected(connected.replica(), effects);
        }
        if (!asked) {
            ask(effects);
        }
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
            receive(received.reply().message(), effects);
        } else if (event instanceof ClientEvent.Watch watch) {
            watches.start(watch, effects);
        } else if (event instanceof ClientEvent.CancelWatch cancel) {
            watches.cancel(cancel.ticket(), effects);
        } else if (event instanceof ClientEvent.WatchReplyReceived received) {
            watches.receive(received.reply().message(), effects);
        } else if (event instanceof ClientEvent.ReplyReceived received) {
            receive(received.reply().message(), effects);
        } else if (event instanceof ClientEvent.ReadReplyReceived received) {
            receive(received.reply().message(), effects);
        } else if (event instanceof ClientEvent.Connected connected) {
            disconnected.remove(connected.replica());
            proofs.onChannelChanged(connected.replica(), effects);
            watches.onConnected(connected.replica(), effects);
            receipts.onConnected(connected.replica(), new RequestId(self, session, RequestId.QUESTION), effects);
        } else if (event instanceof ClientEvent.Disconnected lost) {
            disconnect(lost.replica(), effects);
        } else if (event instanceof ClientEvent.EpochBegan next) {
            follow(next, effects);
        } else if (event instanceof ClientEvent.TimerFired fired) {
            onTimer(fired.timer(), effects);
        }
        if (!started.isEmpty()) {
            sendStarted(effects);
        }
        outstanding.reserveForCopies(effects);
        return effects;
    }

    private void onTimer(ClientTimer timer, List<ClientEffect> effects) {
        switch (timer.kind()) {
            case RETRY -> outstanding.onTimer(effects);
            case DEADLINE -> giveUp(timer.number(), InvocationException.Reason.TIMEOUT, effects);
            case READ -> reads.expired(timer.number(), effects).ifPresent(failed -> order(failed, effects));
            case PROOF -> proofs.onTimer(timer.number(), effects);
            case WATCH -> watches.onRetry(timer.number(), effects);
            case WATCH_END -> watches.onWaitOver(timer.number(), effects);
            case WATCH_HEDGE -> watches.onHedge(timer.number(), effects);
            case WHOLE -> wholes.onTimer(outstanding.get(timer.number()), effects);
            case COMPLAIN -> complaints.onTimer(session, effects);
            case ADMISSION -> {
                admission.onTimer();
                startWaiting(effects);
            }
            case EPOCH -> throw new IllegalArgumentException("the driver's own timer");
        }
    }

    // --- invocations

    private void invoke(ClientEvent.Invoke invoke, List<ClientEffect> effects) {
        long invocation = lastInvocation + 1;
        if (admit(invocation, invoke, effects)) {
            lastInvocation = invocation;
            effects.add(new ClientEffect.StartTimer(deadline(invocation), timeout));
        }
    }

    /** A request that has a number cannot be withdrawn: the session's later ones wait for it. */
    private void cancel(long ticket, List<ClientEffect> effects) {
        waiting.withTicket(ticket).ifPresent(invocation -> {
            waiting.remove(invocation);
            effects.add(new ClientEffect.StopTimer(deadline(invocation)));
            startWaiting(effects); // The rest of the queue may fit now.
        });
    }

    /** Orders the session's last request, unless the replicas do not have the session or cannot answer. Invocations that wait are not sent. */
    private void close(long ticket, List<ClientEffect> effects) {
        isClosing = true;
        if (open
                && lastNumber > 0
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

    /** Has an invocation ordered, now or when its turn comes; false if that would be too many. */
    private boolean admit(long invocation, ClientEvent.Invoke invoke, List<ClientEffect> effects) {
        refusedLast = isFull();
        if (refusedLast) {
            effects.add(new ClientEffect.Fail(invoke.ticket(), InvocationException.Reason.OVERLOADED));
            return false;
        }
        waiting.add(invocation, invoke, times.now(), false);
        confirmIdIfStale(effects);
        startWaiting(effects);
        return true;
    }

    private void confirmIdIfStale(List<ClientEffect> effects) {
        if (open && lastNumber == 0 && times.now() - openedAt > FRESH_ID_NANOS) {
            ask(effects);
        }
    }

    /** Every invocation goes through the queue, so none overtakes another. Called whenever room may have become free. */
    private void startWaiting(List<ClientEffect> effects) {
        // Avoids TCP's silly window syndrome: if each result started one request, each would need a signature of its
        // own.
        if (!open || isClosing || room() < Math.min(waiting.size(), maxOutstanding / GROUPS_IN_A_WINDOW)) {
            return;
        }
        while (!waiting.isEmpty() && room() > 0 && outstanding.hasRoom()) {
            long next = waiting.first();
            ClientEvent.Invoke invoke = waiting.peek();
            int size = invoke.operation().length();
            if (waiting.shedsFirst(times.now())) {
                shedFirst(effects);
            } else if (!invoke.kind().isForService() || admission.permits(outstanding.bytes() + size)) {
                startOrRefuse(next, waiting.startFirst(times.now()), effects);
            } else {
                long expected =
                        Math.min(CongestionWindow.MIN_BYTES, (size + 1L) * Math.min(waiting.size(), maxOutstanding));
                admission.reserve(
                        new Reservation(new RequestId(self, session, lastNumber + 1), (int) Math.max(size, expected)),
                        effects);
                return;
            }
        }
    }

    private void shedFirst(List<ClientEffect> effects) {
        effects.add(new ClientEffect.StopTimer(deadline(waiting.first())));
        giveUp(waiting.first(), InvocationException.Reason.OVERLOADED, effects);
    }

    /** The session's turn has come. If turns are scarce, it is not spent on calls that would expire before they are executed. */
    private void onAdmitted(List<ClientEffect> effects) {
        while (admission.wasHeldBack() && !waiting.isEmpty() && waiting.isFirstStale(times.now())) {
            shedFirst(effects);
        }
        confirmIdIfStale(effects);
        startWaiting(effects);
    }

    /** Not before the session is open, because the client's file may be older than the cluster. */
    private void startOrRefuse(long invocation, ClientEvent.Invoke invoke, List<ClientEffect> effects) {
        if (invoke.kind() == Request.Kind.RECEIPT && !config.versions().has(Versions.Feature.RECEIPTS)) {
            effects.add(new ClientEffect.StopTimer(deadline(invocation)));
            effects.add(new ClientEffect.Complete(invoke.ticket(), PendingReceipts.LEVEL_TOO_LOW));
        } else {
            start(invocation, invoke);
        }
    }

    private boolean isFull() {
        return waiting.size() >= mayWait() || waiting.shedsNew(times.now());
    }

    /** The queue also holds the invocations that would be under way if the session were open and nothing held them back. */
    private long mayWait() {
        return (open ? Math.max(0, room()) : maxOutstanding) + (long) maxOutstanding * WAITING_FOR_EACH_OUTSTANDING;
    }

    private void read(ClientEvent.Read read, List<ClientEffect> effects) {
        ClientEvent.Invoke invoke =
                new ClientEvent.Invoke(read.ticket(), read.operation(), Request.Kind.OPERATION, true);
        if (!fastReads || !reads.admitsNext()) {
            invoke(invoke, effects);
            return;
        }
        lastInvocation++;
        readInvocations.add(lastInvocation);
        reads.start(lastInvocation, invoke, effects);
        effects.add(new ClientEffect.StartTimer(deadline(lastInvocation), timeout));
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
            receipts.onOffer(reply, outstanding.all()).forEach(signed -> receive(signed, effects));
        } else {
            proofs.receive(reply, effects);
        }
    }

    private boolean isOwn(RequestId id) {
        return id.client().equals(self) && id.session() == session;
    }

    private static ClientTimer deadline(long invocation) {
        return new ClientTimer(ClientTimer.Kind.DEADLINE, invocation);
    }

    // --- requests

    /** How many more requests may start: replicas keep the results of a session's last W_c requests. */
    private long room() {
        long underWay = outstanding.isEmpty() ? started.size() : lastNumber - outstanding.oldest() + 1;
        return maxOutstanding - underWay;
    }

    /** Asks all replicas which id the session may use. */
    private void ask(List<ClientEffect> effects) {
        asked = true;
        open = false;
        Verified<Request> question =
                sealer.seal(new Request(new RequestId(self, session, RequestId.QUESTION), Bytes.EMPTY));
        effects.add(new ClientEffect.SendToAll(question));
        outstanding.add(
                new Outstanding(NO_INVOCATION, new ClientEvent.Invoke(NO_INVOCATION, Bytes.EMPTY), question), effects);
    }

    private void start(long invocation, ClientEvent.Invoke invoke) {
        lastNumber++;
        numberOf.put(invocation, lastNumber);
        repetitions.onStarted(lastNumber, invoke);
        outstanding.reserve(invoke.operation().length());
        RequestId id = new RequestId(self, session, lastNumber);
        started.add(new Started(invocation, invoke, new Request(id, invoke.operation(), invoke.kind())));
    }

    private void sendStarted(List<ClientEffect> effects) {
        List<Verified<Request>> sealed =
                sealer.sealAll(started.stream().map(Started::request).toList());
        for (int i = 0; i < sealed.size(); i++) {
            send(started.get(i), sealed.get(i), effects);
        }
        started.clear();
    }

    private void send(Started invocation, Verified<Request> request, List<ClientEffect> effects) {
        if (request.message().kind() == Request.Kind.RECEIPT) {
            receipts.beforeSending(request.message().id(), effects);
        }
        Outstanding sent = new Outstanding(invocation.invocation(), invocation.invoke(), request);
        if (!disconnected.contains(view.primary(n))) {
            effects.add(new ClientEffect.Send(view.primary(n), request));
        } else if (!outstanding.defers(sent)) {
            effects.add(new ClientEffect.SendToAll(request)); // Waiting for the timer would only lose time.
        }
        outstanding.add(sent, effects);
        complaints.watch(effects);
    }

    /** What only the primary may have heard of is sent to all, and a read that needs this replica is ordered. */
    private void disconnect(ReplicaId replica, List<ClientEffect> effects) {
        disconnected.add(replica);
        if (replica.equals(view.primary(n))) {
            outstanding.loseAll(effects);
        }
        reads.hopeless(effects).forEach(failed -> order(failed, effects));
        proofs.onChannelChanged(replica, effects);
    }

    /** Ends an invocation without a result. */
    private void giveUp(long invocation, InvocationException.Reason reason, List<ClientEffect> effects) {
        proofs.giveUp(invocation, effects);
        ClientEvent.Invoke neverSent = waiting.remove(invocation);
        Long number = numberOf.remove(invocation);
        if (readInvocations.remove(invocation)) {
            reads.abandoned(invocation).ifPresent(ticket -> effects.add(new ClientEffect.Fail(ticket, reason)));
        } else if (neverSent != null) {
            effects.add(new ClientEffect.Fail(neverSent.ticket(), reason));
        } else if (number != null) {
            // The caller is told; the request itself is still sent, since the session's later ones wait for it.
            long ticket = outstanding.get(number).invoke.ticket();
            effects.add(new ClientEffect.Fail(ticket, reason));
        }
    }

    private void receive(Reply reply, List<ClientEffect> effects) {
        RequestId id = reply.request();
        if (id.isQuestion() && id.client().equals(self)) {
            believeView(reply);
            outstanding.onAnswer(reply, effects);
            if (admission.onAnswer(reply, view, effects)) {
                onAdmitted(effects);
            }
        }
        if (complaints.isProbe(id)) {
            // Calls are late, and the last primary may have kept any of them to itself.
            if (!view.equals(viewAtProbe)) {
                viewAtProbe = view;
                outstanding.redirect(view.primary(n), effects);
            }
            complaints.onAnswer(reply.replica(), effects);
        }
        if (!isOwn(id)) {
            return;
        }
        believeView(reply);
        wholes.onReply(reply.replica());
        Outstanding request = outstanding.get(id.number());
        if (request == null) {
            nameIfWrong(reply.replica(), id.number(), reply.answer(), effects);
            return;
        }
        if (request.invoke.kind() == Request.Kind.RECEIPT && !receipts.admits(request, reply, effects)) {
            return;
        }
        boolean retracts = request.keep(reply);
        Answer agreed = request.agreed(replyQuorum);
        if (retracts && (agreed == null || agreed.whole().isEmpty())) {
            wholes.onRetracted(request, reply.replica(), effects);
        }
        if (agreed == null) {
            return;
        }
        if (request.state != Outstanding.State.EXECUTED && !id.isQuestion()) {
            complaints.onExecuted(request, view.primary(n));
        }
        outstanding.onExecuted(request, effects);
        if (agreed.whole().isPresent()) {
            wholes.onComplete(request, reply.replica(), effects);
            judge(id.number(), agreed.digest(), request, effects);
            complete(id.number(), request, agreed, effects);
        } else {
            wholes.onMissing(request, effects);
        }
        startWaiting(effects);
    }

    /**
     * Of {@code f+1} replicas one is correct, so the lowest of the {@code f+1} highest views has been reached. Late
     * replies count as well: otherwise one faulty replica that is quick could keep the client at a dead primary.
     */
    private void believeView(Reply reply) {
        if (reply.view().compareTo(view) <= 0) {
            return;
        }
        views.merge(reply.replica(), reply.view(), (a, b) -> a.compareTo(b) > 0 ? a : b);
        List<View> highestFirst =
                views.values().stream().sorted(Comparator.reverseOrder()).toList();
        if (highestFirst.size() >= weakQuorum
                && highestFirst.get(weakQuorum - 1).compareTo(view) > 0) {
            view = highestFirst.get(weakQuorum - 1);
        }
    }

    /** Remembers a result, and reports the replicas that answered differently. */
    private void judge(long number, Digest result, Outstanding request, List<ClientEffect> effects) {
        if (number != RequestId.QUESTION) {
            accepted.add(number, result);
            request.replies.forEach((replica, answer) -> nameIfWrong(replica, number, answer, effects));
        }
    }

    private void nameIfWrong(ReplicaId replica, long number, Answer answer, List<ClientEffect> effects) {
        if (accepted.contradict(number, answer)) {
            effects.add(new ClientEffect.Contradicted(replica));
        }
    }

    private void complete(long number, Outstanding request, Answer agreed, List<ClientEffect> effects) {
        Result result = agreed.whole().orElseThrow();
        outstanding.remove(request, effects);
        boolean isAwaited = numberOf.remove(request.invocation) != null;
        if (isAwaited && repetitions.isDue(request, result, config)) {
            waiting.add(request.invocation, request.invoke, times.now(), true); // It keeps its turn and its deadline.
        } else if (isAwaited && !proofs.onResult(request, result, effects)) {
            effects.add(new ClientEffect.StopTimer(deadline(request.invocation)));
            effects.add(receipts.forCaller(request, agreed));
        }
        if (number == RequestId.QUESTION) {
            session = ByteBuffer.wrap(result.value().unsafeArray()).getLong();
            lastNumber = 0;
            accepted.clear();
            open = true;
            openedAt = times.now();
        } else if (result.outcome() == Result.Outcome.SESSION_EVICTED) {
            open = false;
        }
        if (!open && !isClosing && outstanding.isEmpty()) {
            // Never reuse the id: lagging replicas might accept it, and answer with the old session's results.
            session += RequestId.SESSION_STEP;
            ask(effects);
        }
    }
}
