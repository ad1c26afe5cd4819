package dev.quorate.core.smr.replica;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Work;
import dev.quorate.core.wire.Verified;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Passes a replaced primary's requests on to its successor. This replica's votes wait behind them, so large ones go a few at a time, and
 * the rest of a long pool is left to {@link Forwarding} and to its clients.
 */
final class PoolHandover {
    private final ReplicaParts parts;
    /** Sends a request, and returns the mark behind it. */
    private final ToLongFunction<Verified<Request>> send;

    private final Deque<RequestId> unsent = new ArrayDeque<>();
    private long mark;
    /** The last request here that its client has offered to all replicas. The next primary gets it from that client. */
    private Optional<RequestId> repeated = Optional.empty();

    PoolHandover(ReplicaParts parts, ToLongFunction<Verified<Request>> send) {
        this.parts = parts;
        this.send = send;
    }

    void onRepeated(RequestId request) {
        repeated = Optional.of(request);
    }

    /** Chooses the requests. Those that {@code isAffordable} takes out of its budget go out, or are queued. */
    void begin(Predicate<Verified<Request>> isAffordable) {
        long shortQueue = parts.admissions.shortQueueBytes();
        long room = Math.max(shortQueue, 2L * parts.limits.get(Limit.MAX_OPERATION_BYTES));
        Map<ClientId, Long> queuedBytes = new TreeMap<>();
        Set<RequestId> left = new LinkedHashSet<>();
        // Two at once would each get half the link, and leave the new primary idle for twice as long.
        boolean hasVeryLarge =
                repeated.flatMap(parts.pool::find).filter(this::takesLong).isPresent();
        for (Verified<Request> verified : smallOrOldFirst()) {
            Request request = verified.message();
            if (room > 0
                    && queuedBytes.getOrDefault(request.client(), 0L) < shortQueue / 2
                    && !(hasVeryLarge && takesLong(verified))
                    && isAffordable.test(verified)) {
                hasVeryLarge |= takesLong(verified);
                room -= request.weight();
                if (verified.frame().length() > Forwarding.SMALL_BYTES) {
                    queuedBytes.merge(request.client(), request.weight(), Long::sum);
                    unsent.add(request.id());
                } else {
                    parts.effects.add(new Effect.Send(parts.primary(), verified));
                }
            } else if (!takesLong(verified)) {
                left.add(new RequestId(request.client(), request.id().session(), RequestId.QUESTION));
            }
        }
        // An answer that the session has not asked for shows it the new view.
        left.forEach(question -> parts.replies.toQuestion(question, parts.sessions.usableSession(question), parts.view()));
        sendMore();
    }

    /** A faulty client's backlog is always the oldest, so age counts only among requests of similar size. */
    private List<Verified<Request>> smallOrOldFirst() {
        return parts.pool.all().stream()
                .sorted(Comparator.<Verified<Request>>comparingLong(
                                request -> Long.highestOneBit(request.message().weight()))
                        .thenComparingLong(request -> -age(request)))
                .toList();
    }

    private long age(Verified<Request> request) {
        return parts.synchronizer
                .backlog()
                .ticks(new Work(Work.Kind.REQUEST, request.message().id()));
    }

    private boolean takesLong(Verified<Request> request) {
        return parts.judge.takesLong(request.message().weight());
    }

    /** A status interval has passed. */
    void onTick() {
        if (!unsent.isEmpty() && parts.synchronizer.isActive() && parts.inTransit.hasPassed(parts.primary(), mark)) {
            sendMore();
        }
    }

    private void sendMore() {
        long room = parts.admissions.shortQueueBytes() / 2;
        while (room > 0 && !unsent.isEmpty()) {
            Optional<Verified<Request>> waiting = parts.pool.find(unsent.remove());
            if (waiting.isPresent()) {
                room -= waiting.get().message().weight();
                mark = send.applyAsLong(waiting.get());
            }
        }
    }

    /** Another view was entered. */
    void cancel() {
        unsent.clear();
    }
}
