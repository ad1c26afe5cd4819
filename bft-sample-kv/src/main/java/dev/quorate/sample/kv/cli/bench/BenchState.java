package dev.quorate.sample.kv.cli.bench;

import dev.quorate.core.BftClient;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.KvLimits;
import dev.quorate.sample.kv.KvOperation.Fill;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The state of {@code kv bench --state}: entries that fill the store, and writes at random places between them.
 *
 * @param entryBytes the length of each entry's value
 */
record BenchState(int mib, int entryBytes) {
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

    /** Puts {@code value} beside a random entry. To overwrite the entry would change the size of the state. */
    CompletableFuture<Void> write(KvClient client, Bytes value) {
        Bytes entry = Fill.key(ThreadLocalRandom.current().nextLong(entries()));
        return client.put(Bytes.wrap(Arrays.copyOf(entry.unsafeArray(), entry.length() + 1)), value);
    }
}
