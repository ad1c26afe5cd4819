package dev.quorate.gateway.http;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.client.Failures;
import dev.quorate.core.runtime.SigningClient;
import dev.quorate.crypto.Bytes;
import dev.quorate.gateway.api.Futures;
import dev.quorate.operator.cli.ReadSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether a gateway can serve now, and whether it ever will again. One thread calls {@link #check}; any may call the rest. */
final class Health {
    private static final Logger LOG = LoggerFactory.getLogger(Health.class);

    /** A thread that gets no further for this many checks is blocked. Checks are the clock, so a paused process is not. */
    static final int PATIENCE_CHECKS = 20;

    /** A client that has missed the rotation of its key takes up to ten seconds to find the new one. */
    private static final int MOST_KEY_REFUSALS = 5;

    private final BftClient client;
    private final Optional<LocalSource> local;
    private final LongSupplier largeResults;
    private final AtomicReference<String> failure = new AtomicReference<>();
    private volatile Optional<String> notReady = Optional.of("the gateway is starting");
    private volatile Optional<String> noLocalReads = notReady;
    private volatile boolean isDraining;
    private CompletableFuture<?> inspection = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> readCheck = CompletableFuture.completedFuture(null);
    private int checksInInspection;
    private volatile int keyRefusalsInARow;

    Health(BftClient client, Optional<LocalSource> local, LongSupplier largeResults) {
        this.local = local;
        this.largeResults = largeResults;
        this.client = client;
    }

    /** Only a restart can help. The first reason stays. */
    void fail(String why) {
        failure.compareAndSet(null, why);
    }

    Optional<String> failure() {
        return Optional.ofNullable(failure.get());
    }

    /** The gateway still serves, but asks its callers to go elsewhere. */
    void drain() {
        isDraining = true;
        LOG.info("Not ready: the gateway stops when its callers have left");
    }

    /** Where the cluster stands now, in words. A reply does not name its call's position, but that is no later than this one. */
    CompletableFuture<String> position() {
        List<CompletableFuture<Long>> executed = client.inspect().values().stream()
                .map(answer -> answer.handle(
                        (status, _) -> status == null ? -1 : status.executed().value()))
                .toList();
        return CompletableFuture.allOf(executed.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> executed.stream()
                        .map(CompletableFuture::join)
                        .sorted(Comparator.reverseOrder())
                        .skip(client.cluster().f()) // So many may lie.
                        .findFirst()
                        .filter(position -> position >= 0)
                        .map(position -> "at position " + position + " or shortly before")
                        .orElse("at an unknown position"));
    }

    boolean isDraining() {
        return isDraining;
    }

    Optional<String> whyNotReady() {
        return whyNotServing().or(() -> notReady).or(() -> local.flatMap(source -> noLocalReads));
    }

    Optional<String> whyNotReadable() {
        return whyNotServing().or(() -> local.isPresent() ? noLocalReads : notReady);
    }

    private Optional<String> whyNotServing() {
        return failure().or(() -> isDraining ? Optional.of("the gateway is stopping") : Optional.empty());
    }

    /**
     * Asks the replicas for their status, unless the last question is still open. Returns at once. It must not watch the cluster,
     * because local reads would then wait for the position that it has learnt.
     */
    void check() {
        if (local.isPresent() && readCheck.isDone()) {
            readCheck = ReadSource.probe(local.get().view()).thenAccept(why -> noLocalReads = why);
        }
        signerFailure().ifPresent(why -> setNotReady(Optional.of(why)));
        if (!inspection.isDone()) {
            if (++checksInInspection > PATIENCE_CHECKS) {
                fail("its client thread is blocked");
            }
            return;
        }
        checksInInspection = 0;
        AtomicReference<String> keyRefusal = new AtomicReference<>();
        Map<ReplicaId, ReplicaStatus> answers = new ConcurrentHashMap<>();
        CompletableFuture<?>[] asked = client.inspect().entrySet().stream()
                .map(each -> each.getValue().handle((status, thrown) -> {
                    closure(thrown).ifPresent(this::fail);
                    keyRefusal(client, thrown).ifPresent(keyRefusal::set);
                    return status == null ? null : answers.put(each.getKey(), status);
                }))
                .toArray(CompletableFuture<?>[]::new);
        // A status may be late because it waits behind large results, which show that the cluster works.
        long before = largeResults.getAsLong();
        int refusals = keyRefusalsInARow + 1;
        inspection = CompletableFuture.allOf(asked).thenRun(() -> {
            keyRefusalsInARow = keyRefusal.get() == null ? 0 : refusals;
            if (keyRefusalsInARow > MOST_KEY_REFUSALS) {
                fail(keyRefusal.get());
            }
            setNotReady(signerFailure().or(() -> judge(answers, largeResults.getAsLong() > before)));
        });
    }

    private Optional<String> signerFailure() {
        return client instanceof SigningClient signing
                ? signing.probeSigner().map(Throwable::getMessage)
                : Optional.empty();
    }

    private Optional<String> judge(Map<ReplicaId, ReplicaStatus> answers, boolean mayBeLate) {
        if (mayBeLate && answers.isEmpty()) {
            return Optional.empty();
        }
        ClusterConfig config = client.cluster();
        ClusterHealth cluster = ClusterHealth.of(config, answers);
        if (!mayBeLate && !cluster.isServing()) {
            return Optional.of("the gateway reaches too few working replicas: run the status command");
        }
        // If the replica has left, the local read says so.
        return local.flatMap(source -> config.replicaNumbered(source.replica()))
                .map(replica -> cluster.health(replica.id()))
                .filter(health -> !health.isServing() && !(mayBeLate && health == ReplicaHealth.NO_ANSWER))
                .map(health ->
                        "reads from replica " + local.orElseThrow().replica() + " may be old: " + health.description());
    }

    private synchronized void setNotReady(Optional<String> next) {
        if (!next.equals(notReady) && failure().isEmpty()) {
            next.ifPresentOrElse(why -> LOG.warn("Not ready: {}", why), () -> LOG.info("Ready"));
        }
        notReady = next;
    }

    /**
     * Why the cluster does not admit a client's key; empty if it does, or does not answer. A client whose key was revoked while it
     * was away never closes, and only its timeouts tell of that. A watch asks without having anything ordered.
     */
    static CompletableFuture<Optional<String>> keyRefusal(BftClient client) {
        return client.watch(KeyRange.withPrefix(Bytes.EMPTY))
                .handle((position, thrown) -> keyRefusal(client, thrown).or(() -> closure(thrown)));
    }

    private static Optional<String> keyRefusal(BftClient client, Throwable thrown) {
        int refusing = Futures.unwrap(thrown) instanceof InvocationException e ? Failures.keyRefusals(e) : 0;
        return refusing == 0
                        || refusing < client.cluster().n() - client.cluster().f()
                ? Optional.empty()
                : Optional.of(
                        "the replicas do not admit this client's key: give the gateway the current cluster.yaml, and a key from it");
    }

    private static Optional<String> closure(Throwable thrown) {
        return Futures.unwrap(thrown) instanceof InvocationException e
                        && e.reason() == InvocationException.Reason.CLOSED
                ? Optional.of(e.getMessage())
                : Optional.empty();
    }
}
