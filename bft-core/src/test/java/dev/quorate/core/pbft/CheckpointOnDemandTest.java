package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** How the smallest cluster of each protocol reaches a checkpoint without load. K = 8, L = 16. */
final class CheckpointOnDemandTest {
    private static final Limits LIMITS = Limits.defaults()
            .with(Limit.CHECKPOINT_INTERVAL, 8)
            .with(Limit.WINDOW, 16)
            .with(Limit.PIPELINE_DEPTH, 4);

    /** What the primaries have broadcast as proposals: each position, with an M if the batch is the marker. */
    private final List<String> proposals = new ArrayList<>();

    private Limits limits = LIMITS;
    private ConfigAndKeys keys;
    private LoopbackCluster cluster;
    private int[] all;

    private void begin(Protocol protocol) {
        int n = protocol == Protocol.PBFT ? 4 : 3;
        keys = ConfigAndKeys.of(protocol, n, 2, limits);
        cluster = new LoopbackCluster(keys);
        all = IntStream.range(0, n).toArray();
        cluster.listen((from, message) -> {
            if (message instanceof PrePrepare proposal) {
                note(proposal.sequenceNumber().value(), proposal.batch());
            } else if (message instanceof MinPrepare proposal) {
                note(proposal.sequenceNumber().value(), proposal.batch());
            }
        });
    }

    private void note(long at, Optional<Batch> batch) {
        proposals.add(at + (batch.orElseThrow().isMarker() ? "M" : ""));
    }

    private void write(String operation) {
        cluster.request(0, operation, all);
        cluster.run();
    }

    private void writeAndAskForCheckpoint(String operation) {
        write(operation);
        cluster.requestCheckpoint(0, all);
        cluster.run();
    }

    private void changeView() {
        View next = cluster.status(1).view().next();
        for (int from : all) {
            Verified<ReqViewChange> wish = cluster.sealer(from, 1).seal(new ReqViewChange(new ReplicaId(from), next));
            IntStream.of(all).filter(to -> to != from).forEach(to -> cluster.deliver(to, wish));
        }
        cluster.run();
    }

    private void assertExecutedInView(long view, String... operations) {
        for (int replica : all) {
            assertThat(cluster.executed(replica)).containsExactly(operations);
            assertThat(cluster.status(replica).view()).isEqualTo(new View(view));
        }
    }

    // --- who needs one

    @ParameterizedTest
    @EnumSource
    void aProofTakesOneMarker(Protocol protocol) {
        begin(protocol);

        writeAndAskForCheckpoint("a");
        assertThat(cluster.stable(1).value()).isEqualTo(8);
        write("b");

        assertThat(proposals).containsExactly("1", "2", "3M", "9");
        assertExecutedInView(0, "a", "b");
    }

    @ParameterizedTest
    @EnumSource
    void soDoAStopAndAChange(Protocol protocol) {
        begin(protocol);
        write("a");

        cluster.prepareToStop(1);
        assertThat(cluster.notices(Notice.ReadyToStop.class)).hasSize(1);
        cluster.change(
                0,
                SignedChange.of(
                        keys.config(),
                        ClusterChange.of(keys.config())
                                .limit(Limit.PIPELINE_DEPTH, 2)
                                .next(),
                        IntStream.of(all).mapToObj(keys::replica).toList()),
                all);
        cluster.run();

        assertThat(proposals).containsExactly("1", "2M", "9", "10M");
        assertThat(cluster.epoch(1).begin().value()).isEqualTo(16);
    }

    @ParameterizedTest
    @EnumSource
    void thePrimaryRestsBetweenTheCheckpointsOfClients(Protocol protocol) {
        begin(protocol);
        writeAndAskForCheckpoint("a");

        writeAndAskForCheckpoint("b");
        assertThat(cluster.stable(1).value()).isEqualTo(8);

        cluster.tick(1);
        assertThat(cluster.stable(1).value()).isEqualTo(16);
    }

    /** A state may take longer to write than the primary rests, and longer than a view timeout. */
    @ParameterizedTest
    @CsvSource({"PBFT, false", "MINBFT, false", "PBFT, true"})
    void nobodyCanUseUpTheWindowByAskingWhileAStateIsWritten(Protocol protocol, boolean stops) {
        begin(protocol);
        cluster.lose((from, to, message) -> message instanceof Checkpoint);
        writeAndAskForCheckpoint("a");

        if (stops) {
            write("b");
            cluster.prepareToStop(2);
        } else {
            writeAndAskForCheckpoint("b");
        }
        cluster.tick(20);
        write("c");
        assertExecutedInView(0, "a", "b", "c");
        cluster.tick(40);

        cluster.lose((from, to, message) -> false);
        cluster.tick(30);
        assertThat(cluster.stable(1).value()).isEqualTo(16);
        assertExecutedInView(0, "a", "b", "c");
    }

    /** These services are busy for so many ticks with the batch that was ordered last. */
    private void holdUp(int ticks, Runnable order, int... replicas) {
        IntStream.of(replicas).forEach(replica -> cluster.keepBusy(replica, true));
        order.run();
        cluster.tick(ticks);
        IntStream.of(replicas).forEach(replica -> cluster.keepBusy(replica, false));
        IntStream.range(0, limits.get(Limit.CHECKPOINT_INTERVAL)).forEach(position -> cluster.finishOne());
    }

    private int ticksUntilStable(long checkpoint) {
        int ticks = 0;
        for (; ticks < 200 && cluster.stable(1).value() < checkpoint; ticks++) {
            cluster.tick(1);
        }
        return ticks;
    }

    /** Calls have to fit between two checkpoints. */
    private void beginWithLongIntervals() {
        limits = LIMITS.with(Limit.CHECKPOINT_INTERVAL, 32).with(Limit.WINDOW, 64);
        begin(Protocol.PBFT);
    }

    private int ticksUntilSecondCheckpoint(boolean clientsCall) {
        int ticks = 0;
        for (; ticks < 200 && cluster.stable(1).value() < 64; ticks++) {
            if (clientsCall && ticks % 4 == 0) {
                write("c");
            }
            cluster.tick(1);
        }
        IntStream.of(all)
                .forEach(replica -> assertThat(cluster.status(replica).view()).isEqualTo(View.ZERO));
        IntStream.of(all)
                .forEach(replica -> assertThat(cluster.executed(replica)).startsWith("a", "b"));
        return ticks;
    }

    /** The backups would take the rest for silence. */
    @ParameterizedTest
    @EnumSource
    void aPrimaryDoesNotRestForALagThatOnlyItsOwnServiceHad(Protocol protocol) {
        begin(protocol);
        holdUp(15, () -> write("a"), 0);
        writeAndAskForCheckpoint("b");

        writeAndAskForCheckpoint("c");
        cluster.tick(40);

        assertThat(cluster.stable(1).value()).isEqualTo(16);
        assertExecutedInView(0, "a", "b", "c");
    }

    /** Two of four services are slow, so the checkpoint is, too. The other two backups could replace the primary. */
    @Test
    void backupsWhoseServicesAreQuickAllowForTheRest() {
        beginWithLongIntervals();
        holdUp(15, () -> writeAndAskForCheckpoint("a"), 0, 3);

        writeAndAskForCheckpoint("b");

        assertThat(ticksUntilSecondCheckpoint(true)).isBetween(28, 32);
    }

    @Test
    void aSlowCallIsNoReasonToRest() {
        begin(Protocol.PBFT);
        holdUp(30, () -> write("a"), all);
        writeAndAskForCheckpoint("b");

        writeAndAskForCheckpoint("c");

        assertThat(ticksUntilStable(16)).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "10, 20, false, true",
        "20, 40, false, true",
        "45, 90, false, true",
        "45, 40, false, false",
        "20, 40, true, true",
        "45, 90, true, true",
        "45, 40, true, false"
    })
    void afterASlowSnapshotCallsHaveTheServiceForTwiceAsLong(
            int snapshotTicks, int restTicks, boolean stops, boolean clientsCall) {
        beginWithLongIntervals();
        holdUp(snapshotTicks, () -> writeAndAskForCheckpoint("a"), all);

        if (stops) {
            write("b");
            cluster.prepareToStop(2);
        } else {
            writeAndAskForCheckpoint("b");
        }

        assertThat(ticksUntilSecondCheckpoint(clientsCall)).isCloseTo(restTicks, within(2));
    }

    @ParameterizedTest
    @EnumSource
    void aMarkerGoesBeforeWaitingRequests(Protocol protocol) {
        begin(protocol);
        write("a");

        cluster.requestCheckpoint(0, all);
        cluster.drain();
        cluster.request(1, "b", all);
        cluster.run();

        assertThat(proposals).containsExactly("1", "2", "3M", "9");
    }

    @ParameterizedTest
    @EnumSource
    void butTheyDoNotWaitUntilItIsCommitted(Protocol protocol) {
        begin(protocol);
        write("a");
        cluster.lose((from, to, message) -> from == 0);
        cluster.prepareToStop(0);
        write("b");

        assertThat(proposals).containsExactly("1", "2M", "9");
    }

    /** A correct primary of MinBFT orders the starts in each of these epochs. */
    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aReplicaThatRejoinsAgainAndAgainDoesNotFillTheStore(Protocol protocol) {
        begin(protocol);

        for (int round = 1; round <= 12; round++) {
            cluster.restartAmnesic(2);
            for (int ticks = 0; ticks < 1_050 && cluster.epoch(2).renewals() < round; ticks++) {
                cluster.tick(1);
            }
            cluster.tick(5);
        }

        assertThat(cluster.epoch(2).renewals()).isEqualTo(12);
        assertThat(cluster.stored(1)).isLessThan(100);
    }

    // --- restarts, view changes and replicas that are behind

    @ParameterizedTest
    @CsvSource({"PBFT, false", "PBFT, true", "MINBFT, false", "MINBFT, true"})
    void aPrimaryThatRestartsGoesOnAfterTheVoid(Protocol protocol, boolean isStable) {
        begin(protocol);
        cluster.lose((from, to, message) -> !isStable && message instanceof Checkpoint);
        writeAndAskForCheckpoint("a");

        cluster.restart(0);
        write("b");
        cluster.tick(3);

        assertThat(proposals).containsExactly("1", "2", "3M", "9");
        assertExecutedInView(0, "a", "b");
    }

    @ParameterizedTest
    @EnumSource
    void soDoesANewPrimaryWhoseViewBeginsWithAMarkerThatIsNotCommitted(Protocol protocol) {
        begin(protocol);
        cluster.lose((from, to, message) -> message instanceof Checkpoint
                || (message instanceof Commit commit && commit.sequenceNumber().value() == 3)
                || (message instanceof MinCommit vote
                        && vote.prepare().sequenceNumber().value() == 3));
        writeAndAskForCheckpoint("a");
        cluster.lose((from, to, message) -> message instanceof Checkpoint);

        changeView();
        cluster.tick(3);
        write("b");

        assertThat(proposals).containsExactly("1", "2", "3M", "9");
        assertExecutedInView(1, "a", "b");
    }

    @Test
    void aNewViewOfMinBftTakesNoUiForAVoidPosition() {
        begin(Protocol.MINBFT);
        cluster.lose((from, to, message) -> message instanceof Checkpoint);
        writeAndAskForCheckpoint("a");
        write("b");

        changeView();
        write("c");

        assertThat(proposals).containsExactly("1", "2", "3M", "9", "10");
        assertExecutedInView(1, "a", "b", "c");
    }

    @ParameterizedTest
    @EnumSource
    void aReplicaThatIsBehindCrossesSeveralMarkersWithoutFetchingAState(Protocol protocol) {
        begin(protocol);
        cluster.cutOff(2);
        for (String operation : List.of("a", "b", "c")) {
            writeAndAskForCheckpoint(operation);
            cluster.tick(1);
        }

        cluster.heal(2);
        cluster.lose((from, to, message) -> message instanceof StatePart);
        cluster.tick(20);

        assertExecutedInView(0, "a", "b", "c");
    }

    // --- a faulty primary

    /** Replica 3 sees the request committed at a void position. It misses the marker, and has to ask what is committed. */
    @Test
    void aBatchAtAVoidPositionIsNotExecutedAndHaltsNobody() {
        begin(Protocol.PBFT);
        Verified<Request> request =
                keys.clientSealer(0).seal(new Request(new RequestId(new ClientId(0), 1, 1), Steps.bytes("x")));
        Batch voided = Batches.of(List.of(request), 0, Bytes.EMPTY, Bytes.EMPTY);
        List<Committed> reports = new ArrayList<>();
        cluster.cutOff(0);
        cluster.lose((from, to, message) -> {
            if (message instanceof Committed report) {
                reports.add(report);
            }
            return message instanceof Checkpoint;
        });

        propose(1, Batch.MARKER, 1, 2);
        propose(2, voided, 1, 2, 3);
        cluster.deliverDisconnect(3, 0); // Otherwise the marker might still be in transit.
        cluster.tick(5);

        assertThat(reports).isNotEmpty().allMatch(report -> report.digests().size() <= 1);
        for (int replica = 1; replica < 4; replica++) {
            assertThat(cluster.status(replica).executed().value()).isEqualTo(8);
            assertThat(cluster.executed(replica)).isEmpty();
        }
    }

    private void propose(long at, Batch batch, int... backups) {
        ReplicaId primary = new ReplicaId(0);
        for (int to : backups) {
            cluster.deliver(
                    to,
                    keys.replicaSealer(0)
                            .seal(new PrePrepare(
                                    primary, View.ZERO, Steps.seq(at), batch.digest(), Optional.of(batch))));
            cluster.deliver(
                    to, keys.replicaSealer(0).seal(new Commit(primary, View.ZERO, Steps.seq(at), batch.digest())));
        }
        cluster.run();
    }

    // --- views without load

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void theStoreDoesNotGrowWithViewsAndAnIdleClusterFallsQuiet(Protocol protocol) {
        begin(protocol);

        int early = mostStoredDuring(24);
        int late = mostStoredDuring(48);
        assertThat(cluster.status(1).view().number()).isEqualTo(72);
        assertThat(late).isLessThanOrEqualTo(early + early / 4);

        cluster.tick(5);
        int stored = cluster.stored(1);
        proposals.clear();
        cluster.takeSent();
        cluster.tick(200);
        assertThat(proposals).isEmpty();
        assertThat(cluster.takeSent()).allMatch(sent -> sent.endsWith("STATUS"));
        assertThat(cluster.stored(1)).isEqualTo(stored);
    }

    private int mostStoredDuring(int views) {
        int most = 0;
        for (int view = 0; view < views; view++) {
            changeView();
            most = Math.max(most, cluster.stored(1));
        }
        return most;
    }

    @Test
    void aPrimaryWithASlowerServiceThatHoldsBackIsNotSilent() {
        limits = LIMITS.with(Limit.CHECKPOINT_INTERVAL, 32).with(Limit.WINDOW, 128);
        begin(Protocol.PBFT);
        holdUp(20, () -> writeAndAskForCheckpoint("a"), all); // A cool-down of 40 ticks.
        cluster.keepBusy(0, true);
        write("small");
        for (int i = 0; i < 10; i++) { // More than half of a section's 16 MiB.
            cluster.request(1, "x".repeat(1_000_000), all);
            cluster.run();
        }
        cluster.tick(12);
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
    }
}
