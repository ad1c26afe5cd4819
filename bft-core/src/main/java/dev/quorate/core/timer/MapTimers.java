package dev.quorate.core.timer;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/**
 * Adds timers to a {@link MapService}, storing them in its map. A timer fires once, never before its deadline, and needs no
 * client to trigger it.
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
 * prefix, 0, key                        deadline in ms (8)
 * prefix, 1, deadline in ms (8), key    client (4), and from level 5 on the owner (4) if that is another client
 * </pre>
 */
public final class MapTimers implements TimerSource {
    private static final byte BY_KEY = 0;
    private static final byte BY_DEADLINE = 1;

    /** Handles a due timer. It runs as a transaction, within the call budget. */
    @FunctionalInterface
    public interface Handler {
        /** Runs at the deadline. The operation has the timer's key as its bytes. */
        void fire(Operation timer, StateMap state) throws Exception;
    }

    private final MapService service;
    private final Bytes prefix;
    private final KeyRange byDeadline;
    private final Handler handler;

    /** Stays false if a service that wraps this one hides the timers. */
    private boolean isPolled;

    private DueIndex due;

    /** What {@link #earliestDue} has returned, until it is removed. */
    private Optional<Timer> offered = Optional.empty();

    /** The timer that was removed last, whose handler runs next. */
    private Optional<Firing> firing = Optional.empty();

    private record Firing(Operation timer, ClientId owner) {
        boolean is(Operation other) {
            return other.isTimer()
                    && other.sequenceNumber().equals(timer.sequenceNumber())
                    && other.bytes().equals(timer.bytes());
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
        this.byDeadline = KeyRange.withPrefix(Bytes.wrap(entry(BY_DEADLINE, 0).array()));
        this.handler = Objects.requireNonNull(handler, "handler");
        service.fireTimersWith(this);
        resetIndex();
        service.serviceMap().whenReplaced(this::resetIndex);
    }

    private void resetIndex() {
        due = new DueIndex(byDeadline.from());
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
                ownerFor(operation, state, key));
    }

    /** A moved timer keeps its owner, and a handler passes its owner on. Otherwise a client could pull another's timer behind its own backlog. */
    private ClientId ownerFor(Operation operation, StateMap state, Bytes key) {
        if (!operation.rules().has(Versions.Feature.FAIR_TIMERS)) {
            return operation.client();
        }
        return deadline(state, key)
                .flatMap(deadline -> storedOwner(state, key, deadline))
                .or(() -> firing.filter(last -> last.is(operation)).map(Firing::owner))
                .orElse(operation.client());
    }

    private Optional<ClientId> storedOwner(StateMap state, Bytes key, Instant deadline) {
        return state.get(byDeadline(deadline.toEpochMilli(), key)).map(DueIndex::ownerIn);
    }

    /** Sets or reschedules a timer in a migration, which has no operation. */
    public void put(StateMap state, Timer timer) {
        put(state, timer, timer.client());
    }

    private void put(StateMap state, Timer timer, ClientId owner) {
        long millis = timer.deadline().toEpochMilli();
        cancel(state, timer.key());
        Bytes ordered = byDeadline(millis, timer.key());
        ByteBuffer clients =
                ByteBuffer.allocate(2 * Integer.BYTES).putInt(timer.client().value());
        if (!owner.equals(timer.client())) {
            clients.putInt(owner.value());
        }
        // The longer key comes first: if it is too long, neither entry is written.
        state.put(ordered, Bytes.read(clients.flip(), clients.remaining()));
        due.onPut(ordered);
        state.put(
                byKey(timer.key()),
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(millis).array()));
    }

    /** Cancels the timer with the given key, and returns whether one was pending. */
    public boolean cancel(StateMap state, Bytes key) {
        Optional<Instant> deadline = deadline(state, key);
        if (deadline.isPresent()) {
            state.delete(byDeadline(deadline.get().toEpochMilli(), key));
            state.delete(byKey(key));
        }
        return deadline.isPresent();
    }

    /** Returns the deadline of the timer with this key, or empty if none is pending. */
    public Optional<Instant> deadline(StateMap state, Bytes key) {
        return state.get(byKey(key))
                .map(millis -> Instant.ofEpochMilli(millis.unsafeBuffer().getLong()));
    }

    @Override
    public Optional<Timer> earliest() {
        isPolled = true;
        Iterator<StateMap.Entry> entries =
                service.state().range(byDeadline.from(), byDeadline.to()).iterator();
        return entries.hasNext() ? Optional.of(timerOf(entries.next())) : Optional.empty();
    }

    @Override
    public Optional<Timer> earliestDue(Instant now, Predicate<ClientId> clients) {
        offered = earliest().filter(first -> !first.deadline().isAfter(now));
        if (offered.isEmpty()) {
            resetIndex();
        } else if (!clients.test(offered.get().client())) {
            offered = due.first(service.state(), byDeadline(now.toEpochMilli() + 1, Bytes.EMPTY), clients)
                    .map(this::timerOf);
        }
        return offered;
    }

    @Override
    public ClientId ownerOf(Timer timer) {
        return storedOwner(service.state(), timer.key(), timer.deadline()).orElse(timer.client());
    }

    private Timer timerOf(StateMap.Entry entry) {
        ByteBuffer key = entry.key()
                .last(entry.key().length() - byDeadline.from().length())
                .unsafeBuffer();
        Instant deadline = Instant.ofEpochMilli(key.getLong());
        return new Timer(
                Bytes.read(key, key.remaining()),
                deadline,
                new ClientId(entry.value().unsafeBuffer().getInt()));
    }

    @Override
    public void remove(Operation timer) throws Exception {
        Timer removed = offered.or(this::earliest)
                .filter(next -> next.key().equals(timer.bytes()))
                // A replay names the timer itself.
                .or(() -> deadline(service.state(), timer.bytes())
                        .map(due -> new Timer(timer.bytes(), due, timer.client())))
                .orElseThrow();
        offered = Optional.empty();
        firing = Optional.of(new Firing(timer, ownerOf(removed)));
        // A service that has swallowed the end of its writes may have left only this one of the two entries.
        Bytes first = byDeadline(removed.deadline().toEpochMilli(), timer.bytes());
        service.serviceMap().keepBooks(timer.sequenceNumber(), state -> {
            state.delete(first);
            state.delete(byKey(timer.bytes()));
        });
    }

    @Override
    public void fire(Operation timer) throws Exception {
        service.serviceMap().transact(timer, state -> {
            handler.fire(timer, state);
            return new byte[0];
        });
    }

    private Bytes byKey(Bytes key) {
        return Bytes.wrap(entry(BY_KEY, key.length()).put(key.unsafeBuffer()).array());
    }

    private Bytes byDeadline(long millis, Bytes key) {
        return Bytes.wrap(entry(BY_DEADLINE, Long.BYTES + key.length())
                .putLong(millis)
                .put(key.unsafeBuffer())
                .array());
    }

    private ByteBuffer entry(byte index, int moreBytes) {
        return ByteBuffer.allocate(prefix.length() + 1 + moreBytes)
                .put(prefix.unsafeBuffer())
                .put(index);
    }
}
