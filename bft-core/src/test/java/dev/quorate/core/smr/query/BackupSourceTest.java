package dev.quorate.core.smr.query;

import static dev.quorate.core.proof.Prover.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.map.SealedMap;
import dev.quorate.core.message.BackupPart;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.FetchBackup;
import dev.quorate.core.message.FetchBackup.Kind;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.proof.Evidence;
import dev.quorate.core.proof.Prover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.checkpoint.StateSource;
import dev.quorate.core.smr.execution.EpochEnd;
import dev.quorate.core.smr.execution.OrderedRequests;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What a replica does for backups. Clients 0 and 1 have the right, the epoch begins at 64, and a hold lasts ten ticks. */
class BackupSourceTest {
    private static final ReplicaId SELF = new ReplicaId(1);
    private static final SealedMap MAP = new SealedMap(Prover.numbered(3));
    private static final List<NodeId> NODES = List.of(MAP.root().node());
    private static final StateImage STATE = TestImages.of(Bytes.EMPTY, Bytes.wrap(new byte[StateImage.CHUNK_BYTES]))
            .with(Optional.of(MAP.root()));
    private static final RequestId FIRST = new RequestId(new ClientId(0), 1, 1);
    private static final RequestId OTHER_SESSION = new RequestId(new ClientId(0), 2, 1);
    private static final RequestId OTHER_CLIENT = new RequestId(new ClientId(1), 1, 1);
    private static final RequestId WITHOUT_RIGHT = new RequestId(new ClientId(2), 1, 1);

    private final ConfigAndKeys keys = keys();
    private final ClusterConfig config = keys.config();
    private final Effects effects = new Effects();
    private final Window window = new Window(config.limits(), config.epoch().begin());
    private final Checkpoints checkpoints = new Checkpoints(
            SELF, 3, keys.replicaSealer(1), window, new EpochEnd(config, window), new Effects(), () -> Mode.NORMAL);
    private final OrderedRequests ordered = new OrderedRequests(window, config);
    private final BackupSource source =
            new BackupSource(config, SELF, keys.replicaSealer(1), checkpoints, ordered.requests(), effects);

    private static ConfigAndKeys keys() {
        ConfigAndKeys first =
                ConfigAndKeys.of(Protocol.PBFT, 4, 3, Limits.defaults().with(Limit.CLIENT_TIMEOUT, 900));
        ClusterConfig founding = first.config();
        ClusterConfig next = ClusterChange.of(founding)
                .mayBackUp(new ClientId(0), true)
                .mayBackUp(new ClientId(1), true)
                .next();
        return first.in(founding.followedBy(text(next.toYaml()), seq(64), Digest.sha256(Bytes.EMPTY)));
    }

    private static SequenceNumber seq(long position) {
        return new SequenceNumber(position);
    }

    /** Executes an operation and a request for a backup, both at this position. */
    private Result order(RequestId id, long position) {
        Result result = ordered.afterAnOperation(id, config.fingerprint().toBytes(), seq(position));
        source.update();
        return result;
    }

    private void reach(long... positions) {
        for (long position : positions) {
            SequenceNumber at = seq(position);
            checkpoints.begin(at, Bookkeeping.of(Bytes.EMPTY));
            checkpoints.complete(new Event.SnapshotTaken(at, STATE));
            for (int replica : new int[] {0, 2}) {
                checkpoints.add(
                        keys.replicaSealer(replica).seal(new Checkpoint(new ReplicaId(replica), at, STATE.root(at))));
            }
            source.update();
        }
    }

    private List<Effect> send(RequestId id, Kind kind, long position, int part, List<NodeId> nodes) {
        source.onFetch(
                keys.clientSealer(id.client().value()).seal(new FetchBackup(id, kind, seq(position), part, nodes)));
        return effects.take();
    }

    private static BackupPart answerIn(List<Effect> all) {
        assertThat(all).singleElement().isInstanceOf(Effect.SendToClient.class);
        return (BackupPart) ((Effect.SendToClient) all.get(0)).reply().message();
    }

    private BackupPart head(RequestId id, long position) {
        return answerIn(send(id, Kind.HEAD, position, 0, List.of()));
    }

    private Bytes chunk() {
        return answerIn(send(FIRST, Kind.STATE, 128, 2, List.of())).content();
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            source.onTick();
        }
    }

    @Test
    void theOrderedCheckpointStaysWhileTheOthersMoveOnUntilTheClientIsDone() throws Exception {
        order(FIRST, 70);
        assertThat(head(FIRST, 128).content()).as("not stable yet").isEqualTo(Bytes.EMPTY);

        reach(128, 192, 256);

        assertThat(Evidence.OF_BACKUP
                        .certificate(head(FIRST, 128).content(), config)
                        .root())
                .isEqualTo(STATE.root(seq(128)));
        assertThat(chunk()).isEqualTo(STATE.part(2));
        assertThat(head(FIRST, 256).content()).as("another checkpoint").isEqualTo(Bytes.EMPTY);
        assertThat(checkpoints.states().leased()).containsExactly(seq(128));

        assertThat(answerIn(send(FIRST, Kind.END, 128, 0, List.of())))
                .isEqualTo(new BackupPart(SELF, FIRST, Bytes.EMPTY));
        assertThat(checkpoints.states().all()).containsOnlyKeys(seq(256));
    }

    @Test
    void aHoldEndsWhenItsClientStopsAsking() {
        order(FIRST, 70);
        reach(128, 192);
        tick(10);
        assertThat(chunk()).isEqualTo(STATE.part(2));
        tick(10);
        assertThat(checkpoints.states().has(seq(128))).isTrue();

        tick(1);

        assertThat(checkpoints.states().has(seq(128))).isFalse();
        assertThat(checkpoints.states().leased()).isEmpty();
    }

    @Test
    void oneSessionHasTheHoldAndOnlyThatOneCanMoveOrEndIt() {
        order(FIRST, 70);
        reach(128);
        head(FIRST, 128);

        for (RequestId other : List.of(OTHER_SESSION, OTHER_CLIENT)) {
            order(other, 130);
            assertThat(head(other, 128)).isEqualTo(BackupPart.busy(SELF, other, FIRST.client()));
            send(other, Kind.END, 128, 0, List.of());
            assertThat(checkpoints.states().leased()).containsExactly(seq(128));
        }

        order(FIRST, 131);

        assertThat(checkpoints.states().leased()).containsExactly(seq(192));
    }

    @Test
    void aBackupThatHadEndedBeforeThisReplicaExecutedItsRequestBlocksNoOther() {
        send(FIRST, Kind.END, 128, 0, List.of());
        order(FIRST, 70);
        reach(128);

        order(OTHER_CLIENT, 130);
        reach(192);

        assertThat(head(OTHER_CLIENT, 192).content()).isNotEqualTo(Bytes.EMPTY);
        assertThat(checkpoints.states().leased()).containsExactly(seq(192));
    }

    @Test
    void aClientWithoutTheRightOrWithAnotherConfigurationGetsNothing() {
        assertThat(order(WITHOUT_RIGHT, 70).outcome()).isEqualTo(Result.Outcome.REFUSED);
        assertThat(ordered.afterAnOperation(FIRST, text("another"), seq(71)).outcome())
                .isEqualTo(Result.Outcome.REFUSED);
        source.update();
        assertThat(checkpoints.states().leased()).isEmpty();
        assertThat(ordered.requests().wanted()).as("nothing is filled").isEqualTo(SequenceNumber.ZERO);

        order(FIRST, 72);
        reach(128);
        assertThat(send(WITHOUT_RIGHT, Kind.STATE, 128, 0, NODES))
                .singleElement()
                .extracting(effect -> ((Notice.Rejected) ((Effect.Report) effect).notice()).reason())
                .isEqualTo(RejectionReason.NOT_PERMITTED);
    }

    @Test
    void atLevel1TheOperationIsIgnoredAsEarlierReleasesDo() {
        ClusterConfig old = ConfigAndKeys.pbft(4).atLevel(1).config();
        OrderedRequests before = new OrderedRequests(new Window(old.limits(), SequenceNumber.ZERO), old);

        assertThat(before.afterAnOperation(FIRST, text("anything"), seq(1)).outcome())
                .isEqualTo(Result.Outcome.OK);
        assertThat(before.requests().takeBackups()).isEmpty();
    }

    @Test
    void aPeerLeasesAnotherStateBesideTheBackups() {
        order(FIRST, 70);
        reach(128, 192);

        checkpoints.states().lease(seq(192), new ReplicaId(3));
        reach(256, 320);

        assertThat(checkpoints.states().all()).containsOnlyKeys(seq(128), seq(192), seq(320));
        assertThat(checkpoints.states().leased()).containsExactly(seq(192), seq(128));
    }

    @Test
    void theBudgetOfAnIntervalHoldsEvenIfTheClientOrdersAgain() {
        order(FIRST, 70);
        reach(128);
        for (int i = 0; i < BackupSource.BYTES_IN_AN_INTERVAL / StateImage.CHUNK_BYTES; i++) {
            assertThat(chunk().length()).isEqualTo(StateImage.CHUNK_BYTES);
        }
        order(FIRST, 128);

        assertThat(chunk()).isEqualTo(Bytes.EMPTY);
        assertThat(head(FIRST, 128).content()).isEqualTo(Bytes.EMPTY);
        tick(1);
        assertThat(chunk().length()).isEqualTo(StateImage.CHUNK_BYTES);
    }

    @Test
    void nodesCountAgainstTheSameBudgetAsChunks() {
        order(FIRST, 70);
        reach(128);
        for (int i = 1; i < BackupSource.BYTES_IN_AN_INTERVAL / StateImage.CHUNK_BYTES; i++) {
            chunk();
        }
        FetchBackup fetch = new FetchBackup(FIRST, Kind.STATE, seq(128), 0, NODES);
        for (long left = StateImage.CHUNK_BYTES; left > 0; left -= StateSource.cost(NODES)) {
            assertThat(send(FIRST, Kind.STATE, 128, 0, NODES)).containsExactly(new Effect.ReadNodes(fetch));
            source.onRead(fetch, text("node"));
            effects.take();
        }

        assertThat(chunk()).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void aProbeDoesNotOvertakeNodesThatAreBeingRead() {
        order(FIRST, 70);
        reach(128);
        send(FIRST, Kind.STATE, 128, 0, NODES);
        assertThat(send(FIRST, Kind.STATE, 128, StateImage.NO_PART, List.of())).isEmpty();

        source.onRead(new FetchBackup(FIRST, Kind.STATE, seq(128), 0, NODES), text("node"));
        effects.take();
        assertThat(answerIn(send(FIRST, Kind.STATE, 128, StateImage.NO_PART, List.of()))
                        .content())
                .isEqualTo(Bytes.EMPTY);
    }

    @Test
    void fewReadsWaitForTheEngine() {
        order(FIRST, 70);
        reach(128);
        FetchBackup fetch = new FetchBackup(FIRST, Kind.STATE, seq(128), 0, NODES);
        for (int i = 0; i < BackupSource.MAX_READS; i++) {
            assertThat(send(FIRST, Kind.STATE, 128, 0, NODES)).containsExactly(new Effect.ReadNodes(fetch));
        }
        tick(1);
        assertThat(answerIn(send(FIRST, Kind.STATE, 128, 0, NODES)).content()).isEqualTo(Bytes.EMPTY);

        source.onRead(fetch, text("node"));

        assertThat(answerIn(effects.take()).content()).isEqualTo(text("node"));
        assertThat(send(FIRST, Kind.STATE, 128, 0, NODES)).containsExactly(new Effect.ReadNodes(fetch));
    }

    @Test
    void theOldestHandoversAreLeftOutIfTheyDoNotFit() {
        Bytes large = Bytes.wrap(new byte[1 << 20]);
        source.recall(new TreeMap<>(Map.of(0L, List.of(text("oldest"), large), 1L, List.of(large, text("newest")))));
        order(FIRST, 70);
        reach(128);

        assertThat(head(FIRST, 128).handovers()).containsExactly(large, text("newest"));
    }

    @Test
    void aHandoverIsSentIfItFitsExactlyAndHeadsCountAgainstTheBudget() {
        order(FIRST, 70);
        reach(128);
        int room = config.maxStatePartBytes() - head(FIRST, 128).content().length() - 8;

        source.recall(new TreeMap<>(Map.of(0L, List.of(Bytes.wrap(new byte[room + 1])))));
        assertThat(head(FIRST, 128).handovers()).isEmpty();

        source.recall(new TreeMap<>(Map.of(0L, List.of(Bytes.wrap(new byte[room])))));
        for (int sent = 0; sent < BackupSource.BYTES_IN_AN_INTERVAL; sent += config.maxStatePartBytes()) {
            assertThat(head(FIRST, 128).handovers()).hasSize(1);
        }
        assertThat(head(FIRST, 128).content()).isEqualTo(Bytes.EMPTY);
    }
}
