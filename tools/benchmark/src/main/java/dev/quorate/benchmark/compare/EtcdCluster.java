package dev.quorate.benchmark.compare;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.sample.kv.cli.local.Children;
import dev.quorate.sample.kv.cli.local.FreePorts;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.MultiThreadIoEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Members of etcd with its defaults. All clients share one event loop, and talk to the leader, which spares a hop. */
final class EtcdCluster implements Contender, AutoCloseable {
    private static final int SCRAPE_TIMEOUT_MILLIS = 10_000;
    private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 100;

    private final int size;
    private final int connections;
    private final boolean hasTls;
    private final Scratch folder;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Process> processes = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private final List<EtcdClient> clients = new ArrayList<>();
    /** Those for clients, then those for peers. */
    private List<Integer> ports = List.of();

    /** The ports at which others reach these. */
    private final List<Integer> advertised = new ArrayList<>();

    /** @param hasTls whether both clients and peers use TLS */
    EtcdCluster(int size, int connections, boolean hasTls) throws IOException {
        this.size = size;
        this.connections = connections;
        this.hasTls = hasTls;
        this.folder = Scratch.temporary("compare-etcd-");
        Runtime.getRuntime().addShutdownHook(new Thread(this::remove, "end-etcd"));
    }

    void start(SyncTracer tracer) throws IOException, InterruptedException {
        ports = FreePorts.find(2 * size);
        advertised.addAll(ports);
        launchAll(tracer);
    }

    /** Starts each member at a site of its own. Only without TLS, which would hide who dials. */
    void start(ShapedLinks links) throws IOException, InterruptedException {
        ports = FreePorts.find(2 * size);
        for (int index = 0; index < ports.size(); index++) {
            advertised.add(links.route(this::origin, index % size, ports.get(index)));
        }
        launchAll(SyncTracer.OFF);
    }

    /** All members dial a peer at the same address, but each names itself in a header of Raft's requests. */
    private int origin(String request) {
        String headers = request.toLowerCase(Locale.ROOT);
        return IntStream.range(0, size)
                .filter(member -> headers.contains("x-peerurls: " + url(advertised, size + member)))
                .findFirst()
                .orElse(ShapedLinks.CLIENTS);
    }

    private void launchAll(SyncTracer tracer) throws IOException, InterruptedException {
        for (int member = 0; member < size; member++) {
            launch(member, tracer);
        }
        awaitReady();
    }

    /** Fails after {@link #remove}, because the log's directory is gone. */
    private synchronized void launch(int member, SyncTracer tracer) throws IOException {
        Path trace = folder.path().resolve("syncs-" + member);
        List<String> command = new ArrayList<>(tracer.prefix(trace));
        command.addAll(List.of(
                "etcd",
                "--name=" + member,
                "--data-dir=" + data(member),
                "--listen-client-urls=" + url(ports, member),
                "--advertise-client-urls=" + url(advertised, member),
                "--listen-peer-urls=" + url(ports, size + member),
                "--initial-advertise-peer-urls=" + url(advertised, size + member),
                IntStream.range(0, size)
                        .mapToObj(peer -> peer + "=" + url(advertised, size + peer))
                        .collect(Collectors.joining(",", "--initial-cluster=", "")),
                "--auto-tls=" + hasTls,
                "--peer-auto-tls=" + hasTls));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log(member).toFile());
        // These variables could point to the files or the members of a real cluster.
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("ETCD_") && !name.equals("ETCD_UNSUPPORTED_ARCH"));
        Process process = Children.start(builder);
        processes.add(process);
        members.add(new Member(process.pid(), trace));
    }

    private String url(List<Integer> among, int portIndex) {
        return (hasTls ? "https://" : "http://") + KvFolder.HOST + ":" + among.get(portIndex);
    }

    private Path data(int member) {
        return folder.path().resolve("member-" + member);
    }

    private Path log(int member) {
        return folder.path().resolve("member-" + member + ".log");
    }

    @Override
    public String name() {
        return hasTls ? "etcd, TLS" : "etcd";
    }

    @Override
    public List<Member> members() {
        return members;
    }

    @Override
    public void awaitReady() throws IOException, InterruptedException {
        requireAlive();
        if (!clients.isEmpty() && clients.get(0).reachesLeader()) {
            return;
        }
        long deadline = System.nanoTime() + ELECTION_TIMEOUT.toNanos();
        for (int member = 0; !connectIfLeader(member); member = (member + 1) % size) {
            requireAlive();
            if (System.nanoTime() - deadline > 0) {
                throw CliException.failure(
                        "found no leader of " + name() + " within " + Seconds.show(ELECTION_TIMEOUT) + ": "
                                + (clients.isEmpty()
                                        ? lastLogLine(member)
                                        : clients.get(0).whyNoLeader()));
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    @Override
    public Gauges gauges() throws IOException {
        List<Scrape> all = new ArrayList<>();
        for (int member = 0; member < size; member++) {
            URLConnection http =
                    URI.create(url(ports, member) + "/metrics").toURL().openConnection(Proxy.NO_PROXY);
            http.setReadTimeout(SCRAPE_TIMEOUT_MILLIS);
            try (InputStream in = http.getInputStream()) {
                all.add(new Scrape(new String(in.readAllBytes(), StandardCharsets.UTF_8)));
            }
        }
        return new Gauges(
                Scrape.highest(all, "etcd_server_leader_changes_seen_total "),
                Scrape.highest(all, "go_memstats_heap_sys_bytes "),
                Double.NaN);
    }

    private boolean connectIfLeader(int member) throws IOException, InterruptedException {
        clients.forEach(EtcdClient::close);
        clients.clear();
        Path keys = data(member).resolve("fixtures/client");
        if (hasTls && !Files.exists(keys.resolve("key.pem"))) { // etcd writes the key after the certificate.
            return false;
        }
        Optional<Path> certificate = hasTls ? Optional.of(keys.resolve("cert.pem")) : Optional.empty();
        while (clients.size() < connections) {
            EtcdClient client = new EtcdClient(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), advertised.get(member)), certificate, loop);
            clients.add(client);
            if (!client.reachesLeader()) {
                return false;
            }
        }
        return true;
    }

    private void requireAlive() throws IOException {
        for (int member = 0; member < size; member++) {
            if (!processes.get(member).isAlive()) {
                throw CliException.failure("a member of etcd has ended with exit code "
                        + processes.get(member).exitValue() + ": " + lastLogLine(member));
            }
        }
    }

    private String lastLogLine(int member) throws IOException {
        List<String> lines = Files.readAllLines(log(member));
        return lines.isEmpty() ? "its log is empty" : lines.getLast();
    }

    @Override
    public CompletableFuture<Void> put(int connection, byte[] key, byte[] value) {
        return clients.get(connection).put(key, value);
    }

    @Override
    public CompletableFuture<Optional<Bytes>> get(int connection, byte[] key) {
        return clients.get(connection).get(key, false);
    }

    @Override
    public CompletableFuture<Optional<Bytes>> getLocally(int connection, byte[] key) {
        return clients.get(connection).get(key, true);
    }

    @Override
    public void close() {
        clients.forEach(EtcdClient::close);
        remove();
        var _ = loop.shutdownGracefully();
    }

    private synchronized void remove() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        folder.closeIfPossible();
    }
}
