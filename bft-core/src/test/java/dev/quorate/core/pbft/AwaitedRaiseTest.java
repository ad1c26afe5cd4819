package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.smr.Effect;
import dev.quorate.crypto.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster at a level that this release does not serve, until one raise takes it to level 8. */
class AwaitedRaiseTest {
    private static final Limits SMALL =
            Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 16);
    private static final Bytes ADVICE =
            bytes("The cluster is at level 3, and serves no calls until its administrators run 'upgrade level DIR 8'");

    private ConfigAndKeys keys;
    private LoopbackCluster cluster;
    private int[] all;

    static Stream<Arguments> clusters() {
        return Stream.of(Protocol.values())
                .flatMap(protocol -> IntStream.of(1, 2, 4, 7).mapToObj(level -> Arguments.of(protocol, level)));
    }

    private void begin(Protocol protocol, int level) {
        all = IntStream.range(0, protocol == Protocol.PBFT ? 4 : 3).toArray();
        keys = ConfigAndKeys.of(protocol, all.length, 4, SMALL).atLevel(level);
        cluster = new LoopbackCluster(keys);
    }

    private void submit(int client, ClusterChange change) {
        cluster.change(
                client,
                SignedChange.of(
                        change.inForce(),
                        change.next(),
                        IntStream.of(all).mapToObj(keys::replica).toList()),
                all);
        cluster.run();
    }

    private void raise() {
        submit(1, ClusterChange.of(cluster.config(1)).raiseLevel());
    }

    private void assertServedBy(int... replicas) {
        cluster.tick(60);
        for (int replica : replicas) {
            assertThat(cluster.config(replica).versions().level()).isEqualTo(8);
        }
        cluster.request(2, "after", all);
        cluster.tick(60);
        for (int replica : replicas) {
            assertThat(cluster.executed(replica)).containsExactly("after");
        }
    }

    @ParameterizedTest
    @MethodSource("clusters")
    void aCallIsNeitherOrderedNorHeldAgainstThePrimary(Protocol protocol, int level) {
        begin(protocol, level);
        cluster.request(0, "before", all);
        cluster.tick(60);
        assertThat(cluster.status(1).ordered()).isEqualTo(SequenceNumber.ZERO);
        assertThat(cluster.status(1).view()).isEqualTo(View.ZERO);

        raise();

        assertServedBy(all);
    }

    @ParameterizedTest
    @MethodSource("clusters")
    void aSilentPrimaryIsReplacedAndLearnsOfTheRaiseLater(Protocol protocol, int level) {
        begin(protocol, level);
        cluster.cutOff(0);

        raise();
        cluster.tick(60);
        assertThat(cluster.config(1).versions().level()).isEqualTo(8);
        cluster.heal(0);

        assertServedBy(all);
    }

    @ParameterizedTest
    @MethodSource("clusters")
    void allReplicasCrashBetweenTheRaiseAndItsCheckpoint(Protocol protocol, int level) {
        begin(protocol, level);
        cluster.lose((from, to, message) -> message instanceof Checkpoint);
        raise();
        assertThat(cluster.config(1).versions().level()).isEqualTo(level);

        cluster.lose((from, to, message) -> false);
        IntStream.of(all).forEach(cluster::restart);

        assertServedBy(all);
    }

    @ParameterizedTest
    @MethodSource("clusters")
    void aViewChangeInterruptsTheRaise(Protocol protocol, int level) {
        begin(protocol, level);
        cluster.lose((from, to, message) -> from != 0);
        raise();
        cluster.cutOff(0);

        cluster.lose((from, to, message) -> false);

        assertServedBy(1, 2);
    }

    @ParameterizedTest
    @MethodSource("clusters")
    void aPendingReconfigurationTakesEffectFirst(Protocol protocol, int level) {
        begin(protocol, level);
        cluster.lose((from, to, message) -> message instanceof Checkpoint);
        submit(0, ClusterChange.of(keys.config()).limit(Limit.PIPELINE_DEPTH, 3));
        submit(3, ClusterChange.of(keys.config()).raiseLevel());
        cluster.lose((from, to, message) -> false);
        cluster.tick(60);
        assertThat(cluster.config(1).versions().level()).isEqualTo(level);

        raise();

        assertServedBy(all);
        assertThat(cluster.config(1).limits().get(Limit.PIPELINE_DEPTH)).isEqualTo(3);
    }

    @Test
    void aClientRefusesACallWithoutSendingIt() {
        List<ClientEffect> effects = ClientSteps.atLevel(3).invokes(1, "a").take();

        assertThat(effects).contains(new ClientEffect.Complete(1, Result.refused(ADVICE)));
        assertThat(ClientSteps.messagesIn(effects, Request.class)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, Read.FIRST_LOCAL + 1})
    void aReplicaRefusesReadsAndWatches(long number) {
        Steps replica =
                Steps.of(1, ConfigAndKeys.of(Protocol.PBFT, 4, 1, SMALL, true).atLevel(3));
        RequestId id = new RequestId(new ClientId(0), 1, number);

        replica.on(new Read(id, bytes("get"), 0))
                .answersRead(
                        new ReadReply(new ReplicaId(1), id, SequenceNumber.ZERO, Answer.whole(Result.refused(ADVICE))))
                .nothingElse();
        replica.on(new Watch(id, Watch.Kind.POSITION, KeyRange.key(bytes("k")), SequenceNumber.ZERO));
        assertThat(replica.effects())
                .map(effect -> (Object) ((Effect.SendToClient) effect).reply().message())
                .containsExactly(new WatchReply(new ReplicaId(1), id, new WatchReply.Refusal(ADVICE)));
    }

    @Test
    void oldLogsMayHoldSingleStepsAndJumpsTo7ButNoOtherJump() {
        ClusterConfig third = ConfigAndKeys.pbft(4).atLevel(3).config();
        ClusterConfig raised = ClusterChange.of(third).raiseLevel().next();
        List<Identity> signers =
                IntStream.range(0, 4).mapToObj(ConfigAndKeys.pbft(4)::replica).toList();

        assertThat(IntStream.rangeClosed(4, 9).filter(level -> {
                    ClusterConfig next = raised.toBuilder()
                            .versions(new Versions(level, 0))
                            .recoveries(level < 6 ? third.recoveries() : raised.recoveries())
                            .build();
                    try {
                        return SignedChange.of(third, next, signers).next(third).equals(next);
                    } catch (IllegalArgumentException refused) {
                        return false;
                    }
                }))
                .containsExactly(4, 7, 8);
    }

    @Test
    void noClusterIsCreatedAtSuchALevel(@TempDir Path folder) {
        assertThatThrownBy(() -> ClusterFolder.create(
                        folder,
                        ClusterFolder.Choices.of(Protocol.PBFT),
                        List.of("localhost:7000"),
                        1,
                        new Versions(7, 0)))
                .isInstanceOf(ConfigException.class)
                .hasMessage("a new cluster needs level 8 or later, not 7");
        assertThat(folder).isEmptyDirectory();
    }
}
