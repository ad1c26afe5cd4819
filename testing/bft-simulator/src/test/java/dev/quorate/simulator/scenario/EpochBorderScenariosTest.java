package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.node.Ending;
import java.time.Duration;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What may happen just when an epoch ends, in both protocols. {@link EpochScenariosTest} has changes of the members. */
class EpochBorderScenariosTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final int END = 4;
    private static final int OPERATOR = 2;

    private Scenario cluster;

    @ParameterizedTest
    @EnumSource
    void theOnlyOneThatKnowsOfTheEndGoesOnAloneAndCrashes(Protocol protocol) {
        start(protocol);
        Valve checkpoints = cluster.lose(Flow.of(Checkpoint.class).to(1, 2, 3));
        Valve handovers = cluster.lose(Flow.of(Handover.class));
        askForChange();
        cluster.runUntil(() -> epochOf(0) == 1, SOON);
        assertThat(replicas().filter(replica -> epochOf(replica) == 1)).containsExactly(0);
        cluster.replica(0).crash(Ending.KILLED);
        checkpoints.open();
        handovers.open();

        execute(1, 5);
        cluster.restart(0);
        execute(1, 5);
        awaitAllIn(1);
    }

    @ParameterizedTest
    @EnumSource
    void r2ANewViewReachesBeyondTheEnd(Protocol protocol) {
        start(protocol == Protocol.PBFT ? Scenario.pbft(4) : Scenario.minbft(5));
        // MinBFT proposes again only what is not committed, so only the next primary votes beyond the end.
        Valve proposals = cluster.lose(Flow.of(MinPrepare.class)
                .to(2, 3, 4)
                .where(message -> message instanceof MinPrepare prepare
                        && prepare.sequenceNumber().value() > END));
        Valve votes = cluster.lose(Flow.all()
                .where(message ->
                        (message instanceof Commit commit && commit.view().number() == 0)
                                || (message instanceof MinCommit vote
                                        && vote.prepare().view().number() == 0)));
        Valve checkpoints = cluster.lose(Flow.of(Checkpoint.class));
        askForChange();
        cluster.runUntil(() -> cluster.status(1).ordered().value() == 1, SOON);
        for (int i = 0; i < END + 1; i++) {
            cluster.client(0).invoke("put a " + i);
        }
        cluster.runUntil(
                () -> replicas()
                        .limit(protocol == Protocol.PBFT ? 4 : 2)
                        .allMatch(replica -> cluster.status(replica).ordered().value() == END + 2),
                SOON);
        cluster.runFor(Duration.ofMillis(5));
        cluster.replica(0).crash(Ending.KILLED);
        cluster.runUntil(
                () -> replicas()
                        .skip(1)
                        .allMatch(replica -> cluster.status(replica).view().number() == 1),
                SOON);
        votes.open();
        proposals.open();
        Valve beyond = cluster.hold(Flow.all()
                .where(message -> (message instanceof Commit commit
                                && commit.view().number() > 0
                                && commit.sequenceNumber().value() > END)
                        || (message instanceof MinCommit vote
                                && vote.prepare().view().number() > 0
                                && vote.prepare().sequenceNumber().value() > END)));
        cluster.runUntil(() -> beyond.stopped() > 0, SOON);
        beyond.open();
        cluster.runFor(Duration.ofMillis(50));
        assertThat(cluster.status(1).executed().value()).isEqualTo(END);

        checkpoints.open();
        cluster.runUntil(() -> cluster.client(0).isIdle(), SOON);

        assertThat(cluster.config(1).epoch().begin().value()).isEqualTo(END);
        assertThat(cluster.client(0).results().values()).hasSize(END + 1).doesNotContain("gave up");
    }

    @ParameterizedTest
    @EnumSource
    void allAreKilledBeforeTheFirstVoteAndOneLosesItsDisk(Protocol protocol) {
        start(protocol);
        execute(0, 2);
        askForChange();
        cluster.runUntil(() -> replicas().anyMatch(replica -> epochOf(replica) == 1), SOON);
        int first =
                replicas().filter(replica -> epochOf(replica) == 1).findFirst().orElseThrow();

        replicas().forEach(replica -> cluster.replica(replica).crash(Ending.POWER_LOST));
        cluster.replica(first).restart(false);
        replicas().forEach(cluster::restart);

        execute(1, 20);
        awaitAllIn(1);
    }

    @ParameterizedTest
    @EnumSource
    void whoWasAwayForTwoEpochsFindsItsWayAndVotes(Protocol protocol) {
        start(protocol);
        execute(0, 3);
        cluster.replica(2).crash(Ending.KILLED);
        Valve sleep = cluster.lose(Flow.all().toClient(1));
        for (int epoch : new int[] {1, 2}) {
            askForChange();
            cluster.runUntil(() -> cluster.client(OPERATOR).config().epoch().number() == epoch, SOON);
            execute(0, 3);
        }

        cluster.restart(2);
        awaitAllIn(2);
        cluster.replica(1).crash(Ending.KILLED);
        sleep.open();
        execute(1, 3);

        assertThat(cluster.client(1).config().epoch().number()).isEqualTo(2);
    }

    /** Its store is full of messages whose counter no longer counts. Only the current configuration names its new USIG. */
    @Test
    void whoWasAwayWhileAllGotNewUsigsFindsItsWayAndVotes() {
        start(Scenario.minbft(4));
        execute(0, 3);
        cluster.replica(2).crash(Ending.KILLED);
        change(ClusterChange::toPbft);
        execute(0, 3);
        change(change -> {
            change.toMinBft(SimulatedUsigs.PROVIDER, Map.of());
            replicas().forEach(replica -> change.usig(replica, cluster.unusedUsig(replica)));
            return change;
        });
        execute(0, 3);

        cluster.replica(2).give(cluster.config(0));
        cluster.restart(2);
        awaitAllIn(2);
        cluster.replica(1).crash(Ending.KILLED);

        execute(1, 3);
    }

    private void start(Protocol protocol) {
        start(protocol == Protocol.PBFT ? Scenario.pbft(4) : Scenario.minbft(3));
    }

    private void start(Scenario.Builder replicas) {
        cluster = replicas.clients(3)
                .limit(Limit.CHECKPOINT_INTERVAL, END)
                .limit(Limit.WINDOW, 4 * END)
                .limit(Limit.MAX_BATCH_REQUESTS, 1)
                .start();
    }

    private IntStream replicas() {
        return IntStream.range(0, cluster.members().config().n());
    }

    private long epochOf(int replica) {
        return cluster.config(replica).epoch().number();
    }

    private void change(UnaryOperator<ClusterChange> change) {
        Epoch before = cluster.client(OPERATOR).config().epoch();
        askFor(change);
        cluster.runUntil(() -> !cluster.client(OPERATOR).config().epoch().equals(before), SOON);
        cluster.runFor(Duration.ofMillis(50));
    }

    private void askForChange() {
        askFor(change -> change.fastReads(!change.inForce().fastReads()));
    }

    private void askFor(UnaryOperator<ClusterChange> change) {
        ClusterConfig inForce = cluster.client(OPERATOR).config();
        ClusterConfig next = change.apply(ClusterChange.of(inForce)).next();
        cluster.client(OPERATOR)
                .change(SignedChange.of(inForce, next, cluster.members().replicas()));
    }

    private void execute(int client, int operations) {
        IntStream.range(0, operations).forEach(i -> cluster.client(client).invoke("put b " + i));
        cluster.runUntil(cluster.client(client)::isIdle, SOON);
        assertThat(cluster.client(client).results().values()).doesNotContain("gave up");
    }

    private void awaitAllIn(int epoch) {
        cluster.runUntil(
                () -> replicas()
                        .allMatch(replica -> epochOf(replica) == epoch
                                && cluster.status(replica).rejoining().isEmpty()
                                && cluster.status(replica)
                                        .executed()
                                        .equals(cluster.status(0).executed())),
                SOON);
    }
}
