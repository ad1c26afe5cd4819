package dev.quorate.benchmark.etcd;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.shared.Connections;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The smallest cluster of the sample store that tolerates a fault, with all defaults: TLS, signed and synced. */
final class QuorateCluster implements Contender, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final LocalCluster cluster;
    private final List<Member> members = new ArrayList<>();
    private final List<KvClient> clients = new ArrayList<>();

    QuorateCluster(Protocol protocol) throws IOException {
        cluster = LocalCluster.create(
                "compare-quorate-",
                protocol,
                ProtocolName.smallestCluster(protocol),
                CONNECTIONS,
                ReplicaProcess.FULL_SPEED);
    }

    void start(SyncTracer tracer) throws IOException, InterruptedException {
        ClusterConfig config = Connections.withTimeout(cluster.config(), TIMEOUT);
        for (int number = 0; number < config.n(); number++) {
            ReplicaId id = new ReplicaId(number);
            Path trace = cluster.folder().path().resolve("syncs-" + number);
            cluster.start(id, cluster.folder(), tracer.prefix(trace));
            members.add(new Member(cluster.replica(id).pid(), trace));
        }
        while (clients.size() < CONNECTIONS) {
            KvClient client = cluster.folder().connect(config, clients.size());
            clients.add(client);
            cluster.awaitReady(client.bft());
        }
    }

    @Override
    public String name() {
        return "Quorate";
    }

    @Override
    public List<Member> members() {
        return members;
    }

    @Override
    public void awaitReady() throws IOException, InterruptedException {
        cluster.awaitReady(clients.get(0).bft());
    }

    @Override
    public CompletableFuture<Void> put(int connection, byte[] key, byte[] value) {
        return clients.get(connection).put(Bytes.wrap(key), Bytes.wrap(value));
    }

    @Override
    public void close() {
        try (cluster) {
            clients.forEach(KvClient::close);
        }
    }
}
