package dev.quorate.monitor;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.InvocationException;
import dev.quorate.core.MapStatistics;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.SupportedVersions;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A client of four replicas that say what a test tells them to. From one look to the next they execute 100 batches, with 32 calls each. One that
 * catches up is far behind, and executes 400.
 */
final class ScriptedCluster implements BftClient {
    private final Map<ReplicaId, ReplicaHealth> health = new TreeMap<>();
    private ClusterConfig config;
    private long looks;

    ScriptedCluster(Path folder) throws IOException {
        List<String> addresses = List.of("127.0.0.1:7000", "127.0.0.1:7001", "127.0.0.1:7002", "127.0.0.1:7003");
        config = ClusterFolder.create(folder, Choices.of(Protocol.PBFT), addresses, 1, Versions.newest(0))
                .config();
        config.replicas().forEach(replica -> health.put(replica.id(), ReplicaHealth.READY));
    }

    synchronized void set(int replica, ReplicaHealth next) {
        health.put(new ReplicaId(replica), next);
    }

    synchronized void enter(ClusterConfig next) {
        config = next;
    }

    @Override
    public synchronized ClusterConfig cluster() {
        return config;
    }

    @Override
    public synchronized Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
        looks++;
        Map<ReplicaId, CompletableFuture<ReplicaStatus>> answers = new TreeMap<>();
        health.forEach((id, own) -> answers.put(
                id,
                own == ReplicaHealth.NO_ANSWER
                        ? new CompletableFuture<>()
                        : CompletableFuture.completedFuture(status(id, own))));
        return answers;
    }

    private ReplicaStatus status(ReplicaId id, ReplicaHealth own) {
        SequenceNumber at = new SequenceNumber(own == ReplicaHealth.CATCHING_UP ? 400 * looks : 100_000 + 100 * looks);
        List<ReplicaId> peers =
                health.keySet().stream().filter(peer -> !peer.equals(id)).toList();
        MapStatistics map = new MapStatistics(500, 3 << 29, 0, 0, 2048, 1 << 20, 2, id.value() == 1 ? 1 : 0, false);
        return new ReplicaStatus(
                id,
                View.ZERO,
                new ReplicaId(0),
                at,
                at,
                new SequenceNumber(at.value() / 64 * 64),
                0,
                peers,
                1,
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                false,
                Optional.of(map),
                config.epoch().code(),
                SupportedVersions.FIRST,
                own,
                peers,
                Optional.empty(),
                ReplicaStatus.Details.NONE.withCalls(32 * at.value()));
    }

    @Override
    public CompletableFuture<ClusterConfig> change(SignedChange change) {
        return CompletableFuture.failedFuture(InvocationException.refused(new byte[0]));
    }

    @Override
    public CompletableFuture<byte[]> invoke(byte[] operation) {
        throw new AssertionError("the dashboard does not know the service");
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] operation) {
        throw new AssertionError("the dashboard does not know the service");
    }

    @Override
    public void close() {}
}
