package dev.quorate.benchmark.compare;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.sample.kv.FormatException;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.cli.Main;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.local.Wiring;
import dev.quorate.sample.kv.cli.shared.Connections;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** A cluster of the sample store, with all defaults: TLS, signed, synced and monitored. */
final class QuorateCluster implements Contender, AutoCloseable {
    /** The replica that answers local reads. */
    static final int OWN_REPLICA = 1;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** As often as the starter's readiness probe. Prometheus usually asks less often. */
    private static final long SCRAPE_MILLIS = 5000;

    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ScheduledExecutorService monitor = Executors.newSingleThreadScheduledExecutor();
    private final List<Future<?>> scrapes = new ArrayList<>();

    private final LocalCluster cluster;
    private final List<Member> members = new ArrayList<>();
    private final List<KvClient> clients = new ArrayList<>();
    private final Map<Integer, KvClient> localViews = new ConcurrentHashMap<>();
    private final LongAdder reads = new LongAdder();
    private final LongAdder alwaysOrdered = new LongAdder();
    private Optional<Gateway> gateway = Optional.empty();
    private volatile long lastCallNanos = System.nanoTime();
    private volatile Optional<IOException> scrapeFailure = Optional.empty();

    /** By replica id. */
    private List<KvFolder> folders;

    /** Takes over a cluster that has not started. */
    QuorateCluster(LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Creates the smallest cluster that tolerates a fault. */
    QuorateCluster(Protocol protocol, boolean hasProbes) throws IOException {
        LocalCluster.Plan plan = LocalCluster.Plan.of(
                protocol, ProtocolName.smallestCluster(protocol), CONNECTIONS, ReplicaProcess.FULL_SPEED);
        cluster = LocalCluster.create("compare-quorate-", hasProbes ? plan : plan.withoutProbes());
        allowLocalReads();
    }

    /** Call it before the start. */
    void allowLocalReads() {
        cluster.setProgram(
                Main.class.getName(),
                IntStream.range(0, cluster.plan().clients())
                        .mapToObj(id -> "--local-reader=" + id)
                        .toList());
    }

    /** Connects client 0 once more, over the links of {@link #OWN_REPLICA}. The caller closes it. */
    KvClient connectAtOwnSite() throws IOException {
        KvFolder site = folders.get(OWN_REPLICA);
        return cluster.folder().connect(Connections.withTimeout(site.config(), TIMEOUT), 0);
    }

    void start(SyncTracer tracer) throws IOException, InterruptedException {
        startReplicas(tracer);
        connect(cluster.plan().clients());
        if (cluster.plan().hasProbes()) {
            scheduleScrapes();
        }
    }

    /** Connects no client, and schedules no scrapes. */
    void startReplicas(SyncTracer tracer) throws IOException, InterruptedException {
        folders = Collections.nCopies(cluster.config().n(), cluster.folder());
        launch(tracer);
    }

    /** Starts each replica at a site of its own. Clients keep the cluster's timeout. */
    void start(ShapedLinks links) throws IOException, InterruptedException {
        folders = Wiring.reroute(
                cluster.folder(),
                (from, to) -> links.route(from.id().value(), to.id().value(), to.port()));
        List<ReplicaInfo> routed = new ArrayList<>();
        for (ReplicaInfo replica : cluster.config().replicas()) {
            int port = links.route(ShapedLinks.CLIENTS, replica.id().value(), replica.port());
            routed.add(new ReplicaInfo(replica.id(), replica.host(), port, replica.key()));
        }
        launch(SyncTracer.OFF);
        connect(
                cluster.plan().clients(),
                cluster.config().toBuilder().replicas(routed).build());
    }

    private void launch(SyncTracer tracer) throws IOException, InterruptedException {
        for (int number = 0; number < folders.size(); number++) {
            ReplicaId id = new ReplicaId(number);
            Path trace = cluster.folder().path().resolve("syncs-" + number);
            cluster.start(id, folders.get(number), tracer.prefix(trace));
            members.add(new Member(cluster.replica(id).pid(), trace));
        }
        for (ReplicaProcess replica : cluster.all()) {
            replica.awaitListening();
        }
    }

    /** Adds clients until there are {@code count}. */
    void connect(int count) throws IOException, InterruptedException {
        connect(count, Connections.withTimeout(cluster.folder().config(), TIMEOUT));
    }

    private void connect(int count, ClusterConfig config) throws IOException, InterruptedException {
        while (clients.size() < count) {
            KvClient client = cluster.folder().connect(config, clients.size());
            clients.add(client);
            cluster.awaitReady(client.bft());
        }
    }

    private void scheduleScrapes() {
        for (ReplicaProcess replica : cluster.all()) {
            scrapes.add(monitor.scheduleAtFixedRate(
                    () -> scrape(replica),
                    scrapes.size() * SCRAPE_MILLIS / members.size(),
                    SCRAPE_MILLIS,
                    TimeUnit.MILLISECONDS));
        }
    }

    /** Only under load, so that the other contenders do not pay for it. */
    private void scrape(ReplicaProcess replica) {
        try {
            if (System.nanoTime() - lastCallNanos < IDLE_NANOS) {
                replica.get("ready");
                replica.get("metrics");
            }
        } catch (IOException e) {
            scrapeFailure = Optional.of(e);
        }
    }

    /** Starts a gateway with the key of client 0. */
    void startGateway() throws IOException {
        gateway = Optional.of(new Gateway(cluster.folder().path()));
    }

    /** How many fast reads the clients have begun. */
    long reads() {
        return reads.sum();
    }

    /** How many other calls than writes and {@linkplain #getOrdered ordered reads} were ordered. */
    double ordered() throws IOException {
        return Scrape.highest(metrics(), "quorate_requests_executed_total ") - alwaysOrdered.sum();
    }

    KvClient client(int number) {
        return clients.get(number);
    }

    /** The metrics of the running replicas. */
    List<Scrape> metrics() throws IOException {
        List<Scrape> all = new ArrayList<>();
        for (ReplicaProcess replica : cluster.all()) {
            if (replica.isAlive()) {
                all.add(new Scrape(replica.get("metrics")));
            }
        }
        return all;
    }

    @Override
    public Gauges gauges() throws IOException {
        List<Scrape> all = metrics();
        return new Gauges(
                Scrape.highest(all, "quorate_view "),
                Scrape.highest(all, "jvm_memory_committed_bytes{area=\"heap\""),
                Scrape.highest(all, "quorate_link_busy_ratio "));
    }

    /** Kills the primary of the view that most replicas have reached, and returns its id. */
    ReplicaId killPrimary() throws IOException, InterruptedException {
        long[] views = metrics().stream()
                .mapToLong(replica -> (long) replica.sum("quorate_view "))
                .sorted()
                .toArray();
        ReplicaId primary = new View(views[(views.length - 1) / 2]).primary(members.size());
        cluster.replica(primary).kill();
        cluster.replica(primary).awaitEnd();
        return primary;
    }

    /** Stops a replica with SIGTERM if it runs, and starts it again. */
    void restart(ReplicaId id) throws IOException, InterruptedException {
        ProcessHandle process = cluster.replica(id).handle();
        process.destroy();
        process.onExit().join();
        cluster.start(id, folders.get(id.value()));
        cluster.replica(id).awaitListening();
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
        lastCallNanos = System.nanoTime();
        alwaysOrdered.increment();
        return clients.get(connection).put(Bytes.wrap(key), Bytes.wrap(value));
    }

    @Override
    public CompletableFuture<Optional<Bytes>> get(int connection, byte[] key) {
        lastCallNanos = System.nanoTime();
        reads.increment();
        return clients.get(connection).get(Bytes.wrap(key));
    }

    /** Without fast reads, a read is an invocation. */
    @Override
    public CompletableFuture<Optional<Bytes>> getOrdered(int connection, byte[] key) {
        lastCallNanos = System.nanoTime();
        alwaysOrdered.increment();
        return clients.get(connection)
                .bft()
                .invoke(OperationFormat.encode(new KvOperation.Get(Bytes.wrap(key))))
                .thenApply(answer -> {
                    try {
                        return ((KvResult.Value) ResultFormat.decode(Bytes.wrap(answer))).value();
                    } catch (FormatException e) {
                        throw new CompletionException(e);
                    }
                });
    }

    @Override
    public CompletableFuture<Optional<Bytes>> getThroughGateway(int connection, byte[] key) {
        lastCallNanos = System.nanoTime();
        return gateway.orElseThrow().get(key);
    }

    @Override
    public CompletableFuture<Optional<Bytes>> getLocally(int connection, byte[] key) {
        lastCallNanos = System.nanoTime();
        return localViews
                .computeIfAbsent(
                        connection,
                        number -> new KvClient(clients.get(number).bft().readingFrom(OWN_REPLICA)))
                .get(Bytes.wrap(key));
    }

    @Override
    public void close() {
        try (cluster) {
            monitor.shutdownNow();
            gateway.ifPresent(Gateway::close);
            clients.forEach(KvClient::close);
        }
    }
}
