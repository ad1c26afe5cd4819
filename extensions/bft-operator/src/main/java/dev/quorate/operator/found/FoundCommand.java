package dev.quorate.operator.found;

import dev.quorate.core.Card;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.Founding;
import dev.quorate.core.ReplicatedService;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClusterSummary;
import dev.quorate.operator.cli.ForceOption;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.usig.Enrolments;
import dev.quorate.operator.usig.UsigClaim;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code found}: the configuration of a new cluster, from its parties' cards. A program with service settings extends this. */
@Command(
        name = "found",
        description = {
            "Create a cluster's configuration from the parties' cards, and show the cluster fingerprint.",
            "This needs no private key. The same program, cards and options give the same fingerprint on every machine."
        })
public class FoundCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "Where to write cluster.yaml: a new directory, or the one with your own card.")
    private Path path;

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "CARD",
            description = "The file that '${ROOT-COMMAND-NAME} card' wrote for each party, yours included.")
    private List<Path> files;

    @Option(
            names = "--threshold",
            paramLabel = "M",
            description = "How many administrators must sign a reconfiguration (default: a majority).")
    private Integer threshold;

    @Mixin
    private NewClusterOptions options;

    @Mixin
    private ForceOption force;

    private final Optional<Supplier<? extends ReplicatedService>> service;

    /** For a program that has no service, or is a {@link Program} with one. */
    public FoundCommand() {
        this.service = Optional.empty();
    }

    /** @param service creates the service, whose newest version the cluster gets */
    public FoundCommand(Supplier<? extends ReplicatedService> service) {
        this.service = Optional.of(service);
    }

    @Override
    public Integer call() throws IOException {
        requireOwnOptions();
        List<Card> cards = new ArrayList<>();
        for (Path file : files) {
            cards.add(Card.load(file));
        }
        Founding founding =
                Founding.of(cards).fastReads(options.fastReads()).versions(options.versions(spec, service, path));
        if (threshold != null) {
            founding.threshold(threshold);
        }
        if (force.isSet()) {
            founding.allowNoFaultTolerance();
        }
        requireNoCluster();
        Program program = Program.of(spec);
        ClusterConfig draft = founding.config(path); // Nothing is written unless the cards fit together.
        program.requireSuitable(draft);
        UsigClaim.requireOwnDevices(UsigClaim.of(cards));
        new Enrolments(path).require(spec, draft, force.isSet());
        Files.createDirectories(path);
        makeOwnFiles(path);
        Fingerprint fingerprint = founding.write(path);
        options.markGuess(path);
        ClusterConfig config = program.config(path);
        PrintWriter out = spec.commandLine().getOut();
        new ClusterSummary(config, path, cards).print(out);
        new Enrolments(path).report(spec, config);
        ClusterSummary.sayHowToJoin(out, path, program.joinCommand(), fingerprint);

        return 0;
    }

    private void requireNoCluster() throws IOException {
        if (Files.isRegularFile(path)) {
            throw CliException.mistake(path + " is a file; name the directory first, and then the cards");
        }
        if (PrivateFiles.exists(new ClusterFolder(path).configFile())) {
            throw CliException.mistake(path + " already has a cluster.yaml; nothing has been changed."
                    + " Use another directory, or delete the file if no party has joined with it");
        }
    }

    /** Throws if an option that the program adds is wrong. Nothing has been made yet. */
    protected void requireOwnOptions() {}

    /** Writes the service's settings. The fingerprint covers files whose names end with {@code .properties}. */
    protected void makeOwnFiles(Path folder) throws IOException {}
}
