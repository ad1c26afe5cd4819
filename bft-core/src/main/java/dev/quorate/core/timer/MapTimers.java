package dev.quorate.core.timer;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.map.ReservedKeys;
import dev.quorate.core.map.Totals;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/**
 * Adds timers to a {@link MapService}, storing them in its map. A timer never fires before its deadline, and needs no client to
 * trigger it. It stays set until its handler returns or it is cancelled: a handler that throws is rolled back and retried.
 *
 * <pre>{@code
 * private final MapTimers timers = new MapTimers(this, Bytes.fromHex("fe"), (timer, state) -> state.delete(timer.bytes()));
 *
 * protected byte[] execute(Operation operation, StateMap state) throws Exception {
 *     state.put(key, value);
 *     timers.set(operation, state, key, operation.time().plusSeconds(60));
 *     return new byte[0];
 * }
 * }</pre>
 *
 * <p>A timer takes two entries, so it counts against the limits of the call that sets it, and is rolled back with that call:
 *
 * <pre>
 * prefix, 0, key                    time of the next attempt in ms (8); for a retry, also its delay in seconds (4) and the deadline (8)
 * prefix, 1, that time (8), key     client (4), and from level 5 on the owner (4) if that is another client
 * </pre>
 */
public final class MapTimers implements TimerSource {
    private static final byte BY_KEY = 0;
    private static final byte BY_TIME = 1;

    /** The delay before a retry begins at a second, and doubles up to this. Results depend on it. */
    private static final int LONGEST_DELAY_SECONDS = 600;

    /** Handles a due timer. It runs as a transaction, within the call budget. */
    @FunctionalInterface
    public interface Handler {
        /** Runs at the deadline. The operation has the timer's key as its bytes. To give up, return instead of throwing. */
        void fire(Operation timer, StateMap state) throws Exception;
    }

    private final MapService service;
    private final Bytes prefix;
    private final Schedule schedule;
    private final Handler handler;

    /** Stays false if a service that wraps this one hides the timers. */
    private boolean isPolled;

    /** What {@link #earliestDue} has returned, until it is removed. */
    private Optional<Timer> offered = Optional.empty();

    /** The timer that was removed last, whose handler runs next. */
    private Optional<Firing> firing = Optional.empty();

    private record Firing(Operation timer, ClientId owner, Attempt attempt) {
        boolean is(Operation other) {
            return other.isTimer()
                    && other.sequenceNumber().equals(timer.sequenceNumber())
                    && other.bytes().equals(timer.bytes());
        }
    }

    /** A timer's entry under its key. The first attempt has no delay, and is due at the deadline. */
    private record Attempt(Instant time, int delaySeconds, Instant deadline) {
        static Attempt first(Instant deadline) {
            return new Attempt(deadline, 0, deadline);
        }

        static Attempt decode(Bytes value) {
            ByteBuffer in = value.unsafeBuffer();
            Instant time = Instant.ofEpochMilli(in.getLong());
            return in.hasRemaining() ? new Attempt(time, in.getInt(), Instant.ofEpochMilli(in.getLong())) : first(time);
        }

        boolean isRetry() {
            return delaySeconds > 0;
        }

        Bytes encode() {
            ByteBuffer out = ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES).putLong(time.toEpochMilli());
            if (isRetry()) {
                out.putInt(delaySeconds).putLong(deadline.toEpochMilli());
            }
            return Bytes.read(out.flip(), out.remaining());
        }
    }

    /**
     * Creates a service's timers. Call this at most once per service, before its replica starts.
     *
     * @param prefix a map key prefix reserved for timers; must never change
     */
    public MapTimers(MapService service, Bytes prefix, Handler handler) {
        this.service = service;
        this.prefix = prefix;
        this.schedule = new Schedule(entry(BY_TIME, Bytes.EMPTY));
        this.handler = Objects.requireNonNull(handler, "handler");
        service.fireTimersWith(this);
        service.serviceMap().whenReplaced(schedule::resetIndex);
        service.serviceMap().reserved().reserve(prefix, this::totalsIn);
    }

    private Totals totalsIn(StateMap whole) {
        Optional<Bytes> end = KeyRange.withPrefix(entry(BY_TIME, Bytes.EMPTY)).to();
        return Totals.of(whole.range(entry(BY_KEY, Bytes.EMPTY), end));
    }

    /**
     * Sets a timer, or reschedules the one with this key. A deadline in the past counts as the operation's time. If the operation
     * is itself a timer, the deadline is at least a millisecond later, so a timer that reschedules itself cannot starve others.
     * Do not catch an exception from this method: a partially updated timer is rolled back only if the call fails.
     *
     * @throws OperationRefusedException below feature level 4
     */
    public void set(Operation operation, StateMap state, Bytes key, Instant deadline) throws OperationRefusedException {
        if (!operation.rules().has(Versions.Feature.TIMERS)) {
            throw new OperationRefusedException("Timers need level 4: raise the cluster's level");
        } else if (!isPolled) {
            isPolled = true;
            LoggerFactory.getLogger(MapTimers.class)
                    .warn("A timer was set, but nothing fires timers here. A wrapper must forward timerSource");
        }
        Instant earliest = operation.time().plusMillis(operation.isTimer() ? 1 : 0);
        Timer timer = new Timer(key, deadline.isBefore(earliest) ? earliest : deadline, operation.client());
        ClientId owner = ReservedKeys.revealed(() -> ownerFor(operation, state, key));
        put(state, timer, owner, Attempt.first(timer.deadline()));
    }

    /** A moved timer keeps its owner, and a handler passes its owner on. Otherwise a client could pull another's timer behind its own backlog. */
    private ClientId ownerFor(Operation operation, StateMap state, Bytes key) {
        if (!operation.rules().has(Versions.Feature.FAIR_TIMERS)) {
            return operation.client();
        }
        return nextAttempt(state, key)
                .flatMap(next -> schedule.ownerOf(state, key, next.time()))
                .or(() -> firing(operation).map(Firing::owner))
                .orElse(operation.client());
    }

    /** Sets or reschedules a timer in a migration, which has no operation. */
    public void put(StateMap state, Timer timer) {
        put(state, timer, timer.client(), Attempt.first(timer.deadline()));
    }

    private void put(StateMap state, Timer timer, ClientId owner, Attempt attempt) {
        cancel(state, timer.key());
        ReservedKeys.reveal(() -> {
            // The longer key comes first: if it is too long, neither entry is written.
            schedule.add(state, timer, owner);
            state.put(entry(BY_KEY, timer.key()), attempt.encode());
        });
    }

    /** Cancels the timer with the given key, and returns whether one was pending. */
    public boolean cancel(StateMap state, Bytes key) {
        Optional<Attempt> next = nextAttempt(state, key);
        next.ifPresent(attempt -> delete(state, key, attempt.time()));
        return next.isPresent();
    }

    private void delete(StateMap state, Bytes key, Instant time) {
        ReservedKeys.reveal(() -> {
            schedule.remove(state, key, time);
            state.delete(entry(BY_KEY, key));
        });
    }

    /** Returns the deadline of the timer with this key, or empty if none is pending. Retries do not change it. */
    public Optional<Instant> deadline(StateMap state, Bytes key) {
        return nextAttempt(state, key).map(Attempt::deadline);
    }

    @Override
    public Optional<Timer> earliest() {
        isPolled = true;
        return schedule.earliest(service.serviceMap().view());
    }

    @Override
    public Optional<Timer> earliestDue(Instant now, Predicate<ClientId> clients) {
        isPolled = true;
        offered = schedule.earliestDue(service.serviceMap().view(), now, clients);
        return offered;
    }

    @Override
    public ClientId ownerOf(Timer timer) {
        return schedule.ownerOf(service.serviceMap().view(), timer.key(), timer.deadline())
                .orElse(timer.client());
    }

    @Override
    public void remove(Operation timer) throws Exception {
        Optional<Attempt> stored = nextAttempt(service.serviceMap().view(), timer.bytes());
        Timer removed = offered.or(this::earliest)
                .filter(next -> next.key().equals(timer.bytes()))
                // A replay names the timer itself.
                .or(() -> stored.map(next -> new Timer(timer.bytes(), next.time(), timer.client())))
                .orElseThrow();
        offered = Optional.empty();
        // A service that has swallowed the end of its writes may have left only the schedule's entry.
        Attempt attempt =
                stored.filter(next -> next.time().equals(removed.deadline())).orElse(Attempt.first(removed.deadline()));
        firing = Optional.of(new Firing(timer, ownerOf(removed), attempt));
        service.serviceMap().keepBooks(timer.sequenceNumber(), state -> delete(state, timer.bytes(), attempt.time()));
    }

    @Override
    public void fire(Operation timer) throws Exception {
        try {
            service.serviceMap().transact(timer, state -> {
                handler.fire(timer, state);
                return new byte[0];
            });
        } catch (Exception e) {
            if (timer.rules().has(Versions.Feature.RETRIED_TIMERS)) {
                retry(timer);
            }
            throw e;
        }
    }

    /** Sets the timer that was removed last for its next attempt, as {@link #fire} does after a failure. For internal use only. */
    public void retry(Operation timer) throws Exception {
        Firing failed = firing(timer).orElseThrow();
        int delaySeconds = Math.clamp(2L * failed.attempt().delaySeconds(), 1, LONGEST_DELAY_SECONDS);
        Timer next = new Timer(timer.bytes(), timer.time().plusSeconds(delaySeconds), timer.client());
        Attempt attempt =
                new Attempt(next.deadline(), delaySeconds, failed.attempt().deadline());
        service.serviceMap().keepBooks(timer.sequenceNumber(), state -> put(state, next, failed.owner(), attempt));
    }

    /** Returns whether the operation is the timer that is firing, and its handler has failed before. For internal use only. */
    public boolean isRetry(Operation timer) {
        return firing(timer).filter(last -> last.attempt().isRetry()).isPresent();
    }

    private Optional<Firing> firing(Operation operation) {
        return firing.filter(last -> last.is(operation));
    }

    private Optional<Attempt> nextAttempt(StateMap state, Bytes key) {
        return ReservedKeys.revealed(() -> state.get(entry(BY_KEY, key))).map(Attempt::decode);
    }

    private Bytes entry(byte kind, Bytes key) {
        return Bytes.wrap(ByteBuffer.allocate(prefix.length() + 1 + key.length())
                .put(prefix.unsafeBuffer())
                .put(kind)
                .put(key.unsafeBuffer())
                .array());
    }
}
