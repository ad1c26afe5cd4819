package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.local.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All that the first primary sends to its backups arrives late, but not so late that a client complains of its allowance. {@code -Dkv.test.delay.retry=500} uses the default {@code clientRetryMillis}. */
@Isolated
@Tag("long")
class DelayingPrimaryTest {
    private static final Duration DELAY = Duration.ofMillis(240);
    /** The allowance is half a retry. The default of 250 ms would leave a busy machine only 10 ms for each call. */
    private static final Limits LIMITS =
            Limits.defaults().with(Limit.CLIENT_RETRY, Experiment.size("kv.test.delay.retry", 800));
    /** With the delay, these calls last for four tenures. */
    private static final int CALLS = 50;

    private record Outcome(long view, List<String> suspicions) {}

    private final List<Wire> wires = new ArrayList<>();

    @AfterEach
    void closeWires() throws IOException {
        for (Wire wire : wires) {
            wire.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void thePrimaryIsReplacedAndTheLogSaysWhy(Protocol protocol) throws Exception {
        Outcome outcome = run(protocol, Limit.PRIMARY_TRIAL_SECONDS.defaultValue());

        assertThat(outcome.view()).isEqualTo(1);
        assertThat(outcome.suspicions())
                .anyMatch(line -> line.matches(".* suspects replica 0, .*: calls of client 0 take \\d+ ms.*"));
    }

    @ParameterizedTest
    @EnumSource
    void thePrimaryStaysWithoutTrials(Protocol protocol) throws Exception {
        assertThat(run(protocol, 0).view()).isZero();
    }

    private Outcome run(Protocol protocol, int trialSeconds) throws Exception {
        try (LocalCluster cluster = Experiment.create(
                Experiment.plan(protocol, ReplicaProcess.QUICK_START, 1).with(LIMITS))) {
            // Only the replicas get this limit, so the client compares primaries in any case.
            Limits limits = cluster.config().limits().with(Limit.PRIMARY_TRIAL_SECONDS, trialSeconds);
            Files.writeString(
                    cluster.folder().files().configFile(),
                    cluster.config().withLimits(limits).toYaml());
            start(cluster);
            try (Load load = Load.connect(cluster, 1, 1)) {
                BftClient client = load.client(0).bft();
                cluster.awaitReady(client);
                double first = load.rateFor(Duration.ofSeconds(2));
                load.noops(CALLS);
                double last = load.rateFor(Duration.ofSeconds(2));
                long view = Experiment.highestView(cluster, client);
                Experiment.say(
                        "%s, primaryTrialSeconds %d: %.1f calls/s at first, %.1f in the end, in view %d",
                        protocol, trialSeconds, first, last, view);
                return new Outcome(view, Experiment.printSuspicions(cluster));
            }
        }
    }

    /** Replica 0 dials all others. It starts last, when the folder's configuration names the slow links as their addresses. */
    private void start(LocalCluster cluster) throws Exception {
        Experiment.keepIfAsked(cluster);
        List<ReplicaInfo> backups = cluster.config().replicas().stream().skip(1).toList();
        for (ReplicaInfo backup : backups) {
            cluster.start(backup.id());
        }
        Path file = cluster.folder().files().configFile();
        String yaml = Files.readString(file);
        for (ReplicaInfo backup : backups) {
            cluster.replica(backup.id()).awaitListening();
            wires.add(new Wire(backup.port(), DELAY, () -> true));
            yaml = yaml.replace(
                    backup.host() + ":" + backup.port(),
                    backup.host() + ":" + wires.getLast().port());
        }
        Files.writeString(file, yaml);
        cluster.start(new ReplicaId(0));
    }
}
