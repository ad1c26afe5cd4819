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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The smallest cluster of the sample store that tolerates a fault, with all defaults: TLS, signed, synced and monitored. */
final class QuorateCluster implements Contender, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** As often as the starter's readiness probe. Prometheus usually asks less often. */
    private static final long SCRAPE_MILLIS = 5000;

    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ScheduledExecutorService monitor = Executors.newSingleThreadScheduledExecutor();
    private final List<Future<?>> scrapes = new ArrayList<>();

    private final LocalCluster cluster;
    private final List<Member> members = new ArrayList<>();
    private final List<KvClient> clients = new ArrayList<>();
    private volatile long lastPutNanos = System.nanoTime();
    private volatile Optional<IOException> scrapeFailure = Optional.empty();

    QuorateCluster(Protocol protocol, boolean hasProbes) throws IOException {
        LocalCluster.Plan plan = LocalCluster.Plan.of(
                protocol, ProtocolName.smallestCluster(protocol), CONNECTIONS, ReplicaProcess.FULL_SPEED);
        cluster = LocalCluster.create("compare-quorate-", hasProbes ? plan : plan.withoutProbes());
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
        if (cluster.plan().hasProbes()) {
            for (ReplicaProcess replica : cluster.all()) {
                replica.awaitListening();
                scrapes.add(monitor.scheduleAtFixedRate(
                        () -> scrape(replica),
                        scrapes.size() * SCRAPE_MILLIS / config.n(),
                        SCRAPE_MILLIS,
                        TimeUnit.MILLISECONDS));
            }
        }
    }

    /** Only under load, so that the other contenders do not pay for it. */
    private void scrape(ReplicaProcess replica) {
        try {
            if (System.nanoTime() - lastPutNanos < IDLE_NANOS) {
                replica.get("ready");
                replica.get("metrics");
            }
        } catch (IOException e) {
            scrapeFailure = Optional.of(e);
        }
    }

    @Override
    public String name() {
        return cluster.plan().hasProbes() ? "Quorate" : "no probes";
    }

    @Override
    public List<Member> members() {
        return members;
    }

    @Override
    public void awaitReady() throws IOException, InterruptedException {
        cluster.awaitReady(clients.get(0).bft());
        if (scrapeFailure.isPresent()) {
            throw new IOException(
                    "cannot scrape a replica: " + scrapeFailure.get().getMessage(), scrapeFailure.get());
        }
    }

    @Override
    public CompletableFuture<Void> put(int connection, byte[] key, byte[] value) {
        lastPutNanos = System.nanoTime();
        return clients.get(connection).put(Bytes.wrap(key), Bytes.wrap(value));
    }

    @Override
    public void close() {
        try (cluster) {
            monitor.shutdownNow();
            clients.forEach(KvClient::close);
        }
    }
}
