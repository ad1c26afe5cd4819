package dev.quorate.junit;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.runtime.ControlledReplica;
import dev.quorate.crypto.threads.Schedulers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The replicas of an open cluster, by number. Thread-safe, but only one thread at a time may start or stop them. */
final class Replicas {
    /** Only ends a test that has failed, so it is far beyond what a slow machine needs. */
    static final Duration LONGEST_WAIT = Duration.ofMinutes(2);

    private static final long POLL_MILLIS = 5;
    private static final int ATTEMPTS_TO_STOP = 5;
    private static final ScheduledExecutorService TIMER = Schedulers.named("quorate-test-splits");
    private static final Duration LAST_EXECUTIONS = Duration.ofSeconds(5);

    /** One run of a replica, from its start to its stop. */
    static final class Run {
        final int number;
        final ControlledReplica replica;
        final ReplicatedService service;
        volatile boolean isIsolated;

        Run(int number, ControlledReplica replica, ReplicatedService service) {
            this.number = number;
            this.replica = replica;
            this.service = service;
        }
    }

    private final ClusterFiles clusterFiles;
    private final Halts halts;
    private final Future<?> splitWatch;
    private final ObjIntConsumer<Replica.Builder> options;
    private final Map<Integer, Run> latest = new ConcurrentSkipListMap<>();

    /** The highest position that any run is known to have reached. */
    private final AtomicLong reached = new AtomicLong();

    private volatile Supplier<? extends ReplicatedService> version;
    private volatile Duration clocksAhead = Duration.ZERO;

    Replicas(ClusterFiles clusterFiles, Plan plan, Services services, Halts halts) {
        this.clusterFiles = clusterFiles;
        this.halts = halts;
        this.options = plan.options();
        this.version = services;
        // A call whose results differ would otherwise wait for its timeout.
        this.splitWatch = TIMER.scheduleWithFixedDelay(this::lookForSplit, 1, 1, TimeUnit.SECONDS);
    }

    void lookForSplit() {
        halts.lookForSplit(latest.values().stream().map(run -> run.replica).toList(), clusterFiles::config);
    }

    /** A call returns before all replicas have executed it. The wait for them is short, because a test may end with some that cannot. */
    void lookForSplitAtEnd() {
        long start = System.nanoTime();
        while (System.nanoTime() - start < LAST_EXECUTIONS.toNanos()
                && Splits.mayFollow(reachable().stream().map(run -> run.replica).toList())) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
        lookForSplit();
    }

    /** At the end of a test. */
    void failIfSplit() {
        lookForSplitAtEnd();
        halts.failIfSplit();
    }

    Run get(int number) {
        Run run = latest.get(number);
        if (run == null) {
            ClusterFolder.replica(clusterFiles.config(), number); // Lists the numbers if there is no such replica.
            throw new IllegalStateException("Replica " + number + " was never started: call start(" + number + ")");
        }
        return run;
    }

    List<Run> running() {
        return latest.values().stream().filter(run -> run.replica.isRunning()).toList();
    }

    private List<Run> reachable() {
        return running().stream().filter(run -> !run.isIsolated).toList();
    }

    // --- starting

    ReplicatedService newService() {
        return version.get();
    }

    Replica start(int number, ReplicatedService service, Consumer<Replica.Builder> more) {
        requireUnused(service);
        Run before = latest.get(number);
        if (before != null) {
            if (before.replica.isRunning()) {
                throw new IllegalStateException("Replica " + number + " is running: stop or kill it first");
            }
            before.replica.kill(); // A replica that has halted still holds its store.
        }
        Replica started = ClusterFiles.unchecked(() -> clusterFiles.folder().start(number, service, builder -> {
            options.accept(builder, number);
            more.accept(builder);
        }));
        if (!(started instanceof ControlledReplica replica)) {
            started.close();
            throw new IllegalStateException("A TestCluster needs the runtime of dev.quorate:bft-transport");
        }
        replica.setClockAhead(clocksAhead);
        latest.put(number, new Run(number, replica, service));
        halts.watch(number, replica);
        return replica;
    }

    @SuppressWarnings("ReferenceEquality") // Equal services are fine.
    private void requireUnused(ReplicatedService service) {
        if (latest.values().stream().anyMatch(run -> run.service == service)) {
            throw new IllegalArgumentException(
                    "Each start of a replica needs a new instance of the service, as from MyService::new");
        }
    }

    void use(Supplier<? extends ReplicatedService> next) {
        version = next;
    }

    void startAll() {
        List<Integer> running = running().stream().map(run -> run.number).toList();
        startAll(clusterFiles.config().replicas().stream()
                .map(ReplicaInfo::number)
                .filter(number -> !running.contains(number))
                .toList());
    }

    /** A replica dials those with higher ids. If these listen already, its first attempt succeeds. */
    private void startAll(List<Integer> numbers) {
        for (int i = numbers.size() - 1; i >= 0; i--) {
            start(numbers.get(i), newService(), builder -> {});
        }
        await("all replicas to be connected", this::areConnected);
        awaitCaughtUp();
    }

    private boolean areConnected() {
        List<Run> runs = reachable();
        List<ReplicaId> ids = runs.stream().map(run -> run.replica.id()).toList();
        return runs.stream()
                .map(this::status)
                .allMatch(status -> ids.stream()
                        .allMatch(id -> id.equals(status.replica())
                                || status.connectedReplicas().contains(id)));
    }

    // --- stopping

    void stop(Run run) {
        status(run);
        run.replica.close();
    }

    void kill(Run run) {
        status(run);
        run.replica.kill();
    }

    /** As in an offline upgrade, repeats the stop until no replica has anything to replay. */
    void stopAll() {
        for (int attempt = 1; ; attempt++) {
            running().forEach(run -> setIsolated(run, false));
            ClusterConfig config = clusterFiles.config();
            boolean hasQuorum = running().size() >= config.protocol().quorum(config.n());
            if (hasQuorum) {
                awaitCaughtUp();
            }
            List<Run> runs = primaryLast();
            runs.forEach(this::stop);
            if (!hasQuorum || runs.stream().noneMatch(run -> run.replica.hasLeftReplay())) {
                return;
            } else if (attempt == ATTEMPTS_TO_STOP) {
                throw new AssertionError("The replicas stopped " + attempt + " times without a last checkpoint."
                        + " Close all clients that still make calls, and check that the service is deterministic");
            }
            startAll(runs.stream().map(run -> run.number).sorted().toList());
        }
    }

    void killAll() {
        primaryLast().forEach(run -> run.replica.kill());
    }

    /** The backups would change the view if the primary stopped before them. */
    private List<Run> primaryLast() {
        List<Run> runs = running();
        List<Run> primaries = runs.stream()
                .filter(run -> status(run).primary().equals(run.replica.id()))
                .toList();
        return runs.stream().sorted(Comparator.comparing(primaries::contains)).toList();
    }

    /** Releases all replicas, halted ones too. */
    void release() {
        splitWatch.cancel(false);
        latest.values().forEach(run -> run.replica.kill());
    }

    void setIsolated(Run run, boolean isolated) {
        run.isIsolated = isolated;
        try {
            if (isolated) {
                run.replica.isolate();
            } else {
                run.replica.reconnect();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    void advance(Duration time) {
        awaitCaughtUp(); // A replica refuses a proposal whose time is long past.
        clocksAhead = clocksAhead.plus(time);
        running().forEach(run -> run.replica.setClockAhead(clocksAhead));
    }

    // --- waiting

    private ReplicaStatus status(Run run) {
        ReplicaStatus status = run.replica.status();
        reached.accumulateAndGet(
                Math.max(status.executed().value(), status.stable().value()), Math::max);
        return status;
    }

    void awaitCaughtUp() {
        running().forEach(this::status);
        long position = reached.get();
        long epoch = clusterFiles.config().epoch().number();
        await(
                "all replicas to reach position " + position,
                () -> reachable().stream()
                        .allMatch(run ->
                                run.replica.cluster().epoch().number() >= epoch && hasReached(status(run), position)));
    }

    private static boolean hasReached(ReplicaStatus status, long position) {
        return status.executed().value() >= position && status.rejoining().isEmpty();
    }

    /** The primary of the latest view that a reachable replica is in. */
    Optional<Integer> primary() {
        return reachable().stream()
                .map(this::status)
                .max(Comparator.comparing(ReplicaStatus::view))
                .map(status -> clusterFiles.config().replica(status.primary()).number());
    }

    void await(String what, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (true) {
            boolean holds = condition.getAsBoolean();
            halts.check(); // Afterwards, because a halt can make a condition on the running replicas true.
            if (holds) {
                return;
            } else if (System.nanoTime() - start > LONGEST_WAIT.toNanos()) {
                throw new AssertionError("Waited " + LONGEST_WAIT.toSeconds() + " s for " + what + describe());
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("Interrupted while waiting for " + what + describe(), e);
            }
        }
    }

    private String describe() {
        return latest.values().stream()
                .map(run -> "\n  replica " + run.number + (run.isIsolated ? ", isolated: " : ": ")
                        + (run.replica.isRunning() ? run.replica.status() : "stopped"))
                .collect(Collectors.joining());
    }
}
