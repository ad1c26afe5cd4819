package dev.quorate.simulator.cli;

import dev.quorate.core.Protocol;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of a command that runs once for each protocol and each f. */
final class ClusterOptions {
    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "pbft,minbft",
            description = "pbft or minbft (default: both).")
    private List<String> protocols;

    @Option(
            names = {"-f", "--faults"},
            paramLabel = "F",
            split = ",",
            defaultValue = "1,2",
            description = "How many faulty replicas the cluster tolerates (default: ${DEFAULT-VALUE}).")
    private List<Integer> faults;

    record Cluster(Protocol protocol, int f) {}

    List<Cluster> all() {
        return faults.stream()
                .flatMap(f -> protocols.stream().map(name -> new Cluster(Protocol.named(name), f)))
                .toList();
    }
}
