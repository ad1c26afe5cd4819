package dev.quorate.sample.kv.cli.bench;

import dev.quorate.core.BftClient;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.KvOperation.Fill;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/**
 * The state of {@code kv bench --state}: entries that fill the store, and requests at random places among them.
 *
 * @param entryBytes the length of each entry's value
 * @param mix empty if each request puts a value beside an entry
 * @param scans whether one more client reads the largest ranges all the time. Its requests are not measured
 */
record BenchState(int mib, int entryBytes, Optional<BenchMix> mix, BenchKeys keys, boolean scans) {
    /** A replica holds the writes since its last checkpoint in the heap, so a batch of fills has to be small. */
    private static final int FILL_BYTES = 256 << 10;

    private static final int UNDER_WAY = 2;
    private static final int FILLS_BETWEEN_CHECKS = 64;
    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(2);
    private static final long POLL_MILLIS = 20;

    private long entries() {
        return ((long) mib << 20) / entryBytes;
    }

    /** Has the replicas generate all entries. */
    void fill(KvClient client, Duration timeout, Progress progress) throws InterruptedException {
        long start = System.nanoTime();
        int most = Math.min(Fill.maxCount(entryBytes), FILL_BYTES / entryBytes);
        Deque<CompletableFuture<Void>> underWay = new ArrayDeque<>();
        for (long first = 0; first < entries(); first += most) {
            if (first / most % FILLS_BETWEEN_CHECKS == 0) {
                awaitSlowReplicas(client.bft());
                progress.say("filling the store: " + ((first * entryBytes) >> 20) + " of " + mib + " MiB");
            }
            underWay.add(client.fill(first, (int) Math.min(most, entries() - first), entryBytes));
            if (underWay.size() == UNDER_WAY) {
                KvClient.await(underWay.remove(), timeout);
            }
        }
        for (CompletableFuture<Void> fill : underWay) {
            KvClient.await(fill, timeout);
        }
        awaitSlowReplicas(client.bft());
        progress.say(String.format(Locale.ROOT, "filled the store in %.1f s", (System.nanoTime() - start) / 1e9));
    }

    /**
     * Waits until every replica has executed nearly all, and its checkpoints keep up. Results come from the fastest replicas, and a
     * small request makes much work: the others would fall behind, or a full window would end the view.
     */
    private static void awaitSlowReplicas(BftClient client) throws InterruptedException {
        long interval = client.cluster().limits().get(Limit.CHECKPOINT_INTERVAL);
        long deadline = System.nanoTime() + CHECK_TIMEOUT.toNanos();
        while (System.nanoTime() - deadline < 0) {
            Collection<ReplicaStatus> all =
                    StatusProbe.ask(client, CHECK_TIMEOUT).values();
            long ahead = all.stream()
                    .mapToLong(status -> status.executed().value())
                    .max()
                    .orElse(0);
            if (all.size() == client.cluster().n()
                    && all.stream()
                            .allMatch(status -> status.executed().value() >= ahead - UNDER_WAY
                                    && status.stable().value() >= ahead - 2 * interval)) {
                return;
            }
            Thread.sleep(POLL_MILLIS);
        }
        throw CliException.failure("a replica has stopped or fallen behind while the store was filled");
    }

    /**
     * Pushes the fills out of the replicas' history of batches. Otherwise a replica with an empty store would fetch those few bytes
     * and generate the state itself, which no replica of a real store can.
     */
    static void displaceFills(KvClient client, Duration timeout) throws InterruptedException {
        Bytes padding = Bytes.wrap(new byte[KvLimits.MAX_VALUE_BYTES]);
        int historyBytes = client.bft().cluster().limits().get(Limit.HISTORY_BYTES);
        for (long sent = 0; sent <= historyBytes; sent += padding.length()) {
            KvClient.await(client.noop(padding, 0), timeout);
        }
    }

    /** Sends one request of the load. */
    CompletableFuture<Void> send(KvClient client, Bytes value) {
        RandomGenerator random = ThreadLocalRandom.current();
        Bytes key = Fill.key(keys.draw(entries(), random));
        KvOperation operation =
                mix.map(some -> some.draw(key, value, random)).orElseGet(() -> new KvOperation.Put(beside(key), value));
        if (operation instanceof KvOperation.Put put) {
            return client.put(put.key(), put.value());
        } else if (operation instanceof KvOperation.Scan scan) {
            return client.readRange(scan.from(), scan.to(), scan.limit()).thenApply(page -> null);
        }
        return client.get(key).thenApply(found -> null);
    }

    /** Reads as much as one request can, from a random entry on. */
    CompletableFuture<Void> scan(KvClient client) {
        Bytes from = Fill.key(ThreadLocalRandom.current().nextLong(entries()));
        return client.readRange(from, Optional.empty(), KvLimits.MAX_SCAN_ENTRIES)
                .thenApply(page -> null);
    }

    /** The key that follows an entry's. */
    static Bytes beside(Bytes key) {
        return KeyRange.key(key).to().orElseThrow();
    }

    /** What the requests do, for a report. */
    String describe() {
        return mix.map(some -> "YCSB " + some.name() + " on").orElse("written to") + " a state of " + mib
                + " MiB in entries of "
                + entryBytes + " bytes" + (keys == BenchKeys.ZIPFIAN ? ", Zipfian keys" : "")
                + (scans ? ", beside a client that scans" : "");
    }
}
