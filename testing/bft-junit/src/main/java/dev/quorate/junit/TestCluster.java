package dev.quorate.junit;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Limit;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicatedService;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Real replicas of a service in the test's process, with sockets and stores. It needs {@code bft-transport} on the class path.
 *
 * <pre>
 * &#64;RegisterExtension
 * final TestCluster cluster = TestCluster.of(Ledger::new).build();
 * </pre>
 *
 * <p>In an instance field, each test gets a new cluster. In a static field, the tests of the class share one. Without the
 * extension, use {@link TestClusterBuilder#open()} in a try-with-resources statement.
 *
 * <p>Methods name a replica by its {@linkplain ClusterConfig.ReplicaInfo#number number}; the first is 0. A replica that
 * <em>halts</em>, which means that it stops because of a failure, fails the test with the cause. So does divergence without a
 * quorum (a <em>split</em>), in which more than <i>f</i> replicas differ from the others, unless the test begins to repair it by
 * stopping a replica within 30 seconds. Either failure closes all clients, so that no call waits for its timeout. A wait fails
 * with an {@link AssertionError} after two minutes. An {@link java.io.IOException} is thrown as an
 * {@link java.io.UncheckedIOException}.
 *
 * <p>Thread-safe, but only one thread at a time may start or stop replicas.
 *
 * <p>Replicas listen on ports from 10000 to 19999, which cannot be chosen and are reserved against other builds on the machine.
 * Unlike a power failure, {@link #kill} loses nothing that a replica has written to its files.
 */
public final class TestCluster
        implements AutoCloseable,
                BeforeAllCallback,
                BeforeEachCallback,
                TestExecutionExceptionHandler,
                AfterEachCallback,
                AfterAllCallback {
    private record Parts(ClusterFiles clusterFiles, Clients clients, Halts halts, Replicas replicas) {}

    private final Plan plan;

    /** Null unless the cluster is open. */
    private volatile Parts parts;

    /** The id of the class or the test that has opened the cluster, and will close it. */
    private volatile String owner;

    TestCluster(Plan plan) {
        this.plan = plan;
    }

    /**
     * Returns a builder for a cluster of the given service.
     *
     * @param service creates a new instance, in its initial state, for each start of a replica
     */
    public static TestClusterBuilder of(Supplier<? extends ReplicatedService> service) {
        return new TestClusterBuilder(service);
    }

    // --- clients

    /** Returns the client with this id, which is the same instance until it is closed. Closing the cluster closes it too. */
    public BftClient client(int id) {
        parts().halts.check();
        return parts().clients.shared(id);
    }

    /** Connects another client with this id, in its own session. Closing the cluster closes it too. */
    public BftClient connect(int id) {
        parts().halts.check();
        return parts().clients.connect(id);
    }

    /**
     * Reconfigures the running cluster as its administrators, and returns the new configuration once it is in effect.
     *
     * @throws java.util.concurrent.CompletionException if the replicas refuse the reconfiguration, or it times out
     */
    public ClusterConfig change(UnaryOperator<ClusterChange> change) {
        return parts().clients.change(change);
    }

    // --- accessors

    /** Returns the cluster directory, which holds the configuration, all keys and the stores. */
    public ClusterFolder folder() {
        return parts().clusterFiles.folder();
    }

    /** Returns the configuration in the cluster directory, which the replicas keep up to date. */
    public ClusterConfig config() {
        return parts().clusterFiles.config();
    }

    /** Returns the most recently started instance of a replica, which may have stopped since. */
    public Replica replica(int number) {
        return parts().replicas.get(number).replica;
    }

    /** Returns the running replicas, ordered by number. */
    public List<Replica> replicas() {
        return parts().replicas.running().stream()
                .<Replica>map(run -> run.replica)
                .toList();
    }

    /** Returns a replica's service. Read it only after {@link #awaitCaughtUp}, while no call is in flight; never change it. */
    public ReplicatedService service(int number) {
        return parts().replicas.get(number).service;
    }

    /** Returns the primary's number, according to the running replicas that are not isolated. */
    public int primary() {
        return parts().replicas
                .primary()
                .orElseThrow(() -> new IllegalStateException("No replica is reachable: start or reconnect one"));
    }

    // --- one replica

    /** Starts a replica on its store, with the cluster's current version of the service. Does not wait until it has caught up. */
    public Replica start(int number) {
        return start(number, parts().replicas.newService());
    }

    /** Starts a replica with another service, for this start only. */
    public Replica start(int number, ReplicatedService service) {
        return start(number, service, builder -> {});
    }

    /**
     * Starts a replica with another service and with further options, which apply after those of {@link
     * TestClusterBuilder#eachReplica}.
     */
    public Replica start(int number, ReplicatedService service, Consumer<Replica.Builder> options) {
        return parts().replicas.start(number, Objects.requireNonNull(service), options);
    }

    /** Shuts a replica down gracefully, first having the cluster take a checkpoint. Does nothing if it has stopped. */
    public void stop(int number) {
        parts().replicas.stop(parts().replicas.get(number));
    }

    /** Stops a replica without a checkpoint, so that its next start replays its log. Does nothing if it has stopped. */
    public void kill(int number) {
        parts().replicas.kill(parts().replicas.get(number));
    }

    /** {@linkplain #stop Stops} a replica, and {@linkplain #start(int) starts} it again. */
    public Replica restart(int number) {
        stop(number);
        return start(number);
    }

    /** Closes a replica's connections to peers and clients, and allows no new ones until it is reconnected or restarted. */
    public void isolate(int number) {
        parts().replicas.setIsolated(parts().replicas.get(number), true);
    }

    /** Reconnects an isolated replica. Does not wait until the replica has caught up. */
    public void reconnect(int number) {
        parts().replicas.setIsolated(parts().replicas.get(number), false);
    }

    // --- all replicas

    /** Starts the replicas that are not running, and waits until all are connected and have caught up. */
    public void startAll() {
        parts().replicas.startAll();
    }

    /** Starts the replicas that are not running with another version of the service, which later starts use, too. */
    public void startAll(Supplier<? extends ReplicatedService> version) {
        parts().replicas.use(Objects.requireNonNull(version));
        startAll();
    }

    /**
     * Reconnects all isolated replicas, and stops the running replicas at a checkpoint, so that none has anything to replay. If
     * fewer than a quorum run, they stop without one. No call may be in flight.
     */
    public void stopAll() {
        parts().replicas.stopAll();
    }

    /** {@linkplain #kill Kills} all replicas. */
    public void killAll() {
        parts().replicas.lookForSplitAtEnd();
        parts().replicas.killAll();
    }

    /**
     * Performs an offline upgrade: {@linkplain #stopAll stops} all replicas, and starts them on their stores with another
     * version. Clients stay open.
     */
    public void upgrade(Supplier<? extends ReplicatedService> version) {
        Objects.requireNonNull(version);
        stopAll();
        startAll(version);
    }

    /**
     * Performs a rolling upgrade, restarting one replica at a time with new code. That code must behave like the old until the
     * test {@linkplain ClusterChange#raiseServiceVersion raises the service version}.
     */
    public void upgradeInTurn(Supplier<? extends ReplicatedService> code) {
        upgradeInTurn(code, () -> {});
    }

    /**
     * Performs a rolling upgrade with calls between the steps, while old and new code run side by side. It fails as soon as the
     * replicas refuse each other, or reach different results or states.
     *
     * @param calls run after each replica's restart
     */
    public void upgradeInTurn(Supplier<? extends ReplicatedService> code, Runnable calls) {
        parts().replicas.use(Objects.requireNonNull(code));
        awaitCaughtUp();
        for (ClusterConfig.ReplicaInfo replica : config().replicas()) {
            restart(replica.number());
            requireInStep(replica.number());
            calls.run();
            requireInStep(replica.number());
        }
    }

    private void requireInStep(int upgraded) {
        await("replica " + upgraded + " to work with the others", () -> {
            for (Replica replica : replicas()) {
                replica.status().trouble().ifPresent(trouble -> {
                    throw new AssertionError("The new code of replica " + upgraded + " cannot run beside the old code. "
                            + replica.id() + ": " + trouble);
                });
            }
            return replica(upgraded).status().health().isReady();
        });
        awaitCaughtUp();
    }

    // --- time

    /**
     * Moves the clocks of all replicas forward, and with them the agreed time of later calls. This holds for replicas that start
     * later, too. The clocks keep running, and no timeout of a replica or a client fires because of it. No call may be in flight.
     * Timers that become due fire soon afterwards.
     */
    public void advance(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("the agreed time never goes back: pass a positive duration");
        }
        parts().replicas.advance(time);
    }

    // --- waiting

    /** Waits until every running replica that is not isolated has executed everything that any replica has executed so far. */
    public void awaitCaughtUp() {
        parts().replicas.awaitCaughtUp();
    }

    /** Waits for a condition. A failure says {@code what} was awaited, and shows each replica's status. */
    public void await(String what, BooleanSupplier condition) {
        parts().replicas.await(what, condition);
    }

    /** Allows replicas to halt from now on without failing the test. */
    public void allowHalts() {
        parts().halts.allow();
    }

    /** Allows divergence without a quorum (a split) from now on without failing the test. */
    public void allowSplits() {
        parts().halts.allowSplits();
    }

    /** Waits until a replica has halted, and returns the cause. Call {@link #allowHalts} before it can halt. */
    public Throwable awaitHalt(int number) {
        Replicas.Run run = parts().replicas.get(number);
        CompletableFuture<Throwable> cause = run.replica.failure().toCompletableFuture();
        await("replica " + number + " to halt", () -> cause.isDone() && !run.replica.isRunning());
        return cause.join();
    }

    // --- opening and closing

    private Parts parts() {
        Parts open = parts;
        if (open == null) {
            throw new IllegalStateException("The cluster is not open. Put @RegisterExtension on its field and use it"
                    + " inside a test, or create it with open() instead of build()");
        }
        return open;
    }

    void open() {
        Services services = new Services(plan.service());
        ClusterFiles clusterFiles = ClusterFiles.open(plan, services::newestVersions);
        Clients clients = new Clients(clusterFiles, plan.choices().limits().get(Limit.CLIENT_TIMEOUT));
        Halts halts = new Halts(clients::closeAll);
        parts = new Parts(clusterFiles, clients, halts, new Replicas(clusterFiles, plan, services, halts));
        try {
            if (plan.startsReplicas()) {
                startAll();
            }
        } catch (RuntimeException | Error e) {
            release();
            throw e;
        }
    }

    /**
     * Closes all clients and replicas, and deletes a temporary directory. In any other directory the replicas
     * {@linkplain #stopAll stop at a checkpoint}, so that another version can open it. Further calls do nothing.
     *
     * @throws AssertionError if a replica has halted or the replicas still diverge without a quorum, and that was not allowed
     */
    @Override
    public void close() {
        Parts open = parts;
        if (open == null) {
            return;
        }
        try {
            open.replicas.failIfSplit();
            open.clients.closeAll();
            if (!open.clusterFiles.isTemporary()) {
                stopAll();
            }
        } finally {
            release();
        }
        open.halts.check();
    }

    private void release() {
        Parts open = parts();
        parts = null;
        open.replicas.release();
        open.clusterFiles.close();
    }

    // --- called by JUnit

    @Override
    public void beforeAll(ExtensionContext context) {
        beforeEach(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        if (owner == null) {
            owner = context.getUniqueId();
            if (parts == null) {
                open();
            }
        }
    }

    /** A halt or a split explains the failure better than the exception of a client that was closed because of it. */
    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable thrown) throws Throwable {
        Optional.ofNullable(parts).ifPresent(open -> open.replicas.failIfSplit());
        Optional<AssertionError> halt = Optional.ofNullable(parts).flatMap(open -> open.halts.failure());
        halt.ifPresent(failure -> failure.addSuppressed(thrown));
        throw halt.isPresent() ? halt.get() : thrown;
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (context.getUniqueId().equals(owner)) {
            owner = null;
            close();
        } else if (parts != null) {
            parts().replicas.failIfSplit();
            parts().halts.check();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        afterEach(context);
    }
}
