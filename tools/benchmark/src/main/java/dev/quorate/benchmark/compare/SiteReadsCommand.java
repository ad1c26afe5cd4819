package dev.quorate.benchmark.compare;

import dev.quorate.core.Protocol;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code compare-etcd site-reads}. */
@Command(
        name = "site-reads",
        sortOptions = false,
        description =
                "Measure lone fast and local reads in turns, with four PBFT replicas at distant sites and the client at one of them. Needs no etcd.")
final class SiteReadsCommand implements Callable<Integer> {
    private static final int MEGABITS = 1000;
    private static final int LOCAL_READS_IN_A_TURN = 20;
    private static final Bytes KEY = Bytes.wrap(new byte[8]);
    private static final Bytes VALUE = Bytes.wrap(new byte[200]);

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--delay",
            paramLabel = "MS",
            defaultValue = "25",
            description = "The one-way delay between sites, in milliseconds (default: ${DEFAULT-VALUE}).")
    private int delayMillis;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "200",
            description = "Turns for each kind of read, after as many to warm up (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Override
    public Integer call() throws IOException, InterruptedException {
        CliException.requireRange("--delay", delayMillis, 0, 200);
        CliException.requireRange("--rounds", rounds, 1, 100_000);
        LocalCluster.Plan usual = LocalCluster.Plan.of(Protocol.PBFT, 4, 1, ReplicaProcess.FULL_SPEED);
        try (ShapedLinks links = new ShapedLinks(MEGABITS, Duration.ofMillis(delayMillis));
                QuorateCluster cluster = new QuorateCluster(LocalCluster.create("compare-quorate-", usual))) {
            cluster.allowLocalReads();
            cluster.start(links);
            cluster.client(0).put(KEY, VALUE).join();
            try (KvClient fast = cluster.connectAtOwnSite()) {
                measure(fast, new KvClient(fast.bft().readingFrom(QuorateCluster.OWN_REPLICA)));
            }
        }
        return 0;
    }

    private void measure(KvClient fast, KvClient local) {
        Histogram ofFast = new Histogram(3);
        Histogram ofLocal = new Histogram(3);
        for (int round = -rounds; round < rounds; round++) {
            if (round == 0) {
                ofFast.reset();
                ofLocal.reset();
            }
            read(fast, ofFast);
            for (int i = 0; i < LOCAL_READS_IN_A_TURN; i++) {
                read(local, ofLocal);
            }
        }
        spec.commandLine().getOut().println("reads   p50 ms   p99 ms");
        print("fast", ofFast);
        print("local", ofLocal);
    }

    private static void read(KvClient client, Histogram latencies) {
        long began = System.nanoTime();
        if (!client.get(KEY).join().equals(Optional.of(VALUE))) {
            throw CliException.failure("a value is missing or wrong");
        }
        latencies.recordValue(System.nanoTime() - began);
    }

    private void print(String kind, Histogram nanos) {
        spec.commandLine()
                .getOut()
                .printf(
                        Locale.ROOT,
                        "%-5s %8.2f %8.2f%n",
                        kind,
                        nanos.getValueAtPercentile(50) / 1e6,
                        nanos.getValueAtPercentile(99) / 1e6);
    }
}
