package dev.quorate.benchmark.compare;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.format.KvLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code compare-etcd links}. */
@Command(
        name = "links",
        sortOptions = false,
        description = {
            "Measure both systems with each member behind its own limited link. Takes about five minutes.",
            "A proxy in this process limits each member's uplink and downlink, and delays all traffic. It needs no privileges."
        })
final class LinksCommand implements Callable<Integer> {
    /** Queues fill for this long before a turn is measured, unless the turn is shorter. */
    private static final long SETTLE_MILLIS = 4000;

    private static final int KEYS = 64;
    private static final String HEADING =
            "system   n  load   turn     writes/s  share  copies  p50 s  pause s  failed  views  heap MiB  busy";
    private static final String LEGEND = """

            load    clients x writes in flight at each
            share   of the limit, which is one uplink divided by n-1; it can exceed 1 with stripes, or while a member is down
            copies  bytes that members sent, against n-1 copies of the acknowledged values
            pause   the longest time without an acknowledgement
            failed  writes that were refused or timed out, also while the load began and ended
            views   changes of the primary or leader
            heap    the largest of any member, including garbage
            busy    the highest quorate_link_busy_ratio""";

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            defaultValue = "pbft,minbft",
            split = ",",
            converter = ProtocolName.class,
            description = "The protocols to measure (default: ${DEFAULT-VALUE}).")
    private List<Protocol> protocols;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Members of each system (default: 4 for pbft, 5 for minbft).")
    private Integer replicas;

    @Option(
            names = "--same-faults",
            description = "Give etcd only 2f+1 members, which tolerate as many faults as Quorate's.")
    private boolean hasSameFaults;

    @Option(
            names = "--mbit",
            paramLabel = "RATE",
            defaultValue = "20",
            description = "Mbit/s of each uplink and downlink (default: ${DEFAULT-VALUE}).")
    private int megabits;

    @Option(
            names = "--delay",
            paramLabel = "MS",
            defaultValue = "25",
            description = "The one-way delay between sites, in milliseconds (default: ${DEFAULT-VALUE}).")
    private int delayMillis;

    @Option(
            names = "--clients",
            paramLabel = "N",
            split = ",",
            description = "The number of clients in each load (default: 4,32 for pbft, 15 for minbft).")
    private List<Integer> clients;

    @Option(
            names = {"--pipeline", "--depth"},
            paramLabel = "N",
            defaultValue = "1",
            description = "Writes in flight per client (default: ${DEFAULT-VALUE}).")
    private int pipeline;

    @Option(
            names = {"--request", "--request-bytes"},
            paramLabel = "BYTES",
            defaultValue = "102400",
            description = "The size of a value (default: ${DEFAULT-VALUE}).")
    private int valueBytes;

    @Option(
            names = "--stripe-bytes",
            paramLabel = "BYTES",
            description = "Quorate's stripeBytes limit; 0 disables striping (default: ${DEFAULT-VALUE}).")
    private int stripeBytes = Limit.STRIPE_BYTES.defaultValue();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "1",
            description = "Turns for each system and load (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "20",
            converter = Seconds.class,
            description = "The length of a turn (default: ${DEFAULT-VALUE}).")
    private Duration length;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "20",
            converter = Seconds.class,
            description = "The length of Quorate's warm-up turn, which uses the last load (default: ${DEFAULT-VALUE}).")
    private Duration warmup;

    @Option(
            names = "--heap",
            paramLabel = "MIB",
            defaultValue = "1024",
            description = "The maximum heap per replica (default: ${DEFAULT-VALUE}).")
    private int heapMib;

    @Option(names = "--failover", description = "End with a turn in which Quorate's primary is killed.")
    private boolean measuresFailover;

    @Option(names = "--without-etcd", description = "Measure only Quorate.")
    private boolean isWithoutEtcd;

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        print(String.format(
                Locale.ROOT,
                "Links: %d Mbit/s, %d ms one way. Values: %d bytes. stripeBytes: %d. Turns: %s. Cores: %d.%s Synced stores on %s.",
                megabits,
                delayMillis,
                valueBytes,
                stripeBytes,
                Seconds.show(length),
                Runtime.getRuntime().availableProcessors(),
                isWithoutEtcd ? "" : " " + CompareCommand.version("etcd", "etcd-server") + " without TLS.",
                CompareCommand.fileSystemOfStores()));
        print(HEADING);
        for (Protocol protocol : protocols) {
            compare(protocol);
        }
        print(LEGEND);
        return 0;
    }

    private void checkOptions() {
        if (!spec.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
            throw CliException.mistake("put all options after 'links'");
        }
        CliException.requireRange("--mbit", megabits, 1, 10_000);
        CliException.requireRange("--delay", delayMillis, 0, 200);
        CliException.requireRange("--pipeline", pipeline, 1, 64);
        CliException.requireRange("--request", valueBytes, 1, KvLimits.MAX_VALUE_BYTES);
        CliException.requireRange("--stripe-bytes", stripeBytes, Limit.STRIPE_BYTES.min(), Limit.STRIPE_BYTES.max());
        CliException.requireRange("--rounds", rounds, 1, 100);
        CliException.requireRange("--heap", heapMib, 64, 65_536);
        for (Protocol protocol : protocols) {
            CliException.requireRange("--replicas", size(protocol), ProtocolName.smallestCluster(protocol), 100);
            clientCounts(protocol).forEach(count -> CliException.requireRange("--clients", count, 1, 1024 / pipeline));
        }
        if (length.isZero()) {
            throw CliException.mistake("--seconds must be greater than 0");
        }
    }

    private int size(Protocol protocol) {
        return Objects.requireNonNullElse(replicas, protocol == Protocol.PBFT ? 4 : 5);
    }

    private int etcdSize(Protocol protocol) {
        return hasSameFaults ? 2 * protocol.maxFaulty(size(protocol)) + 1 : size(protocol);
    }

    private LocalCluster.Plan plan(Protocol protocol, int connections) {
        List<String> options = new ArrayList<>(ReplicaProcess.FULL_SPEED);
        options.add("-Xmx" + heapMib + "m");
        LocalCluster.Plan usual = LocalCluster.Plan.of(protocol, size(protocol), connections, options);
        return usual.with(usual.choices().limits().with(Limit.STRIPE_BYTES, stripeBytes));
    }

    private List<Integer> clientCounts(Protocol protocol) {
        return Objects.requireNonNullElse(clients, protocol == Protocol.PBFT ? List.of(4, 32) : List.of(15));
    }

    /** A system on links of its own, so that the other one's heartbeats cost it no bandwidth. */
    private record Entrant(String name, Contender cluster, ShapedLinks links) {}

    /** What happens as the measurement of a turn begins. */
    private interface Fault {
        void inject() throws IOException, InterruptedException;
    }

    private void compare(Protocol protocol) throws IOException, InterruptedException {
        int connections = Collections.max(clientCounts(protocol));
        List<Load> loads = clientCounts(protocol).stream()
                .map(count -> new Load(count, pipeline))
                .toList();
        Load last = loads.getLast();

        try (ShapedLinks ourLinks = new ShapedLinks(megabits, Duration.ofMillis(delayMillis));
                ShapedLinks etcdLinks = new ShapedLinks(megabits, Duration.ofMillis(delayMillis));
                QuorateCluster quorate =
                        new QuorateCluster(LocalCluster.create("compare-quorate-", plan(protocol, connections)));
                EtcdCluster etcd = new EtcdCluster(etcdSize(protocol), connections, false)) {
            Entrant ours = new Entrant(protocol.configName(), quorate, ourLinks);
            List<Entrant> entrants = new ArrayList<>(List.of(ours));
            quorate.start(ourLinks);
            if (!isWithoutEtcd) {
                etcd.start(etcdLinks);
                entrants.add(new Entrant(etcd.name(), etcd, etcdLinks));
            }
            if (!warmup.isZero()) {
                turn(ours, last, "warm-up", warmup, () -> {});
            }
            for (int round = 1; round <= rounds; round++) {
                for (Load load : loads) {
                    Collections.shuffle(entrants);
                    for (Entrant entrant : entrants) {
                        turn(entrant, load, String.valueOf(round), length, () -> {});
                    }
                }
            }
            quorate.awaitReady(); // Fails if a replica has ended in the last turn, for example for lack of heap.
            if (measuresFailover) {
                turn(ours, last, "failover", length, quorate::killPrimary);
            }
        }
    }

    private void turn(Entrant entrant, Load load, String label, Duration time, Fault fault)
            throws IOException, InterruptedException {
        Contender cluster = entrant.cluster();
        int n = cluster.members().size();
        double bytesPerWrite = (n - 1.0) * valueBytes;
        cluster.awaitReady();
        double firstView = cluster.gauges().view();
        long sentBefore = entrant.links().bytesSentByMembers();
        try (BackgroundWriters writers = new BackgroundWriters(cluster, load, valueBytes, KEYS)) {
            Thread.sleep(Math.min(SETTLE_MILLIS, time.toMillis()));
            long begin = System.nanoTime();
            fault.inject();
            Thread.sleep(time);
            BackgroundWriters.Period period = writers.since(begin);
            Contender.Gauges underLoad = cluster.gauges();
            writers.drain();
            double share =
                    period.writesPerSecond() * bytesPerWrite / entrant.links().payloadBytesPerSecond();
            double copies = (entrant.links().bytesSentByMembers() - sentBefore)
                    / (bytesPerWrite * writers.acknowledged().size());
            print(String.format(
                            Locale.ROOT,
                            "%-7s %2d  %-6s %-8s %8.1f %6.2f %7.2f %6.2f %8.2f %7d %6.0f %9.0f %5.2f",
                            entrant.name(),
                            n,
                            load,
                            label,
                            period.writesPerSecond(),
                            share,
                            copies,
                            period.medianSeconds(),
                            period.pauseSeconds(),
                            writers.failed(),
                            cluster.gauges().view() - firstView,
                            underLoad.heapBytes() / (1 << 20),
                            underLoad.linkBusyRatio())
                    .replace("NaN", "  -"));
        }
    }

    private void print(String line) {
        spec.commandLine().getOut().println(line);
    }
}
