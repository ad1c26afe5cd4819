package dev.quorate.core.client.protocol;

import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.call.AnswerBudget;
import dev.quorate.core.client.call.Call;
import dev.quorate.core.client.call.CallQueue;
import dev.quorate.core.client.call.Calls;
import dev.quorate.core.client.link.CallTimes;
import dev.quorate.core.client.link.Links;
import dev.quorate.core.client.order.ClientSession;
import dev.quorate.core.client.order.Outstanding;
import dev.quorate.core.client.read.LocalReads;
import dev.quorate.core.client.read.PendingReads;
import dev.quorate.core.message.Request;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Takes each {@link Call} from state to state, and decides when a queued one may start: see {@link #verdict}. Queued calls start in
 * order, so that none overtakes another.
 *
 * <p>Fast reads bypass the queue, so two rules keep them in order with the session's writes (docs/internals/sessions.md): a read is
 * ordered while an earlier write is unfinished, and a write waits until the earlier reads have ended or become requests.
 */
final class CallScheduler implements ClientSession.Caller {
    /** How many calls may wait in the client for each one that may be in flight. */
    private static final int WAITING_FOR_EACH_OUTSTANDING = 64;
    /** A long queue releases calls in groups of at least the limit on calls in flight divided by this. */
    private static final int GROUPS_IN_A_WINDOW = 4;

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    /** What becomes of the first call in the queue. */
    private enum Verdict {
        START,
        /** It has timed out. After a pause of the process, a reply may be handled before the timer. */
        OVERDUE,
        /** It would time out. */
        SHED,
        /** The queue is empty, or the session is not open or has no room. */
        WAIT,
        /** The answers in flight fill the {@link AnswerBudget}. */
        WAIT_FOR_ANSWERS,
        /** The session has to learn the agreed time, or to finish the requests with an earlier deadline. */
        WAIT_FOR_DEADLINE,
        /** It is a write, which a fast read in flight must not see. */
        WAIT_FOR_READS,
        /** It is bulk, and the session has to reserve a turn. */
        WAIT_FOR_TURN
    }

    final ClientSession session;
    final PendingReads reads;
    final LocalReads local;

    private final Links links;
    private final CallTimes times;
    private final Calls calls;
    private final CallQueue queue = new CallQueue();
    private final AnswerBudget budget = new AnswerBudget(this::callsUnderWay);

    private Verdict latest = Verdict.WAIT;
    /** Whether the queue had no room for the latest call. */
    private boolean refusedLast;

    CallScheduler(Links links) {
        this.links = links;
        times = links.times;
        calls = new Calls(times);
        session = new ClientSession(links, budget, this);
        reads = new PendingReads(links, calls, budget);
        local = new LocalReads(links, calls, session::lastExecuted);
    }

    void configure() {
        budget.configure(links.config());
        session.configure();
        reads.configure(session.id());
        local.configure();
    }

    // --- new calls

    void invoke(ClientEvent.Invoke invoke, List<ClientEffect> effects) {
        submit(calls.open(invoke, times.timeout()), false, effects);
    }

    void read(ClientEvent.Read read, List<ClientEffect> effects) {
        Call call = calls.open(read);
        boolean followsWrite = !read.isIndependent() && (queue.hasWrite() || session.hasOpenWrite());
        if (links.parts.ordersRead(followsWrite) || !links.config().fastReads()) {
            submit(call, false, effects);
            return;
        } else if (!read.isIndependent()) {
            calls.holdWritesBehind(call);
        }
        call.onEarlierWritesEnded();
        if (latest == Verdict.WAIT_FOR_ANSWERS || !hasRoomForAnswer()) {
            submit(call, true, effects);
        } else if (reads.start(call, effects)) {
            calls.startTimer(call, effects);
        } else {
            submit(call, false, effects);
        }
    }

    /** Orders the session's last request, unless the replicas do not have the session or cannot answer. Queued calls are not sent. */
    void close(long ticket, List<ClientEffect> effects) {
        ClientEvent.Invoke invoke = new ClientEvent.Invoke(ticket, Bytes.EMPTY, Request.Kind.CLOSE);
        Call call = calls.open(invoke, CLOSE_TIMEOUT.toNanos());
        if (session.close()) {
            session.start(call);
            calls.startTimer(call, effects);
        } else {
            calls.fail(call, Reason.CLOSED, effects);
        }
    }

    private void submit(Call call, boolean mayReadFast, List<ClientEffect> effects) {
        enqueue(call, mayReadFast, effects);
        calls.startTimer(call, effects);
    }

    private void enqueue(Call call, boolean mayReadFast, List<ClientEffect> effects) {
        refusedLast = isFull();
        if (refusedLast) {
            calls.fail(call, Reason.OVERLOADED, effects);
        } else {
            queue.add(call, mayReadFast);
            startWaiting(effects);
        }
    }

    /** The queue's capacity includes the calls that would be in flight if the session were open and nothing held them back. */
    private boolean isFull() {
        long inFlight = session.isOpen() ? Math.max(0, session.room()) : session.capacity();
        return queue.size() >= inFlight + (long) session.capacity() * WAITING_FOR_EACH_OUTSTANDING;
    }

    /** See {@link ClientProtocol#isRefusing}. */
    boolean isRefusing() {
        return refusedLast && isFull();
    }

    // --- the queue

    /** Starts as many queued calls as it may. Called whenever capacity may have been freed. */
    @Override
    public void startWaiting(List<ClientEffect> effects) {
        // Avoids TCP's silly window syndrome, in which each result starts one request with a signature of its own.
        long group = Math.min(queue.size(), Math.min(session.maxCalls(), budget.maxCalls()) / GROUPS_IN_A_WINDOW);
        latest = verdict(group);
        while (carryOut(latest, effects)) {
            latest = verdict(0);
        }
    }

    /** Returns whether the next call gets a verdict, too. */
    private boolean carryOut(Verdict verdict, List<ClientEffect> effects) {
        switch (verdict) {
            case START -> start(queue.first(), effects);
            case OVERDUE -> calls.end(queue.first(), Optional.of(whyLate(queue.first())), effects);
            case SHED -> calls.fail(queue.first(), Reason.OVERLOADED, effects);
            case WAIT_FOR_DEADLINE -> session.askForTime(effects);
            case WAIT_FOR_TURN -> session.reserve(queue.first(), queue.size(), effects);
            case WAIT, WAIT_FOR_ANSWERS, WAIT_FOR_READS -> {}
        }
        return verdict == Verdict.START || verdict == Verdict.OVERDUE || verdict == Verdict.SHED;
    }

    /** @param group how many calls must be able to start together, if more than one */
    private Verdict verdict(long group) {
        if (group > 0 && budget.room(session.span()) < group) {
            return Verdict.WAIT_FOR_ANSWERS;
        } else if (queue.isEmpty() || !session.hasRoom(Math.max(1, group))) {
            return Verdict.WAIT;
        } else if (!hasRoomForAnswer()) {
            return Verdict.WAIT_FOR_ANSWERS;
        } else if (queue.first().timesOutAt() - times.now() <= 0) {
            return Verdict.OVERDUE;
        } else if (queue.shedsFirst(times.earliestEnd(), times.expectedEnd())) {
            return Verdict.SHED;
        } else if (queue.mayReadFast(queue.first())) {
            return Verdict.START;
        } else if (queue.first().needsDeadline() && !session.hasDeadline()) {
            return Verdict.WAIT_FOR_DEADLINE;
        } else if (!queue.first().isRead && links.parts.delaysWrite(calls.holdsWrites())) {
            return Verdict.WAIT_FOR_READS;
        }
        return session.permits(queue.first()) ? Verdict.START : Verdict.WAIT_FOR_TURN;
    }

    private int callsUnderWay() {
        return session.size() + reads.size();
    }

    private boolean hasRoomForAnswer() {
        return budget.room(session.span()) > 0 && reads.hasRoom();
    }

    /** Starts the first call. It stays queued if it is a read that must be ordered after all, or if the session id needs confirming. */
    private void start(Call call, List<ClientEffect> effects) {
        if (queue.mayReadFast(call)) {
            startFirstRead(effects);
        } else if (session.confirmId(effects)) {
            queue.remove(call);
            calls.releaseWritesBehind(call);
            // Only now is the level certain, because the client's configuration file may be outdated.
            session.refusal(call)
                    .ifPresentOrElse(refusal -> calls.complete(call, refusal, effects), () -> session.start(call));
        }
    }

    private void startFirstRead(List<ClientEffect> effects) {
        queue.pollRead().filter(read -> reads.start(read, effects)).ifPresent(queue::remove);
    }

    /** Called after each event, since many kinds of events can make room for answers, or end a read. */
    void afterEvent(List<ClientEffect> effects) {
        if (latest == Verdict.WAIT_FOR_ANSWERS || latest == Verdict.WAIT_FOR_READS) {
            startWaiting(effects);
        }
        // One fast read at a time bypasses a full window or queue, so that reads continue while ordering is stalled.
        if (reads.size() == 0 && !session.isClosing()) {
            startFirstRead(effects);
        }
        session.sendStarted(effects);
        local.sendWaiting(effects);
    }

    /** If turns are scarce, this one is not spent on calls that would time out before they are executed. */
    @Override
    public void onTurn(boolean wasHeldBack, List<ClientEffect> effects) {
        while (wasHeldBack && !queue.isEmpty() && queue.isFirstStale(times.expectedEndAfterTurn())) {
            calls.fail(queue.first(), Reason.OVERLOADED, effects);
        }
        startWaiting(effects);
    }

    void onAdmissionTimer(List<ClientEffect> effects) {
        session.onAdmissionTimer(!queue.isEmpty());
        startWaiting(effects);
    }

    // --- calls that have started

    /** Orders a read on which the replicas did not agree. */
    void order(Call read, List<ClientEffect> effects) {
        if (!read.hasEnded()) {
            enqueue(read, false, effects);
        }
    }

    @Override
    public void repeat(Call call) {
        queue.add(call, false);
    }

    @Override
    public void onResult(Outstanding request, ClientEffect outcome, List<ClientEffect> effects) {
        calls.end(request.call, Optional.of(outcome), effects);
    }

    void onTimeout(long number, List<ClientEffect> effects) {
        calls.onTimeout(number, this::whyLate, effects);
        startWaiting(effects); // The next call may need no turn.
    }

    private ClientEffect.Fail whyLate(Call call) {
        return queue.holdsUnsent(call) && session.isOverloaded()
                ? new ClientEffect.Fail(call.ticket(), Reason.OVERLOADED)
                : new ClientEffect.Fail(call.ticket(), Reason.TIMEOUT, session.disagreement(call));
    }

    /** A request that has a number stays, because later ones wait for it. But it is not repeated, and its result is not fetched. */
    void cancel(long ticket, List<ClientEffect> effects) {
        calls.withTicket(ticket).ifPresent(call -> {
            calls.end(call, Optional.empty(), effects);
            startWaiting(effects); // The rest of the queue may fit now.
        });
    }
}
