package dev.quorate.benchmark.compare;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.monitor.ReplicaEndpoint;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.sample.kv.cli.local.FreePorts;
import dev.quorate.sample.kv.load.LoadLoop;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Compares two ways to call a service: many threads call in one way, then in the other, again and again. Closing it stops the clusters. */
final class Turns implements AutoCloseable {
    static final int CALLERS = 64;

    /** The commands write values of this size to so many keys. */
    static final int VALUE_BYTES = 100;

    static final int KEYS = 8192;

    /** Edits a cluster's directory before its first start. */
    interface Preparation {
        void applyTo(ClusterFolder folder) throws IOException;
    }

    private final Deque<Closeable> open = new ArrayDeque<>();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Turns for each way (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "5",
            converter = Seconds.class,
            description = "The length of a turn (default: ${DEFAULT-VALUE}).")
    private Duration turn;

    static long anyKey() {
        return ThreadLocalRandom.current().nextLong(KEYS);
    }

    /** Starts four replicas with PBFT, probes and metrics in this process. */
    ClusterFolder start(Supplier<ReplicatedService> service, int clients) throws IOException {
        return start(service, folder -> {}, clients);
    }

    ClusterFolder start(Supplier<ReplicatedService> service, Preparation preparation, int clients) throws IOException {
        Scratch scratch = Scratch.temporary("compare-quorate-");
        closeLater(scratch);
        ClusterFolder folder = ClusterFolder.create(
                scratch.path(),
                ClusterFolder.Choices.of(Protocol.PBFT),
                addresses(4),
                clients,
                Versions.newest(service.get()));
        preparation.applyTo(folder);
        for (int id = 0; id < 4; id++) {
            ReplicaEndpoint endpoint =
                    ReplicaEndpoint.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            closeLater(endpoint::close);
            StoreProvider store = endpoint.timed(FileStore.in(folder.storeDirectory(id)));
            Replica replica = folder.start(
                    id,
                    service.get(),
                    builder -> builder.listener(endpoint.listener()).storage(store));
            closeLater(replica::close);
            endpoint.watch(replica);
        }
        return folder;
    }

    /** Connects a client that is closed with its cluster. */
    BftClient connect(ClusterFolder folder, int id) throws IOException {
        BftClient client = folder.connect(id);
        closeLater(client::close);
        return client;
    }

    void closeLater(Closeable resource) {
        open.push(resource);
    }

    /** After a round of warm-up, prints both rates of each round, and the ratio of their means. */
    void compare(int callers, String baseName, Runnable base, String otherName, Runnable other)
            throws InterruptedException {
        CliException.requireRange("--rounds", rounds, 1, 1000);
        List<Double> baseRates = new ArrayList<>();
        List<Double> otherRates = new ArrayList<>();
        for (int round = 0; round <= rounds; round++) {
            // The JIT compiler favours the second turn, so the order alternates.
            boolean isBaseFirst = round % 2 == 0;
            double first = rate(callers, isBaseFirst ? base : other);
            double second = rate(callers, isBaseFirst ? other : base);
            double ofBase = isBaseFirst ? first : second;
            double ofOther = isBaseFirst ? second : first;
            System.out.printf(
                    Locale.ROOT,
                    "%-8s %s %6.0f, %s %6.0f calls/s, ratio %.2f%n",
                    round == 0 ? "warm-up" : "round " + round,
                    baseName,
                    ofBase,
                    otherName,
                    ofOther,
                    ofOther / ofBase);
            if (round > 0) {
                baseRates.add(ofBase);
                otherRates.add(ofOther);
            }
        }
        System.out.printf(
                "%s / %s with %d in flight: mean %s%n",
                otherName,
                baseName,
                callers,
                Ratio.of(otherRates, baseRates, rate -> rate).show(2));
    }

    private double rate(int callers, Runnable call) throws InterruptedException {
        try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
            LongAdder calls = new LongAdder();
            long start = System.nanoTime();
            LoadLoop.run(
                    Collections.nCopies(callers, () -> CompletableFuture.runAsync(call, threads)),
                    now -> now < turn.toNanos(),
                    (_, _) -> calls.increment());
            return calls.sum() * 1e9 / (System.nanoTime() - start);
        }
    }

    /** Free addresses on the loopback interface. */
    private static List<String> addresses(int count) {
        return FreePorts.find(count).stream().map(port -> "127.0.0.1:" + port).toList();
    }

    @Override
    public void close() throws IOException {
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
