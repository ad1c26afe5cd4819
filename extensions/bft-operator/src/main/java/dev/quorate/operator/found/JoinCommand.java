package dev.quorate.operator.found;

import dev.quorate.core.Card.Role;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.Party;
import dev.quorate.core.config.ChangeText;
import dev.quorate.operator.cli.ClusterSummary;
import dev.quorate.operator.cli.FingerprintArgument;
import dev.quorate.operator.cli.ForceOption;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.usig.Enrolments;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code join}: a party accepts the configuration that it was sent. */
@Command(name = "join", description = "Verify the cluster.yaml you were sent, and number your card's keys accordingly.")
public final class JoinCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "The directory with your card and the files you were sent.")
    private Path path;

    @Option(
            names = "--fingerprint",
            required = true,
            paramLabel = "X",
            converter = FingerprintArgument.class,
            preprocessor = FingerprintArgument.Groups.class,
            description = FingerprintArgument.DESCRIPTION)
    private Fingerprint fingerprint;

    @Mixin
    private ForceOption force;

    @Override
    public Integer call() throws IOException {
        boolean needsBootstrap = new Party(path).needsBootstrap();
        join(spec, path, fingerprint, force.isSet());
        if (needsBootstrap) {
            spec.commandLine()
                    .getOut()
                    .println(
                            "The replica's key is external, so start it once with --bootstrap, unless that key has run in this cluster before.");
        }
        return 0;
    }

    /** Joins, and says what the party has accepted. A program's command that starts a replica calls this, too. */
    public static void join(CommandSpec command, Path path, Fingerprint agreed, boolean isForced) throws IOException {
        ClusterConfig config = Program.of(command).config(path);
        boolean isFirstTime = new Party(path).isWaiting();

        Fingerprint now = Fingerprint.of(config, path);
        if (isFirstTime && now.equals(agreed)) { // A wrong fingerprint is the better explanation.
            new Enrolments(path).require(command, config, isForced);
        }
        ClusterFolder folder = new Party(path).join(agreed, isForced, true);
        PrintWriter out = command.commandLine().getOut();
        String verdict = now.equals(agreed)
                ? "The fingerprint matches. "
                : "This directory joined with that fingerprint. Its files have changed since, and now have " + now
                        + ". ";
        out.println(verdict + ClusterSummary.line(config) + ".");
        if (isFirstTime) {
            ClusterSummary.warnIfNotNew(out, config);
            new Enrolments(path).report(command, config);
        }
        out.println("A change needs " + ChangeText.signatures(config) + ".");
        for (Role role : Role.values()) {
            folder.numbersOfKeys(role)
                    .forEach(number -> out.println("This directory has the key of " + role + " " + number + "."));
        }
    }
}
