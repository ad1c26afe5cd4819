package dev.quorate.benchmark.compare;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Runs one build's cluster and clients for a {@link WorkerProcess}, and ends with its input.
 *
 * <p>Only this package and the load generator come from the current build; the rest of the class path is the measured one. So this class, {@link
 * QuorateCluster} and {@link KeyValueCalls} should call only methods that earlier builds have, too.
 */
public final class CostWorker {
    static final String CONNECT = "connect";
    static final String END_ROUND = "end";

    /** The collector works in rare bursts, so allocation stands in for it. */
    private static final String UNCOUNTED_THREADS = "^(VM Thread|GC Thread.*|G1 .*|" + AllocationAgent.THREAD + ")$";

    private static final int PATIENCE_MILLIS = 10_000;
    private static final int AGENT_TIMEOUT_MILLIS = 60_000;

    private final LocalCluster replicas;
    private final QuorateCluster cluster;
    private final List<Socket> agents = new ArrayList<>();
    private final AllocationAgent ownAgent = new AllocationAgent();
    private final Map<Long, Member.Usage> usageByPid = new HashMap<>();
    private long allocatedBytes;
    private int rounds;

    private CostWorker(LocalCluster replicas) {
        this.replicas = replicas;
        this.cluster = new QuorateCluster(replicas);
    }

    /** Arguments: the protocol, the agent's jar, and further Java options for the replicas. */
    public static void main(String[] args) throws InterruptedException {
        Thread uncounted = new Thread(() -> run(args), AllocationAgent.THREAD);
        uncounted.start();
        uncounted.join();
        System.exit(0); // LocalCluster's shutdown hook ends the replicas.
    }

    private static void run(String[] args) {
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            Protocol protocol = Protocol.valueOf(args[0]);
            List<String> options = new ArrayList<>(ReplicaProcess.FULL_SPEED);
            options.add("-javaagent:" + args[1] + "=" + server.getLocalPort());
            options.addAll(List.of(args).subList(2, args.length));
            CostWorker worker = new CostWorker(LocalCluster.create("cluster-", plan(protocol, options)));
            worker.start(server);
            worker.serve();
        } catch (ExecutionException e) {
            report(e.getCause());
        } catch (IOException | InterruptedException | RuntimeException | LinkageError e) {
            report(e);
        }
    }

    /** With default timeouts, a busy machine would cause retransmissions and view changes in one build or the other. */
    private static LocalCluster.Plan plan(Protocol protocol, List<String> javaOptions) {
        LocalCluster.Plan deployed = LocalCluster.Plan.of(
                protocol, ProtocolName.smallestCluster(protocol), Contender.CONNECTIONS, javaOptions);
        return deployed.with(deployed.choices()
                .limits()
                .with(Limit.PRIMARY_TRIAL_SECONDS, 0)
                .with(Limit.VIEW_TIMEOUT, PATIENCE_MILLIS)
                .with(Limit.CLIENT_RETRY, PATIENCE_MILLIS));
    }

    private static void report(Throwable failure) {
        System.out.println(WorkerProcess.FAILURE
                + (failure instanceof LinkageError
                        ? "it lacks code that the benchmark calls (" + failure + "); choose a closer commit"
                        : failure.getMessage() + "; try again, or check that build with: kv demo"));
    }

    private void start(ServerSocket server) throws IOException, InterruptedException {
        cluster.startReplicas(SyncTracer.OFF);
        server.setSoTimeout(AGENT_TIMEOUT_MILLIS);
        while (agents.size() < cluster.members().size()) {
            Socket agent = server.accept();
            agent.setSoTimeout(AGENT_TIMEOUT_MILLIS);
            agents.add(agent);
        }
        System.out.println(WorkerProcess.ANSWER);
    }

    /** A command is {@link #END_ROUND}, {@link #CONNECT} with a number of clients, or a load with a number of writes. */
    private void serve() throws IOException, InterruptedException, ExecutionException {
        KeyValueCalls loop = new KeyValueCalls(cluster, Call.WRITES);
        // Calling a client is part of the cost, so it needs a thread that is counted.
        ExecutorService caller = Executors.newSingleThreadExecutor();
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            replicas.requireAlive();
            String[] words = line.split(" ", 2);
            if (words[0].equals(CONNECT)) {
                cluster.connect(Integer.parseInt(words[1]));
                System.out.println(WorkerProcess.ANSWER);
            } else if (line.equals(END_ROUND)) {
                scrape();
                System.out.println(WorkerProcess.ANSWER + newCpuNanos() + " " + newAllocatedBytes());
            } else {
                Load load = Load.named(words[0]);
                caller.submit(() -> {
                            loop.repeat(load, Integer.parseInt(words[1]));
                            return null;
                        })
                        .get();
                System.out.println(WorkerProcess.ANSWER);
            }
        }
    }

    /** One replica per round rather than by the clock, so that both builds answer equally often. */
    private void scrape() throws IOException {
        ReplicaProcess replica = replicas.all().get(rounds++ % agents.size());
        replica.get("ready");
        replica.get("metrics");
    }

    private long newCpuNanos() throws IOException {
        long nanos = newCpuNanos(ProcessHandle.current().pid());
        for (Member member : cluster.members()) {
            nanos += newCpuNanos(member.pid());
        }
        return nanos;
    }

    private long newCpuNanos(long pid) throws IOException {
        Member.Usage now = Member.usageWithout(pid, UNCOUNTED_THREADS);
        Member.Usage earlier = usageByPid.put(pid, now);
        return earlier == null ? 0 : now.nanosSince(earlier);
    }

    private long newAllocatedBytes() throws IOException {
        long earlier = allocatedBytes;
        allocatedBytes = ownAgent.totalBytes();
        for (Socket agent : agents) {
            agent.getOutputStream().write(0);
            allocatedBytes += new DataInputStream(agent.getInputStream()).readLong();
        }
        return allocatedBytes - earlier;
    }
}
