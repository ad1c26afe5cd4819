package dev.quorate.operator.status;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.Trouble;
import dev.quorate.core.Versions;
import dev.quorate.crypto.files.TextFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.operator.cli.Text;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code status}. */
@Command(
        name = "status",
        description = {
            "Show the cluster's health and each replica's progress.",
            "Columns:",
            "  view, primary  the replica's current view, and that view's primary",
            "  ordered        the highest position with a proposal",
            "  executed       the highest position executed",
            "  stable         the position of the last stable checkpoint",
            "  pending        requests waiting to be ordered or executed",
            "  connected to   the peers it has connections to",
            "  clients        connected clients",
            "  rejected       invalid messages received since its start",
            "  surplus        duplicate, early, late or excess messages (harmless)",
            "  durability     its --durability mode",
            "  levels         the feature levels that its code supports",
            "  service        the service versions that its code supports",
            "  health         its health state, such as 'ready'",
            "A replica is reported as faulty if others have detected it misbehaving within the last"
                    + " hour: it signed contradictory messages, or vouched for a wrong state or wrong results.",
            "The exit code is 1 if the cluster is unavailable because no quorum of replicas is ready."
        })
public final class StatusCommand implements Callable<Integer> {
    private static final int MAX_HALT_BYTES = 1 << 20;
    private static final Set<ReplicaHealth> PASSING = Set.of(ReplicaHealth.STARTING, ReplicaHealth.CATCHING_UP);

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Option(
            names = {"--timeout", "--wait"},
            paramLabel = "SECONDS",
            defaultValue = "5",
            converter = Seconds.class,
            description = "How long to wait for answers (default: ${DEFAULT-VALUE}).")
    private Duration timeout;

    @Option(
            names = "--healthy",
            description =
                    "Wait until all replicas are ready and connected to each other and none is faulty, or fail after --timeout.")
    private boolean mustBeHealthy;

    @Override
    public Integer call() throws Exception {
        ClusterConfig config;
        SortedMap<ReplicaId, ReplicaStatus> answers;
        Map<ReplicaId, String> refusals;
        List<String> indexes;
        try (BftClient bft = key.connectToProbe(spec)) {
            answers = ask(bft);
            refusals = StatusProbe.refusals(bft, answers.keySet());
            config = bft.cluster(); // Perhaps it was changed since the file was written.
            indexes =
                    ClusterHealth.of(config, answers).isAvailable() ? IndexReport.lines(spec, bft, timeout) : List.of();
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println(StatusTable.heading(config));
        StatusTable.lines(config, answers).forEach(out::println);
        for (ReplicaInfo replica : config.replicas()) {
            if (refusals.containsKey(replica.id())) {
                out.println("no connection to replica " + replica.number() + ": " + refusals.get(replica.id()));
            }
            Path halt = new ClusterFolder(key.path()).haltFile(replica.number());
            if (!answers.containsKey(replica.id()) && Files.isReadable(halt)) {
                out.println("replica " + replica.number() + " has stopped: "
                        + Text.escape(TextFiles.read(halt, MAX_HALT_BYTES).strip()) + ". " + Trouble.ADVICE);
            }
        }
        ClusterHealth health = ClusterHealth.of(config, answers);
        if (health.isAvailable()) {
            budgetHint(config, answers).ifPresent(out::println);
        }
        indexes.forEach(out::println);
        raiseHint(config).ifPresent(out::println);
        long voting = answers.values().stream()
                .filter(status -> status.rejoining().isEmpty())
                .count();
        String votes = voting == answers.size() ? "" : ", " + voting + " of them vote";
        out.println(answers.size() + " of " + config.n() + " replicas answered" + votes + "; " + health.quorum()
                + " are needed to go on");
        out.println(health);
        return isGoodEnough(health) ? 0 : CliException.FAILURE;
    }

    /** Corrections that change results wait for a level, so a lower one keeps known faults. */
    private Optional<String> raiseHint(ClusterConfig config) {
        Versions versions = config.versions();
        String command = Program.of(spec).startedAs() + " upgrade level " + Text.quote(key.path()) + " "
                + versions.withNextLevel().level();
        if (versions.awaitsRaise()) {
            return Optional.of(
                    "calls are refused at level " + versions.level() + ". To serve them, run: " + command
                            + "\nIf the replicas cannot resume, restore the cluster instead: see docs/operate/earlier-versions.md");
        }
        return versions.level() < Versions.newestLevel()
                ? Optional.of("a raise is due, because level " + versions.level() + " lacks corrections of level "
                        + Versions.newestLevel() + ". Once all replicas run this release, run: " + command)
                : Optional.empty();
    }

    /** A spent budget leaves the replicas ready, so nothing else here would explain why calls time out. */
    private static Optional<String> budgetHint(ClusterConfig config, SortedMap<ReplicaId, ReplicaStatus> answers) {
        boolean hasTpms =
                config.usig().filter(usigs -> usigs.provider().equals("tpm")).isPresent();
        return hasTpms && answers.values().stream().anyMatch(status -> status.pendingRequests() > 0)
                ? Optional.of(
                        "requests are waiting; if they time out, the TPMs' write budget may be spent: see the replicas' logs")
                : Optional.empty();
    }

    /** Replicas that have just started get the rest of the timeout to become ready. */
    private SortedMap<ReplicaId, ReplicaStatus> ask(BftClient bft) throws InterruptedException {
        long start = System.nanoTime();
        SortedMap<ReplicaId, ReplicaStatus> answers = StatusProbe.ask(bft, timeout);
        Duration left = timeout.minusNanos(System.nanoTime() - start);
        boolean mayImprove = mustBeHealthy
                || answers.values().stream().map(ReplicaStatus::health).anyMatch(PASSING::contains);
        return left.isNegative() || !mayImprove || isGoodEnough(ClusterHealth.of(bft.cluster(), answers))
                ? answers
                : StatusProbe.askUntil(bft, left, this::isGoodEnough);
    }

    private boolean isGoodEnough(ClusterHealth health) {
        return mustBeHealthy ? health.state() == ClusterHealth.State.HEALTHY : health.isAvailable();
    }
}
