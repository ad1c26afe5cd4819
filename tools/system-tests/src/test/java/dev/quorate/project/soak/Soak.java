package dev.quorate.project.soak;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.project.soak.Operator.Task;
import dev.quorate.project.soak.Saboteur.Fault;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs an application on real processes. Each round overlaps a fault with an operator's task, and then awaits recovery. */
final class Soak implements AutoCloseable {
    /** Plays some rounds. */
    interface Script {
        void play(Soak soak) throws Exception;
    }

    private static final int MOST_LEAD_MILLIS = 1500;
    private static final Duration BETWEEN_FOOTPRINTS = Duration.ofSeconds(5);
    private static final Duration BETWEEN_EXPORTS = Books.JOURNAL_RETENTION.dividedBy(6);

    private final Findings findings = new Findings();
    private final Observations observations = new Observations(findings);
    private final ExecutorService background = Executors.newCachedThreadPool();
    private final AtomicInteger samples = new AtomicInteger();
    private final Random random;
    private final Deployment cluster;
    private final Operator operator;
    private final Saboteur saboteur;
    private Load load;
    private Future<?> footprints;
    private long exportedNanos = System.nanoTime();
    private int rounds;
    private boolean hasRestartedMany;

    private Soak(Path world, Path planted, long seed) {
        random = new Random(seed);
        cluster = new Deployment(world, planted);
        operator = new Operator(cluster, observations, findings);
        saboteur = new Saboteur(cluster, operator, findings);
    }

    /**
     * Returns the findings.
     *
     * @param world receives the members' directories and logs
     * @param planted classes that replace those of this release in the replicas and the gateway; need not exist
     */
    static List<String> run(Path world, Path planted, Protocol protocol, long seed, Script script) throws Exception {
        Findings.say(protocol + " with seed " + seed + " in " + world);
        try (Soak soak = new Soak(world, planted, seed)) {
            soak.start(protocol);
            Audit audit = new Audit(soak.cluster, soak.operator, soak.observations, soak.findings);
            try {
                script.play(soak);
                soak.footprints.cancel(true);
                audit.checkHistory(soak.load.finish());
            } catch (Exception | AssertionError e) {
                e.printStackTrace(System.out);
                soak.findings.add("the soak cannot go on", e + "\n" + Operator.attempt("status", soak.cluster.admin()));
            }
            audit.checkLogs();
            Findings.say(soak.rounds + " rounds up to " + soak.cluster.config().epoch() + ": " + soak.observations);
            return soak.findings.all();
        }
    }

    private void start(Protocol protocol) throws Exception {
        cluster.start(protocol);
        cluster.awaitReady();
        operator.backUp();
        for (String member : cluster.agents().keySet()) {
            operator.rotateKey(member);
        }
        load = new Load(cluster, observations, findings, random.nextLong());
        load.start();
        footprints = background.submit(() -> {
            while (true) {
                for (Member veteran : cluster.veterans()) {
                    veteran.logFootprint();
                }
                samples.incrementAndGet();
                Thread.sleep(BETWEEN_FOOTPRINTS.toMillis());
            }
        });
    }

    boolean canJudgeFootprints() {
        return samples.get() >= Footprints.LEAST_SAMPLES;
    }

    void play(Fault fault, Task task) throws Exception {
        Findings.say("round " + ++rounds + ": " + fault + " and " + task);
        if (Fault.LAST.contains(fault)) {
            footprints.cancel(true);
        }
        boolean restartsMany = fault == Fault.KILL_ALL || task.managesProcesses();
        observations.allowGaps(restartsMany || hasRestartedMany); // A watch may notice only in the next round.
        hasRestartedMany = restartsMany;
        long epochBefore = cluster.config().epoch().number();
        int leadMillis = random.nextInt(-MOST_LEAD_MILLIS, MOST_LEAD_MILLIS);
        Random ofFault = new Random(random.nextLong());
        Future<?> injected = background.submit(() -> {
            Thread.sleep(Math.max(0, -leadMillis));
            saboteur.inject(fault, ofFault);
            return null;
        });
        Thread.sleep(Math.max(0, leadMillis));
        operator.perform(task, new Random(random.nextLong()));
        injected.get();
        cluster.awaitReady();
        load.awaitProgress();
        requireCurrentFiles(epochBefore);
        if (System.nanoTime() - exportedNanos > BETWEEN_EXPORTS.toNanos()) {
            exportedNanos = System.nanoTime();
            operator.export();
        }
    }

    /** A client whose file falls behind works until its next restart, so this does not wait for that. */
    private void requireCurrentFiles(long epoch) throws IOException {
        for (int number = Deployment.SHARED_CLIENT; number < Deployment.CLIENTS; number++) {
            ClusterFolder own = cluster.client(number);
            findings.require(
                    own.config().epoch().number() >= epoch,
                    "a running client does not update its cluster.yaml",
                    own.path());
        }
    }

    @Override
    public void close() {
        background.shutdownNow();
        Patience.eventually().until(background::isTerminated); // Until then, the saboteur may still start a process.
        if (load != null) {
            load.close();
        }
        cluster.close();
    }
}
