package dev.quorate.core.timer;

import dev.quorate.core.ClientId;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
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
 * prefix, 0, key                        deadline in ms (8), and for a retry the delay before it in seconds (4)
 * prefix, 1, deadline in ms (8), key    client (4), and from level 5 on the owner (4) if that is another client
 * prefix, 2, deadline in ms (8), key    the same for a retry, in place of the entry above
 * </pre>
 */
public final class MapTimers implements TimerSource {
    private static final byte BY_KEY = 0;
    private static final byte FIRST_ATTEMPTS = 1;
    private static final byte RETRIES = 2;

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
    private final Schedule firstAttempts;
    private final Schedule retries;
    private final Handler handler;

    /** Stays false if a service that wraps this one hides the timers. */
    private boolean isPolled;

    /** What {@link #earliestDue} has returned, until it is removed. */
    private Optional<Timer> offered = Optional.empty();

    /** The timer that was removed last, whose handler runs next. */
    private Optional<Firing> firing = Optional.empty();

    /** @param delaySeconds the delay before this attempt; 0 for the first */
    private record Firing(Operation timer, ClientId owner, int delaySeconds) {
        boolean is(Operation other) {
            return other.isTimer()
                    && other.sequenceNumber().equals(timer.sequenceNumber())
                    && other.bytes().equals(timer.bytes());
        }
    }

    /** A timer's entry under its key. */
    private record Pending(Instant deadline, int delaySeconds) {
        static Pending decode(Bytes value) {
            ByteBuffer in = value.unsafeBuffer();
            return new Pending(Instant.ofEpochMilli(in.getLong()), in.hasRemaining() ? in.getInt() : 0);
        }

        Bytes encode() {
            ByteBuffer out = ByteBuffer.allocate(Long.BYTES + Integer.BYTES).putLong(deadline.toEpochMilli());
            if (delaySeconds > 0) {
                out.putInt(delaySeconds);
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
        this.firstAttempts = new Schedule(entry(FIRST_ATTEMPTS, Bytes.EMPTY));
        this.retries = new Schedule(entry(RETRIES, Bytes.EMPTY));
        this.handler = Objects.requireNonNull(handler, "handler");
        service.fireTimersWith(this);
        service.serviceMap().whenReplaced(() -> {
            firstAttempts.resetIndex();
            retries.resetIndex();
        });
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
        put(
                state,
                new Timer(key, deadline.isBefore(earliest) ? earliest : deadline, operation.client()),
                ownerFor(operation, state, key),
                0);
    }

    /** A moved timer keeps its owner, and a handler passes its owner on. Otherwise a client could pull another's timer behind its own backlog. */
    private ClientId ownerFor(Operation operation, StateMap state, Bytes key) {
        if (!operation.rules().has(Versions.Feature.FAIR_TIMERS)) {
            return operation.client();
        }
        return pending(state, key)
                .flatMap(timer -> scheduleAfter(timer.delaySeconds()).ownerOf(state, key, timer.deadline()))
                .or(() -> firing(operation).map(Firing::owner))
                .orElse(operation.client());
    }

    /** Sets or reschedules a timer in a migration, which has no operation. */
    public void put(StateMap state, Timer timer) {
        put(state, timer, timer.client(), 0);
    }

    private void put(StateMap state, Timer timer, ClientId owner, int delaySeconds) {
        cancel(state, timer.key());
        // The longer key comes first: if it is too long, neither entry is written.
        scheduleAfter(delaySeconds).add(state, timer, owner);
        state.put(entry(BY_KEY, timer.key()), new Pending(timer.deadline(), delaySeconds).encode());
    }

    /** Cancels the timer with the given key, and returns whether one was pending. */
    public boolean cancel(StateMap state, Bytes key) {
        Optional<Pending> pending = pending(state, key);
        pending.ifPresent(timer -> {
            scheduleAfter(timer.delaySeconds()).remove(state, key, timer.deadline());
            state.delete(entry(BY_KEY, key));
        });
        return pending.isPresent();
    }

    /** Returns the deadline of the timer with this key, or empty if none is pending. After a failure, that is the time of its retry. */
    public Optional<Instant> deadline(StateMap state, Bytes key) {
        return pending(state, key).map(Pending::deadline);
    }

    @Override
    public Optional<Timer> earliest() {
        isPolled = true;
        return Stream.of(firstAttempts, retries)
                .flatMap(schedule -> schedule.earliest(service.state()).stream())
                .min(Comparator.comparing(Timer::deadline).thenComparing(Timer::key));
    }

    /** Returns a retry only if no first attempt is due, so that timers which keep failing cannot delay the others. */
    @Override
    public Optional<Timer> earliestDue(Instant now, Predicate<ClientId> clients) {
        isPolled = true;
        offered = firstAttempts
                .earliestDue(service.state(), now, clients)
                .or(() -> retries.earliestDue(service.state(), now, clients));
        return offered;
    }

    @Override
    public ClientId ownerOf(Timer timer) {
        return scheduleAfter(delayBefore(timer))
                .ownerOf(service.state(), timer.key(), timer.deadline())
                .orElse(timer.client());
    }

    /** The schedules decide, because a service that has swallowed the end of its writes may have left no entry under the key. */
    private int delayBefore(Timer timer) {
        StateMap state = service.state();
        return firstAttempts.ownerOf(state, timer.key(), timer.deadline()).isPresent()
                ? 0
                : Math.max(
                        1,
                        pending(state, timer.key()).map(Pending::delaySeconds).orElse(0));
    }

    @Override
    public void remove(Operation timer) throws Exception {
        Timer removed = offered.or(this::earliest)
                .filter(next -> next.key().equals(timer.bytes()))
                // A replay names the timer itself.
                .or(() -> deadline(service.state(), timer.bytes())
                        .map(due -> new Timer(timer.bytes(), due, timer.client())))
                .orElseThrow();
        int delaySeconds = delayBefore(removed);
        offered = Optional.empty();
        firing = Optional.of(new Firing(timer, ownerOf(removed), delaySeconds));
        service.serviceMap().keepBooks(timer.sequenceNumber(), state -> {
            scheduleAfter(delaySeconds).remove(state, timer.bytes(), removed.deadline());
            state.delete(entry(BY_KEY, timer.bytes()));
        });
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
        int delaySeconds = Math.min(Math.max(1, 2 * failed.delaySeconds()), LONGEST_DELAY_SECONDS);
        Timer next = new Timer(timer.bytes(), timer.time().plusSeconds(delaySeconds), timer.client());
        service.serviceMap().keepBooks(timer.sequenceNumber(), state -> put(state, next, failed.owner(), delaySeconds));
    }

    /** Returns whether the operation is the timer that is firing, and its handler has failed before. For internal use only. */
    public boolean isRetry(Operation timer) {
        return firing(timer).filter(attempt -> attempt.delaySeconds() > 0).isPresent();
    }

    private Optional<Firing> firing(Operation operation) {
        return firing.filter(last -> last.is(operation));
    }

    private Schedule scheduleAfter(int delaySeconds) {
        return delaySeconds == 0 ? firstAttempts : retries;
    }

    private Optional<Pending> pending(StateMap state, Bytes key) {
        return state.get(entry(BY_KEY, key)).map(Pending::decode);
    }

    private Bytes entry(byte kind, Bytes key) {
        return Bytes.wrap(ByteBuffer.allocate(prefix.length() + 1 + key.length())
                .put(prefix.unsafeBuffer())
                .put(kind)
                .put(key.unsafeBuffer())
                .array());
    }
}
