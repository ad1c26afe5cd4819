package dev.quorate.sample.kv.cli.local;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.storage.Durability;
import dev.quorate.crypto.files.DurableWrite;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;

/**
 * A cluster on this machine: keys in a temporary directory, each replica a process of its own, all gone after {@link
 * #close} or when this process is interrupted. After {@code kill -9}, the next local cluster deletes the directory.
 */
public final class LocalCluster implements AutoCloseable {
    /** What a cluster is to be like. */
    public record Plan(
            Choices choices,
            int replicas,
            int clients,
            List<String> javaOptions,
            Durability durability,
            boolean hasProbes) {
        /** As replicas are deployed: with synced stores, probes and metrics. MinBFT gets the software USIG. */
        public static Plan of(Protocol protocol, int replicas, int clients, List<String> javaOptions) {
            return new Plan(UsigChoice.forDemo(protocol), replicas, clients, javaOptions, Durability.SYNC, true);
        }

        public Plan with(Choices others) {
            return new Plan(others, replicas, clients, javaOptions, durability, hasProbes);
        }

        /** With the USIG of that name. */
        public Plan withUsig(String name) {
            UsigChoice usig = UsigChoice.of(choices.protocol(), name, null).orElseThrow();
            return with((name.equals(SoftwareTpms.PROVIDER) ? usig.with(SoftwareTpms.SETTINGS) : usig).addTo(choices));
        }

        /** Whether each replica gets a software TPM. */
        public boolean hasTpms() {
            return choices.protocol() == Protocol.MINBFT && choices.usig().equals(SoftwareTpms.PROVIDER);
        }

        public Plan with(Limits others) {
            return with(choices.withLimits(others));
        }

        public Plan with(Durability other) {
            return new Plan(choices, replicas, clients, javaOptions, other, hasProbes);
        }

        /** Only to measure what probes and metrics cost. */
        public Plan withoutProbes() {
            return new Plan(choices, replicas, clients, javaOptions, durability, false);
        }
    }

    /** A busy machine can need over a minute to start four JVMs. If a replica exits, the wait fails at once. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    private static final Duration ROUND = Duration.ofMillis(500);

    private final Scratch scratch;
    private final KvFolder folder;
    private final Plan plan;
    private final Thread interrupted = new Thread(this::end, "end-local-cluster");
    /** Guarded by itself, as the thread above may come at any time. */
    private final SortedMap<ReplicaId, ReplicaProcess> replicas = new TreeMap<>();

    private final SoftwareTpms tpms = new SoftwareTpms();

    private volatile ClusterConfig config;
    private volatile ReplicaProcess.Program program = ReplicaProcess.Program.KV;
    private volatile boolean ending;

    private boolean closed;

    private LocalCluster(Scratch scratch, Plan plan) {
        this.scratch = scratch;
        this.folder = new KvFolder(scratch.path());
        this.plan = plan;
    }

    /** Makes the keys and the configuration, in a directory whose name begins with {@code prefix}; starts no replica yet. */
    public static LocalCluster create(
            String prefix, Protocol protocol, int replicas, int clients, List<String> javaOptions) throws IOException {
        return create(prefix, Plan.of(protocol, replicas, clients, javaOptions));
    }

    /** Makes the keys and the configuration according to a plan. */
    public static LocalCluster create(String prefix, Plan plan) throws IOException {
        return create(prefix, plan, FreePorts.find(plan.replicas));
    }

    /** Makes the keys and the configuration with a given port for each replica. */
    public static LocalCluster create(String prefix, Plan plan, List<Integer> ports) throws IOException {
        LocalCluster cluster = new LocalCluster(Scratch.temporary(prefix), plan);
        Runtime.getRuntime().addShutdownHook(cluster.interrupted);
        try {
            cluster.makeFiles(ports);
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Excludes {@link #remove}, because it would make the directory again. */
    private synchronized void makeFiles(List<Integer> ports) throws IOException {
        if (plan.hasTpms()) {
            for (int id = 0; id < ports.size(); id++) {
                Path socket = tpms.start(folder.path().resolve("swtpm-" + id));
                PrivateFiles.createDirectory(folder.files().usigDirectory(id));
                DurableWrite.FOLDER_FILE.replace(
                        folder.files().usigDirectory(id).resolve("device"), socket + "\n");
            }
        }
        config = KvFolder.create(folder.path(), plan.choices.allowNoFaultTolerance(), ports, plan.clients)
                .config();
    }

    /** Says so if the cluster has the software USIG, which nobody has asked for. */
    public void explainUsig(PrintWriter out) {
        config.usig()
                .ifPresent(usig -> out.printf(
                        "The replicas have the software USIG %s, so %d may crash, but none may tamper with it.%n",
                        usig.provider(), config.f()));
    }

    public Plan plan() {
        return plan;
    }

    public KvFolder folder() {
        return folder;
    }

    public ClusterConfig config() {
        return config;
    }

    /**
     * Changes how replicas start from now on.
     *
     * @param mainClass takes the arguments of {@code kv replica}
     * @param options follow the usual ones
     */
    public void setProgram(String mainClass, List<String> options) {
        program = new ReplicaProcess.Program(mainClass, List.copyOf(options));
    }

    /** Starts all replicas; returns without waiting for them. */
    public void start() throws IOException {
        for (ReplicaInfo replica : config.replicas()) {
            start(replica.id());
        }
    }

    /** Starts a replica that does not run, perhaps anew; returns without waiting for it. */
    public void start(ReplicaId id) throws IOException {
        start(id, folder);
    }

    /** Starts a replica from a directory of its own. */
    public void start(ReplicaId id, KvFolder own) throws IOException {
        start(id, own, List.of());
    }

    /** Starts a replica through a command such as a tracer. The {@code wrapper} has to leave its process id to Java. */
    public void start(ReplicaId id, KvFolder own, List<String> wrapper) throws IOException {
        ReplicaProcess replica = ReplicaProcess.start(wrapper, program, plan, own, id, log(id));
        synchronized (replicas) {
            replicas.put(id, replica);
        }
    }

    /** The file with the output of all runs of a replica. */
    public Path log(ReplicaId id) {
        return folder.path().resolve("replica-" + id.value() + ".log");
    }

    public ReplicaProcess replica(ReplicaId id) {
        synchronized (replicas) {
            return replicas.get(id);
        }
    }

    /** In the order of their ids. */
    public List<ReplicaProcess> all() {
        synchronized (replicas) {
            return List.copyOf(replicas.values());
        }
    }

    /** Throws if a replica has ended. */
    public void requireAlive() throws IOException {
        for (ReplicaProcess replica : all()) {
            replica.requireAlive();
        }
    }

    /** Waits until every replica says that it is connected to every other one; returns what they said. */
    public SortedMap<ReplicaId, ReplicaStatus> awaitReady(BftClient client) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
        while (true) {
            requireAlive();
            SortedMap<ReplicaId, ReplicaStatus> answers = StatusProbe.ask(client, ROUND);
            boolean connected = answers.values().stream()
                    .allMatch(status -> status.connectedReplicas().size() == config.n() - 1);
            if (connected && answers.size() == config.n()) {
                return answers;
            }
            if (System.nanoTime() - deadline >= 0) {
                throw CliException.failure("the replicas are not all connected to each other after "
                        + Seconds.show(START_TIMEOUT) + ": " + answers.size() + " of " + config.n() + " answer");
            }
        }
    }

    /**
     * Leaves the directory, with the replicas' logs, where it is: for finding out what went wrong. Does not return if this
     * process is being interrupted: then the replicas are too, and that is nothing to find out about.
     */
    public Path keepFolder() throws InterruptedException {
        if (ending) {
            new CountDownLatch(1).await();
        }
        try {
            scratch.keep();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return folder.path();
    }

    /** Kills the replicas and removes the directory; more calls do nothing. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            Runtime.getRuntime().removeShutdownHook(interrupted);
        } catch (IllegalStateException e) {
            // This process is ending, and the hook does it.
            return;
        }
        remove();
    }

    private void end() {
        ending = true;
        remove();
    }

    private synchronized void remove() {
        all().forEach(ReplicaProcess::kill);
        try {
            for (ReplicaProcess replica : all()) {
                replica.awaitEnd();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        tpms.stop();
        scratch.closeIfPossible();
    }

    public static void delete(Path folder) {
        try {
            Scratch.deleteTree(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
