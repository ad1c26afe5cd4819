package dev.quorate.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Clusters and data of the levels that {@linkplain Versions#awaitsRaise await a raise}, at which no cluster can be created. */
public final class OldLevels {
    private OldLevels() {}

    /** Starts a new cluster at a level. Below {@link Versions#oldestLevel}, it can be reconfigured, but serves no calls. */
    public static TestCluster open(TestClusterBuilder builder, int level) {
        TestCluster cluster = builder.manualStart().open();
        try {
            set(cluster, level);
            cluster.startAll();
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Gives a cluster that has never been started this level, and service version 0. */
    public static void set(TestCluster cluster, int level) {
        ClusterConfig config = cluster.config();
        Versions versions = new Versions(level, 0);
        try {
            DurableWrite.FOLDER_FILE.replace(
                    cluster.folder().configFile(), config.withVersions(versions).toYaml());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Checks that a call is refused with the advice for a cluster at this level. */
    public static void requireAdvice(int level, CompletableFuture<?> call) {
        InvocationException refusal = assertInstanceOf(
                InvocationException.class,
                assertThrows(CompletionException.class, call::join).getCause());
        assertEquals(InvocationException.Reason.REFUSED, refusal.reason());
        assertEquals(new Versions(level, 0).raiseAdvice(), refusal.getMessage());
    }

    /** If a running cluster awaits a raise, checks that it refuses a call, and raises it. */
    public static void raiseIfAwaited(TestCluster cluster) {
        Versions versions = cluster.config().versions();
        if (versions.awaitsRaise()) {
            requireAdvice(versions.level(), cluster.client(0).invoke(new byte[0]));
            cluster.change(ClusterChange::raiseLevel);
        }
    }

    /** Raises a running cluster to the newest level. */
    public static void raiseToNewest(TestCluster cluster) {
        raiseIfAwaited(cluster);
        while (cluster.config().versions().level() < Versions.newestLevel()) {
            cluster.change(ClusterChange::raiseLevel);
        }
    }

    /**
     * Wraps a service so that it writes old data: while the cluster is at {@link Versions#oldestLevel}, one client's calls run under the
     * rules of a lower level. A raise ends that.
     */
    public static ReplicatedService writingAt(int level, int client, ReplicatedService service) {
        return new ForwardingService(service) {
            @Override
            public boolean mayWatch(ClientId client, KeyRange range) {
                return true;
            }

            @Override
            public byte[] execute(Operation operation) throws Exception {
                CallRules rules = operation.rules();
                boolean isOld = operation.client().value() == client && rules.level() == Versions.oldestLevel();
                return super.execute(isOld ? operation.withRules(new CallRules(level, rules.limits())) : operation);
            }
        };
    }
}
