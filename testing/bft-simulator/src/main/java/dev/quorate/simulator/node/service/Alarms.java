package dev.quorate.simulator.node.service;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.StateMap;
import dev.quorate.core.map.UncontainedError;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.core.timer.Timer;
import dev.quorate.core.timer.TimerSource;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.NoHaltChecker;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Sets, moves and cancels timers at random, and keeps a list of its own of those that should wait. It halts its replica if a timer fires
 * early, twice, out of turn or after it was cancelled, if one is lost, or if a batch passes over a client. Some handlers fail.
 * No result depends on these timers, but the state does.
 */
public final class Alarms implements TimerSource {
    private static final byte EXPECTED = (byte) 0xfd;
    private static final Bytes FIRED = Bytes.fromHex("fc");
    private static final Comparator<Timer> BY_DEADLINE =
            Comparator.comparing(Timer::deadline).thenComparing(Timer::key);
    private static final int KEYS = 24;
    private static final int LONGEST_MILLIS = 3_000;
    private static final int RETRY_BYTES = Long.BYTES + 3 * Integer.BYTES;

    private final MapService service;
    private final MapTimers timers;

    /** The timer that was removed, and has not fired yet; null if there is none. */
    private Bytes removed;

    private ClientId ownerOfRemoved;
    private int delayOfRemoved;

    /** The owners and the last setters of the timers that have fired in this batch. */
    private final Set<ClientId> served = new TreeSet<>();

    /** Uses the keys that begin with 0xfc to 0xfe. */
    public Alarms(MapService service) {
        this.service = service;
        this.timers = new MapTimers(service, Bytes.fromHex("fe"), this::ring);
    }

    /** A call changes some timers. Those of one call share their deadline, so that they may not fit into one batch. */
    public void change(Operation call, StateMap state) throws OperationRefusedException {
        RandomGenerator random = call.random();
        int millis = random.nextInt(1 + random.nextInt(LONGEST_MILLIS));
        for (int left = random.nextInt(8) == 0 ? 6 : random.nextInt(2); left > 0; left--) {
            Bytes key = Bytes.wrap(new byte[] {EXPECTED, (byte) random.nextInt(KEYS)});
            if (random.nextInt(4) == 0) {
                require(timers.cancel(state, key) == state.delete(key), "a timer is lost, or has come back");
            } else {
                set(call, state, key, millis);
            }
        }
    }

    private void set(Operation operation, StateMap state, Bytes key, int millis) throws OperationRefusedException {
        Instant deadline = operation.time().plusMillis(millis);
        timers.set(operation, state, key, deadline);
        ByteBuffer value = ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES)
                .putLong(deadline.toEpochMilli())
                .putInt(operation.client().value());
        ClientId creator = operation.isTimer() ? ownerOfRemoved : operation.client();
        value.putInt(expectedOwner(state, key).orElse(creator).value());
        state.put(key, Bytes.read(value.flip(), value.remaining()));
    }

    /** The entry of a retry has the delay before it, in seconds, between the client and the owner. */
    private void expectRetry(Operation timer) throws Exception {
        int delay = delayOfRemoved == 0 ? 1 : Math.min(2 * delayOfRemoved, 600);
        ByteBuffer value = ByteBuffer.allocate(RETRY_BYTES)
                .putLong(timer.time().plusSeconds(delay).toEpochMilli())
                .putInt(timer.client().value())
                .putInt(delay)
                .putInt(ownerOfRemoved.value());
        service.serviceMap()
                .keepBooks(timer.sequenceNumber(), state -> state.put(timer.bytes(), Bytes.wrap(value.array())));
    }

    /** 0 for a first attempt. */
    private int expectedDelay(Bytes key) {
        Bytes value = service.state().get(key).orElseThrow();
        return value.length() == RETRY_BYTES
                ? value.last(2 * Integer.BYTES).unsafeBuffer().getInt()
                : 0;
    }

    private static Optional<ClientId> expectedOwner(StateMap state, Bytes key) {
        return state.get(key)
                .map(value ->
                        new ClientId(value.last(Integer.BYTES).unsafeBuffer().getInt()));
    }

    private Stream<ClientId> clientsOf(Timer timer) {
        return Stream.of(expectedOwner(service.state(), timer.key()).orElseThrow(), timer.client());
    }

    private void ring(Operation timer, StateMap state) throws OperationRefusedException {
        byte[] earlier = state.get(FIRED).orElse(Bytes.EMPTY).toArray();
        state.put(
                FIRED,
                Digest.sha256(
                                earlier,
                                timer.toByteArray(),
                                bytesOf(timer.time()).toArray())
                        .toBytes());
        RandomGenerator random = timer.random();
        if (random.nextInt(4) == 0) {
            set(timer, state, timer.bytes(), 1 + random.nextInt(200));
        }
        if (random.nextInt(timer.bytes().at(1) < 4 ? 2 : 10) == 0) {
            throw new OperationRefusedException("this timer fails on purpose");
        }
    }

    @Override
    public Optional<Timer> earliest() {
        return checked(timers.earliest(), timer -> true);
    }

    @Override
    public Optional<Timer> earliestDue(Instant now, Predicate<ClientId> clients) {
        Predicate<Timer> isDue = timer -> !timer.deadline().isAfter(now);
        Optional<Timer> next = checked(
                timers.earliestDue(now, clients),
                isDue.and(timer -> clientsOf(timer).anyMatch(clients)));
        if (next.isPresent()) {
            clientsOf(next.get()).forEach(served::add);
        } else {
            require(
                    waiting().filter(isDue).flatMap(this::clientsOf).allMatch(served::contains),
                    "a batch fires none of a client's due timers");
            served.clear();
        }
        return next;
    }

    @Override
    public ClientId ownerOf(Timer timer) {
        return timers.ownerOf(timer);
    }

    private Optional<Timer> checked(Optional<Timer> earliest, Predicate<Timer> among) {
        require(removed == null, "a timer was removed, and has not fired");
        Optional<Timer> expected = waiting().filter(among).min(BY_DEADLINE);
        if (expected.isPresent()
                && timers.deadline(service.state(), expected.get().key()).isEmpty()) {
            throw NoHaltChecker.haltFor(
                    Invariant.KEEPS_TIMERS, "A timer is gone, but was neither cancelled nor handled.");
        }
        require(expected.equals(earliest), "another timer should be the earliest");
        return earliest;
    }

    private Stream<Timer> waiting() {
        return StreamSupport.stream(
                        service.state()
                                .withPrefix(Bytes.wrap(new byte[] {EXPECTED}))
                                .spliterator(),
                        false)
                .map(entry -> expected(entry.key(), entry.value()));
    }

    private static Timer expected(Bytes key, Bytes value) {
        ByteBuffer in = value.unsafeBuffer();
        return new Timer(key, Instant.ofEpochMilli(in.getLong()), new ClientId(in.getInt()));
    }

    @Override
    public void remove(Operation timer) throws Exception {
        require(timer.rules().limits().get(Limit.TIMERS_PER_BATCH) > 0, "a timer fires during a pause");
        Optional<Instant> deadline = service.state()
                .get(timer.bytes())
                .map(value -> expected(timer.bytes(), value).deadline());
        require(deadline.isPresent(), "a timer fires that does not wait");
        require(!deadline.get().isAfter(timer.time()), "a timer fires early");
        ownerOfRemoved = expectedOwner(service.state(), timer.bytes()).orElseThrow();
        delayOfRemoved = expectedDelay(timer.bytes());
        service.serviceMap().keepBooks(timer.sequenceNumber(), state -> state.delete(timer.bytes()));
        timers.remove(timer);
        removed = timer.bytes();
    }

    @Override
    public void fire(Operation timer) throws Exception {
        require(timer.bytes().equals(removed), "a timer fires twice");
        removed = null;
        try {
            timers.fire(timer);
        } catch (OperationRefusedException e) {
            expectRetry(timer);
            throw e;
        }
    }

    @Override
    public void onRefused(Operation timer, OperationRefusedException refusal) {
        removed = null;
    }

    @Override
    public String nameOf(Bytes key) {
        return timers.nameOf(key);
    }

    private static Bytes bytesOf(Instant time) {
        return Bytes.wrap(
                ByteBuffer.allocate(Long.BYTES).putLong(time.toEpochMilli()).array());
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new UncontainedError(otherwise);
        }
    }
}
