package dev.quorate.core.smr.replica;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ServiceTimes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The calls that are proposed or ordered, and that this replica's service has yet to execute (docs/internals/links.md, "Slow services").
 * A primary keeps just enough of them to keep the service busy. The others wait in the pool, where clients take turns. Times are
 * {@linkplain ServiceTimes estimates}, in nanoseconds.
 *
 * <p>Bound: the calls of one window.
 */
final class WorkAhead {
    /** The <i>lead</i> is the work that is ordered ahead of the service: half the time after which a call counts as slow. */
    private static final int LEADS_IN_A_RETRY = 4;

    /** While UIs are scarce, a batch holds this many leads, so that each UI orders more calls. */
    private static final int SCARCE_LEADS = 8;

    /** Slow start: each measured call allows its client this many more calls ahead. */
    private static final int GROWTH = 8;

    private static final class Position {
        private final Map<ClientId, Integer> calls = new TreeMap<>();
        private long nanos;
    }

    private final ServiceTimes times;
    private final Pipeline pipeline;
    private final BooleanSupplier areUisScarce;
    private final long leadNanos;

    /** The most calls that a client can have ahead, however cheap they seem: a full pipeline, and one batch in the service. */
    private final long mostCalls;

    private final NavigableMap<SequenceNumber, Position> positions = new TreeMap<>();
    private final Map<ClientId, Integer> calls = new TreeMap<>();
    private long nanos;

    /** The time spent on timers in the last batch that ran the service. During a backlog, the next batch fires as many. */
    private long timerNanos;

    WorkAhead(Limits limits, ServiceTimes times, Pipeline pipeline, BooleanSupplier areUisScarce) {
        this.areUisScarce = areUisScarce;
        this.times = times;
        this.pipeline = pipeline;
        this.leadNanos = limits.period(Limit.CLIENT_RETRY).toNanos() / LEADS_IN_A_RETRY;
        this.mostCalls = (pipeline.deepest() + 1L) * limits.get(Limit.MAX_BATCH_REQUESTS);
    }

    /** Whether the primary may propose another batch. Two fit: the next must be ordered before the service has finished this one. */
    boolean hasRoom() {
        return nanos < 2 * batchNanos();
    }

    private long batchNanos() {
        return (areUisScarce.getAsBoolean() ? SCARCE_LEADS * leadNanos : leadNanos / 2) + pipeline.bestNanos();
    }

    boolean holdsBack(ClientId client) {
        return calls.getOrDefault(client, 0) >= Math.min(mostCalls, 1 + GROWTH * times.measured(client));
    }

    /** Adds a request to the primary's next batch, unless the batch holds enough work. Calls get at least as much time as timers. */
    boolean tryAdd(SequenceNumber at, Request request) {
        Position batch = positions.get(at);
        boolean fits = batch == null
                || batch.nanos - timerNanos + times.nanos(request.client()) <= Math.max(batchNanos(), timerNanos);
        if (fits) {
            add(at, request);
        }
        return fits;
    }

    private void add(SequenceNumber at, Request request) {
        if (request.isForService()) {
            Position batch = positions.computeIfAbsent(at, first -> new Position());
            long more = times.nanos(request.client()) + (batch.calls.isEmpty() ? timerNanos : 0);
            batch.calls.merge(request.client(), 1, Integer::sum);
            calls.merge(request.client(), 1, Integer::sum);
            batch.nanos += more;
            nanos += more;
        }
    }

    /** A position has been given to the service, with these new requests. */
    void onScheduled(SequenceNumber at, List<Request> requests) {
        forget(positions.subMap(at, true, at, true));
        requests.forEach(request -> add(at, request));
    }

    /** The service has finished a position. */
    void onExecuted(Event.Executed batch) {
        Position done = positions.get(batch.sequenceNumber());
        Map<ClientId, Integer> counts = done == null ? Collections.emptySortedMap() : done.calls;
        Map<ClientId, Long> spent = batch.spent().nanos();
        counts.forEach((client, count) -> times.add(client, spent.getOrDefault(client, 0L), count));
        spent.forEach((client, ofTimers) -> {
            if (!counts.containsKey(client) && times.measured(client) > 0) {
                times.add(client, ofTimers, 0);
            }
        });
        if (done != null || batch.hasFiredTimers()) {
            timerNanos = batch.spent().timerNanos();
        }
        forget(positions.headMap(batch.sequenceNumber(), true));
    }

    /** Forgets all positions but those after {@code executed} and up to {@code last}. */
    void retain(SequenceNumber executed, SequenceNumber last) {
        forget(positions.headMap(executed, true));
        forget(positions.tailMap(last, false));
    }

    private void forget(Map<SequenceNumber, Position> some) {
        for (Position batch : some.values()) {
            nanos -= batch.nanos;
            batch.calls.forEach((client, count) ->
                    calls.computeIfPresent(client, (same, all) -> all.equals(count) ? null : all - count));
        }
        some.clear();
    }
}
