package dev.quorate.operator.found;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Party;
import dev.quorate.operator.cli.ClusterSummary;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.usig.Enrolments;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code fingerprint}: what a directory's files say, to compare it with other parties. */
@Command(
        name = "fingerprint",
        description = {
            "Show the configuration, the service settings (*.properties) and the cluster fingerprint.",
            "Until you have joined, this also checks that the files list everything on your card."
        })
public final class FingerprintCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "A directory with cluster.yaml.")
    private Path path;

    @Override
    public Integer call() throws IOException {
        ClusterConfig config = Program.of(spec).config(path);
        Party party = new Party(path);
        if (party.isWaiting()) {
            party.numbers(config);
        }
        new ClusterSummary(config, path, party.isWaiting() ? List.of(party.card()) : List.of())
                .print(spec.commandLine().getOut());
        if (party.isWaiting()) {
            new Enrolments(path).report(spec, config);
        }
        return 0;
    }
}
