package dev.quorate.core.client;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Credit;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.message.Result;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The ordered requests of a client: numbers and sends them, and counts their replies. A request goes to the presumed primary, and
 * {@linkplain OutstandingRequests to all replicas} if the session makes no progress. A result counts when {@code f+1} replicas sent the
 * same. With fast reads it takes a certificate quorum, so that every later read reaches a replica that has executed it.
 *
 * <p>Before its first request, and after an eviction, the session asks the replicas which id it may use: see {@link RequestId}.
 * While its calls are slow, it {@linkplain Complaints complains}.
 */
final class ClientSession {
    /** Callbacks to the component that starts requests. */
    interface Caller {
        /** Reports a request's result. {@code outcome} is the effect that delivers it to the application. */
        void onResult(Outstanding request, Result result, ClientEffect outcome, List<ClientEffect> effects);

        /** There may be room for more requests. */
        void onRoom(List<ClientEffect> effects);
    }

    /** Placeholder for the invocation and the ticket of a request that the client makes for itself. */
    private static final long NO_INVOCATION = 0;

    /**
     * An id that is still unused after this time is confirmed again, because sessions with higher ids may have come and
     * gone meanwhile.
     */
    private static final long FRESH_ID_NANOS = Duration.ofMillis(50).toNanos();

    /** An invocation that has become a request. */
    private record Started(long invocation, ClientEvent.Invoke invoke, Request request) {}

    private final ClientId self;
    private final CallTimes times;
    private final OutstandingRequests outstanding;
    private final Admission admission;
    private final AnswerBudget budget;
    private final Set<ReplicaId> disconnected;
    private final Caller caller;
    private final WholeResults wholes;
    private final Complaints complaints;
    private AcceptedResults accepted;
    /** The requests that the current event has started. They have the highest numbers, and are sealed together. */
    private final List<Started> started = new ArrayList<>();

    /** {@code w}: how many replicas have to send the same result. */
    private int replyQuorum;

    private int maxOutstanding;
    private boolean releasesResults;
    private Sealer sealer;
    private PendingReceipts receipts;
    /** The id that the client proposes, or the one that it uses. */
    private long session;

    /** Whether the session id query has been sent. */
    private boolean asked;

    /** Whether the replicas have confirmed the id, and the session has not been evicted since. */
    private boolean open;

    private long openedAt;
    private boolean isClosing;
    private long lastNumber;
    private PresumedView view;
    private long askedForViewAt;

    ClientSession(
            ClientId self,
            long session,
            CallTimes times,
            Probes probes,
            OutstandingRequests outstanding,
            Admission admission,
            AnswerBudget budget,
            Downloads downloads,
            Set<ReplicaId> disconnected,
            Caller caller) {
        this.self = self;
        this.session = session;
        this.times = times;
        this.outstanding = outstanding;
        this.admission = admission;
        this.budget = budget;
        this.disconnected = disconnected;
        this.caller = caller;
        this.wholes = new WholeResults(times, probes, downloads, disconnected, this::forget);
        this.complaints = new Complaints(self, times, outstanding, admission);
    }

    void configure(ClusterConfig config, Sealer by, int quorum) {
        sealer = by;
        replyQuorum = quorum;
        maxOutstanding = config.limits().get(Limit.REQUESTS_PER_SESSION);
        releasesResults = config.versions().has(Versions.Feature.DEEP_SESSIONS);
        view = new PresumedView(config);
        askedForViewAt = times.now() - times.configuredRetry();
        receipts = new PendingReceipts(config, by);
        complaints.configure(config, by);
        wholes.configure(config);
        if (accepted == null) {
            accepted = new AcceptedResults(maxOutstanding);
        }
    }

    long id() {
        return session;
    }

    View view() {
        return view.get();
    }

    boolean isOpen() {
        return open;
    }

    /** Whether the session id query, which also grants the first credit, is still to be sent or answered. */
    boolean awaitsId() {
        return !asked || outstanding.get(RequestId.QUESTION) != null;
    }

    boolean isClosing() {
        return isClosing;
    }

    /** Returns whether the replicas have the session, so that a last request can free it. */
    boolean close() {
        isClosing = true;
        return open && lastNumber > 0;
    }

    private RequestId nextRequest() {
        return new RequestId(self, session, lastNumber + 1);
    }

    /** How many requests have no result yet. */
    int size() {
        return outstanding.size() + started.size();
    }

    Optional<Downloads.Awaited> awaiting(RequestId id) {
        return Optional.ofNullable(outstanding.get(id.number()))
                .filter(request -> isOwn(id) && !request.isAbandoned)
                .map(request -> new Downloads.Awaited(request.firstSentAt, times.deadlineOf(request.invocation)));
    }

    void askOnce(List<ClientEffect> effects) {
        if (!asked) {
            ask(effects);
        }
    }

    /** Asks all replicas which id the session may use. */
    private void ask(List<ClientEffect> effects) {
        asked = true;
        open = false;
        Verified<Request> question =
                sealer.seal(new Request(new RequestId(self, session, RequestId.QUESTION), Credit.FIRST.encode()));
        effects.add(new ClientEffect.SendToAll(question));
        outstanding.add(
                new Outstanding(NO_INVOCATION, new ClientEvent.Invoke(NO_INVOCATION, Bytes.EMPTY), question), effects);
    }

    void confirmIdIfStale(List<ClientEffect> effects) {
        if (open && lastNumber == 0 && times.now() - openedAt > FRESH_ID_NANOS) {
            ask(effects);
        }
    }

    /** How many more requests may start: replicas keep the results of a session's last W_c requests. */
    long room() {
        return maxOutstanding - span();
    }

    /** How many requests have started since the oldest that has no result, including that one. */
    private long span() {
        return outstanding.isEmpty() ? started.size() : lastNumber - outstanding.oldest() + 1;
    }

    /** Reserves a turn of the given size for the next request. */
    void reserve(int bytes, List<ClientEffect> effects) {
        admission.reserve(new Reservation(nextRequest(), bytes), effects);
        complaints.watch(effects);
    }

    /** Makes an invocation the next request, and returns its number. */
    long start(long invocation, ClientEvent.Invoke invoke) {
        outstanding.reserve(invoke.operation().length());
        int span = releasesResults ? Math.toIntExact(span() + 1) : 0;
        started.add(
                new Started(invocation, invoke, new Request(nextRequest(), invoke.operation(), invoke.kind(), span)));
        return ++lastNumber;
    }

    /** Seals and sends the started requests. Called at the end of each event. */
    void sendStarted(List<ClientEffect> effects) {
        if (started.isEmpty()) {
            return;
        }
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
        if (!disconnected.contains(view.primary())) {
            effects.add(new ClientEffect.Send(view.primary(), request));
        } else if (!outstanding.defers(sent)) {
            effects.add(new ClientEffect.SendToAll(request)); // Waiting for the timer would only lose time.
        }
        outstanding.add(sent, effects);
        complaints.watch(effects);
    }

    void receive(Reply reply, List<ClientEffect> effects) {
        RequestId id = reply.request();

        if (complaints.isProbe(id)) {
            complaints.onAnswer(reply.replica(), effects);
        }
        if (!isOwn(id)) {
            return;
        }
        boolean advanced = view.onReply(reply);
        countTowardsQuorum(reply, effects);
        if (advanced) {
            outstanding.redirect(view.primary(), effects);
        }
    }

    private void countTowardsQuorum(Reply reply, List<ClientEffect> effects) {
        RequestId id = reply.request();
        Outstanding request = outstanding.get(id.number());
        if (request == null) {
            accepted.nameIfWrong(reply.replica(), id.number(), reply.answer(), effects);
            return;
        }
        if (request.invoke.kind() == Request.Kind.RECEIPT && !receipts.admits(request, reply, effects)) {
            return;
        }
        boolean retracts = request.keep(reply);
        Answer agreed = request.agreed(replyQuorum);
        if (agreed == null) {
            if (request.state == Outstanding.State.EXECUTED) {
                wholes.onMissing(request, reply, retracts, effects);
            }
            return;
        }
        if (request.state != Outstanding.State.EXECUTED && !id.isQuestion()) {
            complaints.onExecuted(request, view.primary());
        }
        outstanding.onExecuted(request, effects);
        if (agreed.whole().isPresent()) {
            wholes.onComplete(request, reply.replica(), effects);
            accepted.add(request, agreed.digest(), effects);
            complete(id.number(), request, agreed, effects);
        } else {
            wholes.onMissing(request, reply, retracts, effects);
        }
        caller.onRoom(effects);
    }

    private boolean isOwn(RequestId id) {
        return id.client().equals(self) && id.session() == session;
    }

    private void complete(long number, Outstanding request, Answer agreed, List<ClientEffect> effects) {
        Result result = agreed.whole().orElseThrow();
        if (request.invoke.kind().isForService() && number != RequestId.QUESTION) {
            budget.onAnswer(result.value().length());
        }
        outstanding.remove(request, effects);
        caller.onResult(request, result, receipts.forCaller(request, agreed), effects);
        if (number == RequestId.QUESTION) {
            session = ByteBuffer.wrap(result.value().unsafeArray()).getLong();
            lastNumber = 0;
            accepted.clear();
            open = true;
            openedAt = times.now();
        } else if (result.outcome() == Result.Outcome.SESSION_EVICTED) {
            open = false;
        }
        reopenIfEvicted(effects);
    }

    /** Ends an executed request without its result. */
    private void forget(Outstanding request, List<ClientEffect> effects) {
        outstanding.remove(request, effects);
        reopenIfEvicted(effects);
        caller.onRoom(effects);
    }

    private void reopenIfEvicted(List<ClientEffect> effects) {
        if (!open && !isClosing && outstanding.isEmpty()) {
            // Never reuse the id: lagging replicas might accept it, and answer with the old session's results.
            session += RequestId.SESSION_STEP;
            ask(effects);
        }
    }

    /** Handles a replica's answer to a query, which may reveal a new view. */
    void onAnswer(Reply answer, List<ClientEffect> effects) {
        if (view.onReply(answer)) {
            outstanding.redirect(view.primary(), effects);
        }
        outstanding.onAnswer(answer, effects);
        boolean waits = (lastNumber > 0 && !outstanding.isEmpty()) || admission.awaitedBytes() > 0;
        if (waits
                && answer.view().compareTo(view.get()) > 0
                && times.now() - askedForViewAt >= times.configuredRetry()) {
            askedForViewAt = times.now(); // One replica may lie, so ask all.
            effects.add(new ClientEffect.SendToAll(
                    sealer.seal(new Request(Question.VIEW.beside(nextRequest()), Bytes.EMPTY))));
        }
    }

    void onOffer(ProofReply offer, List<ClientEffect> effects) {
        receipts.onOffer(offer, outstanding.all()).forEach(signed -> receive(signed, effects));
    }

    void onProbed(ReplicaId replica, List<ClientEffect> effects) {
        wholes.onPassed(replica, outstanding.all(), effects);
    }

    void onConnected(ReplicaId replica, List<ClientEffect> effects) {
        receipts.onConnected(replica, new RequestId(self, session, RequestId.QUESTION), effects);
    }

    /**
     * If the primary has disconnected, resends the requests in flight to all replicas, since it may have been their
     * only recipient.
     */
    void onDisconnected(ReplicaId replica, List<ClientEffect> effects) {
        if (replica.equals(view.primary())) {
            outstanding.loseAll(effects);
        }
        wholes.onPassed(replica, outstanding.all(), effects);
    }

    void onWholeTimer(long number, List<ClientEffect> effects) {
        wholes.onTimer(outstanding.get(number), effects);
    }

    void onComplaintTimer(List<ClientEffect> effects) {
        complaints.onTimer(session, effects);
    }
}
