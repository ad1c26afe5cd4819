package dev.quorate.simulator.cli;

import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.stall.StallSearch;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code simulate stalls}. */
@Command(
        name = "stalls",
        description = "Searches for a way in which faulty replicas can keep a call or a timer waiting for ever.",
        exitCodeList = {
            "0:the work was done under every strategy",
            "1:a strategy stalled a cluster, or made a replica fail",
            "2:invalid arguments, or the search itself failed"
        })
final class StallsCommand implements Callable<Integer> {
    @Mixin
    private ClusterOptions clusters;

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            converter = SeedRange.Converter.class,
            defaultValue = "0..9",
            description = "Search once for each seed from A to B (default: ${DEFAULT-VALUE}).")
    private SeedRange seeds;

    @Option(
            names = "--attempts",
            paramLabel = "N",
            defaultValue = "200",
            description = "How many strategies each search tries (default: ${DEFAULT-VALUE}).")
    private int attempts;

    @Mixin
    private Jobs jobs;

    @Spec
    private CommandSpec spec;

    private final CoreFactory cores;
    private int searches;
    private int findings;

    StallsCommand() {
        this(CoreFactory.PRODUCTION);
    }

    StallsCommand(CoreFactory cores) {
        this.cores = cores;
    }

    @Override
    public Integer call() throws InterruptedException {
        long start = System.nanoTime();
        searchAll();
        spec.commandLine()
                .getOut()
                .printf(
                        Locale.ROOT,
                        "%d of %d searches found a stall, in %.0f s%n",
                        findings,
                        searches,
                        (System.nanoTime() - start) / 1e9);
        return findings == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private void searchAll() throws InterruptedException {
        if (attempts < 1) {
            throw new IllegalArgumentException("--attempts must be at least 1, not " + attempts);
        }
        for (ClusterOptions.Cluster cluster : clusters.all()) {
            jobs.run(seeds.first(), seeds.last(), seed -> {
                StallSearch search = new StallSearch(cluster.protocol(), cluster.f(), seed, cores);
                print(cluster.protocol().configName(), cluster.f(), seed, search.run(attempts));
                return true;
            });
        }
    }

    private synchronized void print(String protocol, int f, long seed, StallSearch.Result result) {
        PrintWriter out = spec.commandLine().getOut();
        long planned = (seeds.last() - seeds.first() + 1) * clusters.all().size();
        out.printf(
                Locale.ROOT,
                "%d/%d  %s, seed %d: %s. Longest wait in %d attempts: %.1f tenures%n",
                ++searches,
                planned,
                protocol,
                seed,
                result.setup(),
                result.attempts(),
                result.tenures());
        if (result.finding().isPresent()) {
            findings++;
            out.printf("%nSTALL: %s%n", result.finding().get());
            out.printf(
                    Locale.ROOT,
                    "to repeat it: tools/simulate/simulate stalls --protocol %s -f %d --seeds %d..%d --attempts %d%n%n",
                    protocol,
                    f,
                    seed,
                    seed,
                    attempts);
        }
    }
}
