package dev.quorate.sample.kv.workload;

import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.threads.Schedulers;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.KvResult.Applied;
import dev.quorate.sample.kv.KvResult.Done;
import dev.quorate.sample.kv.KvResult.Value;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.KvOperation.CompareAndSet;
import dev.quorate.sample.kv.format.KvOperation.Delete;
import dev.quorate.sample.kv.format.KvOperation.Get;
import dev.quorate.sample.kv.format.KvOperation.Put;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Has several clients do random things with the same few keys at the same time.
 *
 * <p>It works in rounds, each with new keys. So histories stay short enough to be checked while the workload goes on, and
 * what a client gave up on cannot disturb a later round. For one thread.
 */
public final class Workload implements AutoCloseable {
    /** More would take too long to check: each may be the last one whose operation has taken effect. */
    public static final int MAX_CLIENTS = 8;

    private static final int CALLS_PER_ROUND = 50;

    private final List<KvClient> clients;
    private final int keys;
    private final Duration patience;
    private final RandomGenerator random;
    private final String name;
    private final ExecutorService threads;
    private int rounds;

    /**
     * @param clients at most {@link #MAX_CLIENTS}; the caller closes them
     * @param keys how many keys they share in each round
     * @param patience longer than a client's own timeout
     */
    public Workload(List<KvClient> clients, int keys, Duration patience, RandomGenerator random) {
        if (clients.isEmpty() || clients.size() > MAX_CLIENTS || keys < 1) {
            throw new IllegalArgumentException(clients.size() + " clients, " + keys + " keys");
        }
        this.clients = List.copyOf(clients);
        this.keys = keys;
        this.patience = patience;
        this.random = random;
        this.name = "workload-" + Long.toHexString(random.nextLong());
        this.threads = Executors.newFixedThreadPool(clients.size(), Schedulers.daemons("workload"));
    }

    /**
     * What happened in a round.
     *
     * @param unanswered how many of the calls had no result
     * @param violation a key's history that is not linearizable, as short as it could be made
     */
    public record Round(int calls, int unanswered, Optional<KeyHistory> violation) {}

    /** Has every client do some operations, and checks what they saw. */
    public Round run() throws InterruptedException {
        String prefix = name + "-" + rounds++ + "-";
        List<Callable<List<Call>>> tasks = new ArrayList<>();
        for (int client = 0; client < clients.size(); client++) {
            int number = client;
            long seed = random.nextLong();
            tasks.add(() -> use(number, prefix, new java.util.Random(seed)));
        }
        List<Call> calls = new ArrayList<>();
        for (Future<List<Call>> task : threads.invokeAll(tasks)) {
            calls.addAll(resultOf(task));
        }
        removeKeys(prefix);
        Map<Bytes, List<Call>> byKey = calls.stream().collect(Collectors.groupingBy(call -> key(call.operation())));
        Optional<KeyHistory> violation = byKey.values().stream()
                .flatMap(some -> KeyHistory.of(some).violation().stream())
                .min((a, b) -> Integer.compare(a.calls().size(), b.calls().size()));
        int answered =
                (int) calls.stream().filter(call -> call.result().isPresent()).count();
        return new Round(calls.size(), calls.size() - answered, violation);
    }

    private static <T> T resultOf(Future<T> task) throws InterruptedException {
        try {
            return task.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    /** One client's part of a round. It ends with the first call that has no result: that may yet be executed. */
    private List<Call> use(int client, String prefix, RandomGenerator dice) throws InterruptedException {
        List<Call> calls = new ArrayList<>();
        Map<Bytes, Optional<Bytes>> seen = new HashMap<>();
        for (int i = 0; i < CALLS_PER_ROUND; i++) {
            Bytes key = text(prefix + dice.nextInt(keys));
            // No value comes twice, so each tells which write it is from.
            KvOperation operation = choose(dice, key, seen.getOrDefault(key, Optional.empty()), text(client + "." + i));
            Call call = new Call(client, operation, System.nanoTime(), Call.NEVER, Optional.empty());
            try {
                KvResult result = KvClient.await(send(clients.get(client), operation, i % 2 == 0), patience);
                call = new Call(client, operation, call.invokedNanos(), System.nanoTime(), Optional.of(result));
            } catch (InvocationException e) {
                calls.add(call);
                return calls;
            }
            calls.add(call);
            if (call.result().orElseThrow() instanceof Value value) {
                seen.put(key, value.value());
            } else if (!call.isRead()) {
                seen.put(key, call.after(seen.getOrDefault(key, Optional.empty())));
            }
        }
        return calls;
    }

    /** @param seen what this client believes to be the key's value: it often is, so that conditions sometimes hold */
    private static KvOperation choose(RandomGenerator dice, Bytes key, Optional<Bytes> seen, Bytes value) {
        return switch (dice.nextInt(8)) {
            case 0 -> new Delete(key);
            case 1, 2 -> new CompareAndSet(key, seen, value);
            case 3, 4 -> new Put(key, value);
            default -> new Get(key);
        };
    }

    /** @param asRange whether a get reads the range that holds only its key */
    private static CompletableFuture<? extends KvResult> send(KvClient kv, KvOperation operation, boolean asRange) {
        if (operation instanceof Put put) {
            return kv.put(put.key(), put.value()).thenApply(nothing -> new Done());
        } else if (operation instanceof Delete delete) {
            return kv.delete(delete.key()).thenApply(Applied::new);
        } else if (operation instanceof CompareAndSet cas) {
            return kv.compareAndSet(cas.key(), cas.expected(), cas.update()).thenApply(Applied::new);
        } else if (asRange) {
            Bytes key = key(operation);
            return kv.readRange(key, KeyRange.key(key).to(), 1)
                    .thenApply(page ->
                            new Value(page.entries().stream().findFirst().map(KvResult.Entry::value)));
        } else {
            return kv.get(key(operation)).thenApply(Value::new);
        }
    }

    private static Bytes key(KvOperation operation) {
        return switch (operation) {
            case Put put -> put.key();
            case Delete delete -> delete.key();
            case CompareAndSet cas -> cas.key();
            case Get get -> get.key();
            default -> throw new IllegalArgumentException("not an operation on one key: " + operation);
        };
    }

    /** Leaves nothing behind, unless the cluster does not answer now, or does later what a client gave up on. */
    private void removeKeys(String prefix) throws InterruptedException {
        List<CompletableFuture<Boolean>> removals = new ArrayList<>();
        for (int key = 0; key < keys; key++) {
            removals.add(clients.get(0).delete(text(prefix + key)));
        }
        for (CompletableFuture<Boolean> removal : removals) {
            try {
                KvClient.await(removal, patience);
            } catch (InvocationException e) {
                // The next round tells whether the cluster still works.
            }
        }
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
