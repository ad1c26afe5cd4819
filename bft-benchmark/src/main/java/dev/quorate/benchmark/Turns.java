package dev.quorate.benchmark;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.crypto.Scratch;
import dev.quorate.monitor.ReplicaEndpoint;
import dev.quorate.sample.kv.cli.local.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Compares two ways to call a service: 64 threads call in one way, then in the other, again and again. */
record Turns(Path directory, int seconds, int rounds, int callers) {
    static final int CALLERS = 64;

    /** The programs write values of this size to so many keys. */
    static final int VALUE_BYTES = 100;

    static final int KEYS = 8192;

    /** One thread's work. */
    interface Caller {
        /** Returns how many calls it has made. */
        long callsUntil(int number, long endNanos) throws Exception;
    }

    /** Edits a cluster's directory before its first start. */
    interface Preparation {
        void applyTo(ClusterFolder folder) throws IOException;
    }

    /** Reads {@code DIRECTORY [SECONDS [ROUNDS]]}, or ends the process. */
    static Turns of(Class<?> program, String[] args) {
        if (args.length < 1 || args.length > 3) {
            System.err.println("usage: " + program.getSimpleName() + " DIRECTORY [SECONDS [ROUNDS]]");
            System.exit(2);
        }
        return new Turns(
                Path.of(args[0]),
                args.length > 1 ? Integer.parseInt(args[1]) : 20,
                args.length > 2 ? Integer.parseInt(args[2]) : 5,
                CALLERS);
    }

    /** With one thread, a ratio of rates is the inverse ratio of the calls' durations. */
    Turns alone() {
        return new Turns(directory, seconds, rounds, 1);
    }

    static long anyKey() {
        return ThreadLocalRandom.current().nextLong(KEYS);
    }

    /** A caller that makes one call after the other. */
    static Caller repeating(IntConsumer call) {
        return (number, end) -> {
            long calls = 0;
            for (; System.nanoTime() - end < 0; calls++) {
                call.accept(number);
            }
            return calls;
        };
    }

    /** Starts four replicas with PBFT, probes and metrics in this process, and adds them to {@code open}. */
    ClusterFolder start(Supplier<ReplicatedService> service, int clients, Deque<AutoCloseable> open)
            throws IOException {
        return start(service, folder -> folder.setVersions(Versions.newest(service.get())), clients, open);
    }

    ClusterFolder start(
            Supplier<ReplicatedService> service, Preparation preparation, int clients, Deque<AutoCloseable> open)
            throws IOException {
        Scratch scratch = Scratch.in(Files.createDirectories(directory), "figures-cluster", "");
        open.push(scratch);
        ClusterFolder folder = ClusterFolder.create(
                scratch.path(), ClusterFolder.Choices.of(Protocol.PBFT), addresses(4), clients, Versions.FIRST);
        preparation.applyTo(folder);
        for (int id = 0; id < 4; id++) {
            ReplicaEndpoint endpoint =
                    ReplicaEndpoint.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            open.push(endpoint);
            StoreProvider store = endpoint.timed(FileStore.in(folder.storeDirectory(id)));
            Replica replica = folder.start(
                    id,
                    service.get(),
                    builder -> builder.listener(endpoint.listener()).storage(store));
            open.push(replica);
            endpoint.watch(replica);
        }
        return folder;
    }

    /** After a round of warm-up, prints both rates of each round, and the median of their ratios. */
    void compare(String baseName, Caller base, String otherName, Caller other) throws Exception {
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round <= rounds; round++) {
            // The JIT compiler favours the second turn, so the order alternates.
            boolean isBaseFirst = round % 2 == 0;
            double first = rate(isBaseFirst ? base : other);
            double second = rate(isBaseFirst ? other : base);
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
                ratios.add(ofOther / ofBase);
            }
        }
        Collections.sort(ratios);
        System.out.printf(
                Locale.ROOT,
                "%s / %s: median %.2f, from %.2f to %.2f%n",
                otherName,
                baseName,
                ratios.get(rounds / 2),
                ratios.get(0),
                ratios.get(rounds - 1));
    }

    private double rate(Caller caller) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(callers);
        try {
            long start = System.nanoTime();
            long end = start + TimeUnit.SECONDS.toNanos(seconds);
            List<Callable<Long>> work = IntStream.range(0, callers)
                    .<Callable<Long>>mapToObj(number -> () -> caller.callsUntil(number, end))
                    .toList();
            long calls = 0;
            for (Future<Long> done : threads.invokeAll(work)) {
                calls += done.get();
            }
            return calls * 1e9 / (System.nanoTime() - start);
        } finally {
            threads.shutdown();
        }
    }

    /** Free addresses on the loopback interface. */
    static List<String> addresses(int count) {
        return FreePorts.find(count).stream().map(port -> "127.0.0.1:" + port).toList();
    }
}
