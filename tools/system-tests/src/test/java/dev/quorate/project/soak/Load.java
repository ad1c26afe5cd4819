package dev.quorate.project.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.map.ChangeHistory;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.objects.EntryProof;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.Span;
import dev.quorate.objects.Watch;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** The application's clients: a thread for each kind of call, and for each watch. */
final class Load implements AutoCloseable {
    private interface Call {
        /** @param id is unique */
        void make(Random random, String id) throws Exception;
    }

    private static final int ACCOUNTS = 20;
    private static final int RETRY_MILLIS = 300;

    /** Well within {@code keyedCallSeconds}. */
    private static final Duration RETRY_FOR = Duration.ofMinutes(1);

    private final Deployment cluster;
    private final Observations observations;
    private final Findings findings;
    private final long seed;
    private final BftClient shared;
    private final BftClient patient;
    private final Bank bank;
    private final HttpBank http;
    private final List<Thread> callers = new ArrayList<>();
    private final List<Thread> watchers = new ArrayList<>();

    /** The threads that have not succeeded since {@link #awaitProgress} began. */
    private final Set<Thread> stuck = ConcurrentHashMap.newKeySet();

    private volatile boolean isCalling = true;
    private volatile boolean isWatching = true;

    Load(Deployment cluster, Observations observations, Findings findings, long seed) throws IOException {
        this.cluster = cluster;
        this.observations = observations;
        this.findings = findings;
        this.seed = seed;
        ClusterFolder folder = cluster.client(Deployment.SHARED_CLIENT);
        Limits waiting = folder.config().limits().with(Limit.CLIENT_TIMEOUT, (int) Patience.LIMIT.toMillis());
        this.shared = folder.connect(Deployment.SHARED_CLIENT);
        this.patient = folder.connect(folder.config().withLimits(waiting), Deployment.SHARED_CLIENT);
        this.bank = ObjectClient.of(Bank.class, shared);
        this.http = new HttpBank(cluster.gateway());
    }

    void start() throws InterruptedException {
        // Overfills the change history, so that even a short run shows whether it keeps its bound.
        for (int i = 0; i < (ChangeHistory.MAX_BYTES + (1 << 20)) / Books.SCAN_BYTES; i++) {
            String id = "filler-" + i;
            observations.attempt(
                    () -> observations.write(id, () -> bank.file(id, "", 0).line()));
        }
        startWriters();
        startReaders();
        startWatchers();
    }

    private void startWriters() {
        call("plain", 300, (random, id) -> observations.write(id, () -> transfer(bank, random, id)));
        call("patient", 400, (random, id) -> {
            try {
                observations.write(id, () -> transfer(ObjectClient.of(Bank.class, patient), random, id));
            } catch (InvocationException e) {
                findings.add("a client that waits out every fault sees a call fail", e);
            }
        });
        call("keyed", 600, (random, id) -> {
            int millis = random.nextInt(4000);
            Bank once = ObjectClient.of(Bank.class, new CallKey(id).on(shared));
            insist(random, id, () -> once.hold(id, millis % ACCOUNTS, 5, millis));
        });
        call("receipt", 1500, (random, id) -> {
            BftClient collecting = Receipt.collecting(shared, observations.receipts()::add);
            Bank once = ObjectClient.of(Bank.class, new CallKey(id).on(collecting));
            insist(random, id, () -> once.transfer(id, 1, 2, 3));
        });
        call(
                "large-write",
                3000,
                (random, id) -> observations.write(id, () -> {
                    int length = length(random, 300_000);
                    Bank.Statement statement = bank.file(id, Bank.text(length(random, 300_000)), length);
                    requireText(statement.pages(), length);
                    return statement.line();
                }));
        call("short-lived", 5000, (random, id) -> {
            int number = Deployment.SHORT_LIVED_CLIENT;
            try (BftClient client = cluster.client(number).connect(number)) {
                observations.write(id, () -> transfer(ObjectClient.of(Bank.class, client), random, id));
            }
        });
        call("http-write", 600, (random, id) -> insist(random, id, () -> http.transfer(id)));
    }

    private void startReaders() {
        call("read", 700, (random, id) -> observations.read(bank::summary));
        call("http-read", 1200, (random, id) -> observations.read(http::summary));
        call("large-read", 3000, (random, id) -> {
            int length = length(random, 900_000);
            requireText(random.nextBoolean() ? bank.document(length) : http.document(length), length);
        });
        call("proof", 3000, (random, id) -> {
            ClusterConfig before = shared.cluster();
            EntryProof proof = Bank.BALANCES.prove(shared, Span.all()).get();
            if (before.epoch().equals(shared.cluster().epoch())) {
                Bank.BALANCES.check(proof, before);
            }
        });
    }

    private void startWatchers() throws InterruptedException {
        for (int pauseMillis : List.of(0, 700)) {
            String name = pauseMillis == 0 ? "eager-watch" : "lazy-watch";
            Observations.Watcher watcher = observations.newWatcher(name);
            Watch<Long, String> watch = Bank.LOG.watch(shared, Span.all());
            watchers.add(repeat(name, pauseMillis, () -> isWatching, (random, id) -> {
                Watch.Changes<Long, String> next = watch.next(Duration.ofSeconds(3));
                if (next.hasGap()) {
                    watcher.onGap();
                }
                next.changes().forEach(change -> change.value().ifPresent(line -> watcher.onLine(change.key(), line)));
            }));
        }
        Observations.Watcher watcher = observations.newWatcher("http-watch");
        watchers.add(repeat(
                "http-watch",
                RETRY_MILLIS,
                () -> isWatching,
                (random, id) -> http.watch(watcher, () -> stuck.remove(Thread.currentThread()))));
    }

    private static long transfer(Bank bank, Random random, String id) {
        return bank.transfer(id, random.nextInt(ACCOUNTS), random.nextInt(ACCOUNTS), 1 + random.nextInt(100));
    }

    /** Mostly far below the bound. */
    private static int length(Random random, int bound) {
        return random.nextInt(random.nextInt(10) == 0 ? bound : bound / 15);
    }

    private void requireText(String result, int length) {
        findings.require(result.equals(Bank.text(length)), "a large result is wrong", length);
    }

    /** Retries a keyed call until it succeeds, and sometimes once more. */
    private void insist(Random random, String id, Callable<Long> call) throws Exception {
        long end = System.nanoTime() + RETRY_FOR.toNanos();
        for (int wanted = random.nextInt(4) == 0 ? 2 : 1; wanted > 0; ) {
            if (observations.attempt(() -> observations.write(id, call))) {
                wanted--;
            } else if (System.nanoTime() - end > 0) {
                throw new IOException("gave up " + id);
            } else {
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }

    private void call(String name, int pauseMillis, Call call) {
        callers.add(repeat(name, pauseMillis, () -> isCalling, call));
    }

    private Thread repeat(String name, int pauseMillis, BooleanSupplier goesOn, Call call) {
        Random random = new Random(31 * seed + name.hashCode());
        Runnable loop = () -> {
            try {
                for (int i = 0; goesOn.getAsBoolean(); i++) {
                    String id = name + "-" + i;
                    if (observations.attempt(() -> call.make(random, id))) {
                        stuck.remove(Thread.currentThread());
                    } else {
                        Thread.sleep(RETRY_MILLIS);
                    }
                    Thread.sleep(pauseMillis / 2 + random.nextInt(pauseMillis + 1));
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
        Thread thread = new Thread(loop, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Waits until each kind of call has succeeded once more. */
    void awaitProgress() {
        stuck.addAll(callers);
        stuck.addAll(watchers);
        Patience.eventually()
                .untilAsserted(
                        () -> assertThat(stuck).as("threads without progress").isEmpty());
    }

    /** Waits for the last calls, timers and watch events, and returns the final state. */
    Bank.Summary finish() {
        isCalling = false;
        Patience.eventually()
                .alias("the calls end")
                .until(() -> callers.stream().noneMatch(Thread::isAlive));
        Bank.Summary last =
                Patience.eventually().alias("the timers fire").until(bank::summary, now -> now.holds() == 0);
        Patience.eventually().alias("the watches catch up").until(() -> observations.haveWatchersReached(last.lines()));
        isWatching = false;
        findings.require(
                shared.contradicted().isEmpty(), "a replica has contradicted the others", shared.contradicted());
        return last;
    }

    @Override
    public void close() {
        isCalling = false;
        isWatching = false;
        callers.forEach(Thread::interrupt);
        watchers.forEach(Thread::interrupt);
        shared.close();
        patient.close();
    }
}
