package dev.quorate.operator.status;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.operator.cli.StatusProbe;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code may-stop}: the gate of a rolling restart. */
@Command(
        name = "may-stop",
        description = {
            "Check whether the cluster would keep working if a replica stopped now.",
            "The exit code is 0 if a quorum of the other replicas is ready and connected to each other, and 1 if not."
                    + " The answer reserves nothing: stop one replica at a time, and ask again before the next."
        })
public final class MayStopCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Parameters(index = "1", paramLabel = "N", description = "The replica's number.")
    private int number;

    @Option(
            names = {"--timeout", "--wait"},
            paramLabel = "SECONDS",
            defaultValue = "5",
            converter = Seconds.class,
            description = "How long to wait for stopping to become safe (default: ${DEFAULT-VALUE}).")
    private Duration timeout;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (BftClient client = key.connectToProbe(spec)) {
            var answers = StatusProbe.askUntil(client, timeout, health -> health.mayStop(id(client.cluster())));
            ClusterConfig config = client.cluster();
            ClusterHealth health = ClusterHealth.of(config, answers);
            if (!health.mayStop(id(config))) {
                throw CliException.failure("replica " + number + " must not stop now: " + reason(config, health));
            }
        }
        spec.commandLine().getOut().println("replica " + number + " may stop");
        return 0;
    }

    /** Throws if the cluster has no such replica. */
    private ReplicaId id(ClusterConfig config) {
        return ClusterFolder.replica(config, number).id();
    }

    private String reason(ClusterConfig config, ClusterHealth health) {
        if (config.n() <= health.quorum()) {
            return "a cluster of " + config.n() + " needs all its replicas";
        }
        Stream<String> replicas = config.replicas().stream()
                .filter(other -> other.number() != number)
                .filter(other -> !health.health(other.id()).isReady() || health.isFaulty(other.id()))
                .map(other -> problem(other, health));
        List<String> links = health.missingLinks().stream()
                .filter(link -> !link.one().equals(id(config)) && !link.other().equals(id(config)))
                .map(health::describe)
                .toList();
        return health.quorum() + " others have to be ready" + (links.isEmpty() ? "" : " and connected to each other")
                + ", but " + Stream.concat(replicas, links.stream()).collect(Collectors.joining(", "));
    }

    private static String problem(ReplicaInfo replica, ClusterHealth health) {
        return "replica " + replica.number()
                + (health.isFaulty(replica.id())
                        ? " was detected misbehaving"
                        : " is not (" + health.health(replica.id()).description() + ")");
    }
}
