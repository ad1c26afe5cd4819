package dev.quorate.simulator.node.client;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.service.ServiceOnMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A session of a correct client with a few followers, which each watch a range again and again. Some have the same range. */
final class SimWatcher implements SessionRun.Listener {
    /** No other session of the client has this name. */
    private static final long SESSION = RequestId.SESSION_STEP / 2;

    private static final List<Integer> WAIT_MILLIS = List.of(0, 50, 1_000, 5_000, 15_000);
    private static final long LONGEST_PAUSE_NANOS = 500_000_000;
    private static final double SHARE_CANCELLED = 0.05;
    private static final double SHARE_ON_COMMON_RANGE = 0.7;

    private static final class Follower {
        private final KeyRange range;
        private final Duration wait;
        private Optional<SequenceNumber> position = Optional.empty();
        private boolean isRefused;

        private Follower(KeyRange range, Duration wait) {
            this.range = range;
            this.wait = wait;
        }
    }

    private final World world;
    private final Randomness random;
    private final SessionRun driver;
    private final List<Follower> followers = new ArrayList<>();
    private final Map<Long, Follower> open = new TreeMap<>();
    private long lastTicket;
    private boolean isStopped;

    SimWatcher(World world, ClientId client, ServiceOnMap.Shape shape) {
        this.world = world;
        this.random = world.seed().stream("watcher", client.value());
        this.driver = new SessionRun(world, client, SESSION, this);
        KeyRange common = shape.randomRange(random);
        for (int count = random.between(1, 4); count > 0; count--) {
            KeyRange keys = random.chance(SHARE_ON_COMMON_RANGE) ? common : shape.randomRange(random);
            followers.add(new Follower(keys, Duration.ofMillis(random.pick(WAIT_MILLIS))));
        }
    }

    SessionRun driver() {
        return driver;
    }

    void start() {
        followers.forEach(this::watchSoon);
    }

    private void watchSoon(Follower follower) {
        long pause = follower.wait.isZero() || random.chance(0.2) ? random.between(0, LONGEST_PAUSE_NANOS) : 0;
        world.scheduler().after(pause, () -> watch(follower));
    }

    private void watch(Follower follower) {
        if (isStopped) {
            return;
        }
        long ticket = ++lastTicket;
        open.put(ticket, follower);
        driver.watch(new ClientEvent.Watch(ticket, follower.range, follower.position, follower.wait));
        if (!open.containsKey(ticket)) {
            world.coverage().count("watch is answered from another's changes");
        } else if (random.chance(SHARE_CANCELLED)) {
            world.scheduler().after(random.between(0, LONGEST_PAUSE_NANOS), () -> cancel(ticket));
        }
    }

    private void cancel(long ticket) {
        if (open.containsKey(ticket)) {
            driver.cancelWatch(ticket);
            watchSoon(open.remove(ticket));
        }
    }

    @Override
    public void watched(long ticket, MapChanges told) {
        Follower follower = open.remove(ticket);
        follower.position = Optional.of(told.position());
        follower.isRefused = false;
        watchSoon(follower);
    }

    @Override
    public void ended(long ticket, Optional<Result> result) {
        open.get(ticket).isRefused = result.isPresent();
        watchSoon(open.remove(ticket));
    }

    /** Whether it was told about all of its permitted ranges up to this position. */
    boolean hasReached(SequenceNumber position) {
        return followers.stream()
                .filter(follower -> !follower.isRefused)
                .allMatch(follower ->
                        follower.position.filter(at -> !position.isAfter(at)).isPresent());
    }

    void stop() {
        isStopped = true;
        List.copyOf(open.keySet()).forEach(this::cancel);
        driver.close();
    }
}
