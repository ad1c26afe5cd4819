package dev.quorate.sample.kv.cli.bench;

import static dev.quorate.operator.cli.CliException.requireRange;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.operator.cli.CliException;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** What {@code kv bench} has clients do. */
final class BenchLoadOptions {
    private static final int MAX_CLIENTS = 10_000;
    private static final int MAX_RATE = 1_000_000;

    @Option(
            names = "--clients",
            paramLabel = "C",
            split = ",",
            defaultValue = "16",
            description =
                    "The number of clients (default: ${DEFAULT-VALUE}). A list such as 1,16,64 measures each load in turn.")
    private List<Integer> clients;

    @Option(
            names = "--pipeline",
            paramLabel = "K",
            description =
                    "Requests in flight per client (default: 1). A high value models a gateway that serves many users.")
    private Integer pipeline;

    @Option(
            names = "--rate",
            paramLabel = "R",
            split = ",",
            description =
                    "Send R requests per second in total, without waiting for results (open loop)."
                            + " Latency counts from when a request was due; at high rates it may be sent 0.5 ms later."
                            + " Clients refuse requests that the cluster cannot keep up with. A list measures each rate in turn.")
    private List<Integer> rates = List.of();

    /** What was asked for, from the lightest load to the heaviest, on a cluster with these limits. */
    List<BenchLoad> loads(Limits limits) {
        int mostUnderWay = limits.get(Limit.REQUESTS_PER_SESSION);
        clients.forEach(some -> requireRange("--clients", some, 1, MAX_CLIENTS));
        rates.forEach(rate -> requireRange("--rate", rate, 1, MAX_RATE));
        if (pipeline != null) {
            requireRange("--pipeline", pipeline, 1, mostUnderWay);
        }
        if (rates.isEmpty()) {
            int underWay = pipeline == null ? 1 : pipeline;
            return sorted(clients.stream().map(some -> new BenchLoad(some, underWay, OptionalInt.empty())));
        }
        if (pipeline != null) {
            throw CliException.mistake("--pipeline cannot be combined with --rate, which says when requests are sent");
        }
        if (clients.size() > 1) {
            throw CliException.mistake("give a list to --clients or to --rate, not to both");
        }
        return sorted(rates.stream().map(rate -> new BenchLoad(clients.get(0), mostUnderWay, OptionalInt.of(rate))));
    }

    private static List<BenchLoad> sorted(Stream<BenchLoad> loads) {
        return loads.distinct()
                .sorted(Comparator.comparingInt(BenchLoad::clients)
                        .thenComparingInt(load -> load.rate().orElse(0)))
                .toList();
    }
}
