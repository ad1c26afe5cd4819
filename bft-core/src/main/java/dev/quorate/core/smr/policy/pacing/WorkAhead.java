package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.smr.policy.admission.ServiceTimes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * The calls that are proposed or ordered, and that the services of {@linkplain SlowPeers a quorum} have yet to execute
 * (docs/internals/slow-services.md). A primary keeps just enough of them to keep the services busy. The others wait in the pool, where
 * clients take turns, and pay for the time that they have used. Times are in nanoseconds.
 *
 * <p>Bound: the calls of one window.
 */
final class WorkAhead {
    /** The <i>lead</i> is the work that is ordered ahead of the service: half the time after which a call counts as slow. */
    private static final int LEADS_IN_A_RETRY = 4;
    /** While UIs are scarce, a batch holds this many leads, so that each UI orders more calls. */
    private static final int SCARCE_LEADS = 8;

    /**
     * The most calls that a client has ahead while others are active, plus one for each millisecond that ordering takes. Without this, the
     * neighbour's calls fail in the row {@code service-costly-burst}, and without the addition, {@code service-far-away} loses its rate.
     */
    private static final int SHARED_CALLS = 32;

    /** A client counts as active for this multiple of {@code clientTimeoutMillis} after its last call. */
    private static final int ACTIVE_TIMEOUTS = 3;

    private static final class Position {
        private final Map<ClientId, Integer> calls = new TreeMap<>();
        /** Each client's total time when this replica proposed its calls here. Empty if another replica did. */
        private final Map<ClientId, Long> usedBefore = new TreeMap<>();
        /** An {@linkplain ServiceTimes#nanos estimate}. */
        private long nanos;
    }

    private final ServiceTimes times;
    private final RequestPool pool;
    private final Pipeline pipeline;
    private final Readings readings;
    private final BooleanSupplier areUisScarce;
    private final long leadNanos;
    private final long activeTicks;

    private final NavigableMap<SequenceNumber, Position> positions = new TreeMap<>();
    private final Map<ClientId, Integer> calls = new TreeMap<>();
    private long nanos;

    /** The positions up to this one are forgotten. */
    private SequenceNumber released = SequenceNumber.ZERO;

    /** The two clients that were active last, each with the tick at which that ends. The latest is last. */
    private final SequencedMap<ClientId, Long> activeUntil = new LinkedHashMap<>();

    /**
     * The time spent on timers in the last batch that ran the service. During a backlog, the next batch fires as many. Without this,
     * batches of cheap calls would look free, as in the row {@code service-timer-backlog}.
     */
    private long timerNanos;

    WorkAhead(
            Limits limits,
            ServiceTimes times,
            RequestPool pool,
            Pipeline pipeline,
            Readings readings,
            BooleanSupplier areUisScarce) {
        this.areUisScarce = areUisScarce;
        this.times = times;
        this.pool = pool;
        this.pipeline = pipeline;
        this.readings = readings;
        this.leadNanos = limits.period(Limit.CLIENT_RETRY).toNanos() / LEADS_IN_A_RETRY;
        this.activeTicks = ACTIVE_TIMEOUTS * limits.ticks(Limit.CLIENT_TIMEOUT);
    }

    /**
     * Whether the primary may propose another batch. Two fit: the next must be ordered before the service has finished this one. However
     * cheap they seem, no more fit than a full pipeline and one in the service, because each may fire timers.
     *
     * @param executed by a quorum. Slow backups report late, and first have to execute what is forgotten here
     */
    boolean hasRoom(SequenceNumber executed) {
        return !released.isAfter(executed) && nanos < 2 * batchNanos() && positions.size() <= pipeline.deepest();
    }

    private long batchNanos() {
        return (areUisScarce.getAsBoolean() ? SCARCE_LEADS * leadNanos : leadNanos / 2) + pipeline.bestNanos();
    }

    /** Whether the batch at this position may get no further call of the client. */
    boolean holdsBack(ClientId client, SequenceNumber at) {
        int ahead = calls.getOrDefault(client, 0);
        return ahead >= times.callsAhead(client, leadNanos, readings.wallClockMillis())
                || ((ahead >= share() || isShareFreeSoon(client, ahead - callsAt(at, client)))
                        && hasNeighbours(client)
                        && !areUisScarce.getAsBoolean());
    }

    private long share() {
        return SHARED_CALLS + pipeline.bestMillis();
    }

    /**
     * Whether the service has half of the share, and will be done sooner than a batch is ordered. Without waiting for that, each batch
     * would have only the other half, which costs {@code compare-cost --loads 2x64} more CPU time.
     */
    private boolean isShareFreeSoon(ClientId client, int earlier) {
        return pipeline.open() == 0 && earlier >= share() / 2 && earlier * times.nanos(client) < pipeline.bestNanos();
    }

    private int callsAt(SequenceNumber at, ClientId client) {
        Position batch = positions.get(at);
        return batch == null ? 0 : batch.calls.getOrDefault(client, 0);
    }

    private boolean hasNeighbours(ClientId client) {
        for (Map.Entry<ClientId, Long> active : activeUntil.entrySet()) {
            if (!active.getKey().equals(client) && readings.ticks() < active.getValue()) {
                return true;
            }
        }
        return false;
    }

    void onActive(ClientId client) {
        activeUntil.putLast(client, readings.ticks() + activeTicks);
        if (activeUntil.size() > 2) {
            activeUntil.pollFirstEntry();
        }
    }

    /** Adds a request to the primary's next batch, unless the batch holds enough work. Calls get at least as much time as timers. */
    boolean tryAdd(SequenceNumber at, Request request) {
        Position batch = positions.get(at);
        boolean fits = batch == null
                || batch.nanos - timerNanos + times.nanos(request.client()) <= Math.max(batchNanos(), timerNanos);
        if (fits && request.isForService()) {
            add(at, request.client())
                    .usedBefore
                    .computeIfAbsent(
                            request.client(), client -> times.usage(client).totalNanos());
        }
        return fits;
    }

    private Position add(SequenceNumber at, ClientId client) {
        Position batch = positions.computeIfAbsent(at, first -> new Position());
        long more = times.nanos(client) + (batch.calls.isEmpty() ? timerNanos : 0);
        onActive(client);
        batch.calls.merge(client, 1, Integer::sum);
        calls.merge(client, 1, Integer::sum);
        batch.nanos += more;
        nanos += more;
        return batch;
    }

    /** A position has been given to the service, with these new requests. */
    void onScheduled(SequenceNumber at, List<Request> requests) {
        Optional.ofNullable(positions.get(at)).ifPresent(this::empty);
        for (Request request : requests) {
            if (request.isForService()) {
                add(at, request.client());
            }
        }
    }

    /** The service has finished a position. */
    void onExecuted(Event.Executed batch) {
        Position done = Objects.requireNonNullElseGet(positions.get(batch.sequenceNumber()), Position::new);
        Event.Spent spent = batch.spent();
        spent.nanos()
                .keySet()
                .forEach(client -> pool.charge(
                        client, times.weight(counted(spent, client)), times.weightOnCredit(longest(spent, client))));
        done.calls.forEach((client, count) -> {
            long before =
                    done.usedBefore.getOrDefault(client, times.usage(client).totalNanos());
            long counted = counted(spent, client);
            times.add(client, counted, longest(spent, client), count);
            if (hasKeptOthersWaiting(client, times.usage(client).totalNanos() - before)) {
                times.restrain(client, counted, readings.wallClockMillis());
            }
        });
        if (!done.calls.isEmpty() || batch.hasFiredTimers()) {
            timerNanos = spent.timerNanos();
        }
    }

    /** A quorum has executed the positions up to this one. */
    void release(SequenceNumber executed) {
        released = executed.isAfter(released) ? executed : released;
        while (!positions.isEmpty() && !positions.firstKey().isAfter(executed)) {
            Position done = positions.pollFirstEntry().getValue();
            done.calls.forEach((client, count) -> {
                if (count.equals(calls.get(client)) && !pool.has(client)) {
                    times.onPause(client, readings.wallClockMillis());
                }
            });
            empty(done);
        }
    }

    private long longest(Event.Spent spent, ClientId client) {
        return Math.min(spent.longestOf(client), times.longestCallNanos());
    }

    private long counted(Event.Spent spent, ClientId client) {
        return spent.nanos().getOrDefault(client, 0L) - spent.longestOf(client) + longest(spent, client);
    }

    /**
     * Two calls are excused, however long they are, since honest ones coincide. A backup judges single batches, because it may lag for reasons of its own.
     *
     * @param aheadNanos what the client's calls ahead of the service have really taken
     */
    private boolean hasKeptOthersWaiting(ClientId client, long aheadNanos) {
        return aheadNanos - 2 * times.usage(client).longestNanos() > LEADS_IN_A_RETRY * leadNanos + 2 * batchNanos()
                && (calls.size() > 1 || pool.hasOthersThan(client));
    }

    /** Forgets all positions but those after {@code executed} and up to {@code last}. */
    void retain(SequenceNumber executed, SequenceNumber last) {
        released = executed;
        forget(positions.headMap(executed, true));
        forget(positions.tailMap(last, false));
    }

    private void forget(Map<SequenceNumber, Position> some) {
        some.values().forEach(this::empty);
        some.clear();
    }

    private void empty(Position batch) {
        nanos -= batch.nanos;
        batch.nanos = 0;
        batch.calls.forEach((client, count) ->
                calls.computeIfPresent(client, (same, all) -> all.equals(count) ? null : all - count));
        batch.calls.clear();
    }
}
