package dev.quorate.sample.kv.cli.soak;

import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.ProtocolOption;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kv soak}. */
@Command(
        name = "soak",
        description = {
            "Check for data loss and resource leaks in a long run. Starts replica processes on this"
                    + " machine, which must run Linux. While a client keeps writing, each round reconfigures"
                    + " the cluster, pauses a replica, takes a backup, kills a replica and deletes many keys.",
            "The exit code is 1 if an acknowledged write is lost, or if disk, resident memory, threads or open files grow from the first half of the rounds to the second."
        })
public final class SoakCommand implements Callable<Integer> {
    /** Fewer rounds show only how a process warms up. */
    private static final int LEAST_ROUNDS = 6;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ProtocolOption protocol;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            defaultValue = "30",
            description = "Start no new round after this many minutes; 0 runs one round (default: ${DEFAULT-VALUE}).")
    private int minutes;

    @Override
    public Integer call() throws IOException, InterruptedException {
        CliException.requireRange("--minutes", minutes, 0, 100_000);
        if (!Files.exists(Footprint.PROCESSES.resolve("self/status"))) {
            throw CliException.mistake("this system does not report a process's resource usage: run the soak on Linux");
        }
        List<String> java = Stream.concat(ReplicaProcess.FULL_SPEED.stream(), Stream.of("-Xmx512m"))
                .toList();
        Progress progress = new Progress(spec);
        try (LocalCluster cluster = LocalCluster.create(
                "kv-soak-", protocol.get(), ProtocolName.smallestCluster(protocol.get()), 2, java)) {
            cluster.explainUsig(spec.commandLine().getOut());
            try {
                judge(run(cluster, progress));
                return 0;
            } catch (RuntimeException | IOException e) {
                progress.end();
                String reason = Objects.requireNonNullElse(e.getMessage(), e.toString());
                throw CliException.failure(
                        "the soak failed: " + reason + " (the replicas' logs are in " + cluster.keepFolder() + ")", e);
            }
        }
    }

    private List<Footprint> run(LocalCluster cluster, Progress progress) throws IOException, InterruptedException {
        cluster.start();
        List<Footprint> rounds = new ArrayList<>();
        try (KvClient kv = cluster.folder().connect(cluster.config(), 0);
                KvClient other = cluster.folder().connect(cluster.config(), 1);
                Ledger ledger = new Ledger(other)) {
            cluster.awaitReady(kv.bft());
            ledger.start();
            Soak soak = new Soak(cluster, kv, progress);
            long end = System.nanoTime() + Duration.ofMinutes(minutes).toNanos();
            do {
                Footprint most = soak.round(rounds.size() + 1);
                rounds.add(most);
                long writes = ledger.check();
                progress.end();
                spec.commandLine()
                        .getOut()
                        .println("round " + rounds.size() + ": none of " + writes + " writes is lost; " + most);
            } while (System.nanoTime() - end < 0);
        }
        return rounds;
    }

    private void judge(List<Footprint> rounds) {
        PrintWriter out = spec.commandLine().getOut();
        if (rounds.size() < LEAST_ROUNDS) {
            out.println("too short to judge growth: that takes " + LEAST_ROUNDS + " rounds");
            return;
        }
        Footprint first = Footprint.peak(rounds.subList(0, rounds.size() / 2));
        Footprint second = Footprint.peak(rounds.subList(rounds.size() / 2, rounds.size()));
        out.println("first half:  " + first);
        out.println("second half: " + second);
        if (second.hasGrownSince(first)) {
            throw CliException.failure("a replica's resource usage keeps growing");
        }
        out.println("flat");
    }
}
