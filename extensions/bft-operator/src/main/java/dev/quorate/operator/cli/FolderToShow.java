package dev.quorate.operator.cli;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Which cluster, for commands that show something of its configuration, and have others below them that change it. */
public final class FolderToShow {
    private static final Duration FIRST_WAIT = Duration.ofSeconds(1);
    private static final Duration SECOND_WAIT = Duration.ofSeconds(4);

    // Not required: it must not be given twice where another command follows.
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "DIR",
            description = "The cluster directory, with cluster.yaml and your keys.")
    private Path path;

    public ClusterConfig inForce(CommandSpec spec) throws IOException, InterruptedException {
        if (path == null) {
            throw new ParameterException(spec.commandLine(), "Missing required parameter: 'DIR'");
        }
        return inForce(spec, new ClusterFolder(path));
    }

    /** The configuration in effect, if the cluster runs and a client's key is here; else that in the directory, with a warning. */
    public static ClusterConfig inForce(CommandSpec spec, ClusterFolder folder)
            throws IOException, InterruptedException {
        ClusterConfig known = folder.config();
        Optional<Integer> here = known.clients().stream()
                .map(client -> client.id().value())
                .filter(number -> Files.exists(folder.clientKey(number)))
                .findFirst();
        if (here.isEmpty()) {
            warn(spec, "without a client's key, the replicas cannot be asked", known);
            return known;
        }
        try (BftClient client = StatusProbe.warmedUp(() -> folder.connect(here.get()))) {
            if (!enoughAnswer(client, known.f())) {
                warn(spec, "too few replicas have answered", client.cluster());
            }
            return client.cluster();
        }
    }

    /** A replica that is down costs only the first wait. A busy machine may need the second one to connect. */
    static boolean enoughAnswer(BftClient client, int f) throws InterruptedException {
        return StatusProbe.ask(client, FIRST_WAIT).size() > f
                || StatusProbe.ask(client, SECOND_WAIT).size() > f;
    }

    private static void warn(CommandSpec spec, String why, ClusterConfig known) {
        spec.commandLine()
                .getErr()
                .println(why + "; showing the local cluster.yaml of " + known.epoch() + ", which may be outdated");
    }
}
