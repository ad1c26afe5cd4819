package dev.quorate.operator.cli;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.ConfigException;
import dev.quorate.core.InvocationException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/** Asks all replicas where they stand, and copes with those that do not answer. */
public final class StatusProbe {
    /** How long to wait until all are asked again: a question that met no connection is lost. */
    private static final long ROUND_MILLIS = 200;

    private static final long PAUSE_MILLIS = 20;

    /** An older answer says too little about a replica's health. */
    private static final Duration FRESH = Duration.ofSeconds(2);

    /** The first handshakes may take this many times as long as making the client did. */
    private static final int WARM_UP_FACTOR = 4;

    private StatusProbe() {}

    /** Makes a client. */
    interface Connector {
        BftClient connect() throws IOException;
    }

    /**
     * Makes a client, and waits until a quorum has answered it once. On a busy machine, a new JVM needs many seconds for that, which
     * must not count against the replicas. So the limit of this wait follows from how slow this process has just been.
     */
    static BftClient warmedUp(Connector connector) throws IOException, InterruptedException {
        long began = System.nanoTime();
        BftClient client = connector.connect();
        ClusterConfig config = client.cluster();
        try {
            ask(
                    client,
                    Duration.ofNanos(System.nanoTime() - began).multipliedBy(WARM_UP_FACTOR),
                    config.protocol().quorum(config.n()));
            return client;
        } catch (InterruptedException e) {
            client.close();
            throw e;
        }
    }

    /**
     * Asks again and again until the cluster's health is as wanted, or the time is up.
     *
     * @return the last answers, all from one epoch
     */
    public static SortedMap<ReplicaId, ReplicaStatus> askUntil(
            BftClient client, Duration timeout, Predicate<ClusterHealth> wanted) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            SortedMap<ReplicaId, ReplicaStatus> answers = ask(client, FRESH);
            ClusterConfig config = client.cluster();
            // In another epoch, an id may name another replica.
            answers.values().removeIf(status -> status.epoch() != config.epoch().code());
            if (wanted.test(ClusterHealth.of(config, answers)) || System.nanoTime() - deadline >= 0) {
                return answers;
            }
            Thread.sleep(ROUND_MILLIS);
        }
    }

    /** The latest answers, by replica: returns when all have answered, or else after {@code timeout}. */
    public static SortedMap<ReplicaId, ReplicaStatus> ask(BftClient client, Duration timeout)
            throws InterruptedException {
        return ask(client, timeout, Integer.MAX_VALUE);
    }

    private static SortedMap<ReplicaId, ReplicaStatus> ask(BftClient client, Duration timeout, int enough)
            throws InterruptedException {
        SortedMap<ReplicaId, ReplicaStatus> answers = new ConcurrentSkipListMap<>();
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            Map<ReplicaId, CompletableFuture<ReplicaStatus>> asked = client.inspect();
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            awaitAll(keep(asked, answers), Math.min(left, ROUND_MILLIS));
            if (answers.size() >= Math.min(enough, asked.size()) || System.nanoTime() - deadline >= 0) {
                return new TreeMap<>(answers);
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    /** Asks the silent replicas once more, and returns why their connections are refused, where that is known. */
    public static Map<ReplicaId, String> refusals(BftClient client, Set<ReplicaId> answered) {
        Map<ReplicaId, String> reasons = new TreeMap<>();
        client.inspect().forEach((replica, answer) -> {
            if (!answered.contains(replica)
                    && answer.handle((status, failure) -> failure).join() instanceof InvocationException silence
                    && silence.getCause() instanceof ConfigException refusal) {
                reasons.put(replica, refusal.getMessage());
            }
        });
        return reasons;
    }

    /** Keeps each answer when it arrives, even after its round. The futures returned complete then, and never fail. */
    private static CompletableFuture<?>[] keep(
            Map<ReplicaId, CompletableFuture<ReplicaStatus>> asked, Map<ReplicaId, ReplicaStatus> answers) {
        return asked.entrySet().stream()
                .map(question -> question.getValue()
                        .thenAccept(status -> answers.put(question.getKey(), status))
                        .exceptionally(failure -> null))
                .toArray(CompletableFuture<?>[]::new);
    }

    private static void awaitAll(CompletableFuture<?>[] all, long millis) throws InterruptedException {
        try {
            CompletableFuture.allOf(all).get(Math.max(1, millis), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            // Then those that have answered count.
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }
}
