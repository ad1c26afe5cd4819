package dev.quorate.core.smr.query;

import static dev.quorate.core.proof.Prover.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateProof;
import dev.quorate.core.map.SealedMap;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.FetchProof;
import dev.quorate.core.message.ProofReply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.proof.Prover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.execution.EpochEnd;
import dev.quorate.core.smr.request.Uploads;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What a replica does with FETCH-PROOFs. A request may wait for ten status intervals. */
class ProofSourceTest {
    private static final ReplicaId SELF = new ReplicaId(1);
    private static final ProofQuery QUERY = ProofQuery.key(text("key-001"));
    private static final StateImage PLAIN = TestImages.of(Bytes.EMPTY, text("fields"));
    private static final SealedMap MAP = new SealedMap(Prover.numbered(3));
    private static final StateImage STATE = PLAIN.with(Optional.of(MAP.root()));

    private final ConfigAndKeys keys =
            ConfigAndKeys.of(Protocol.PBFT, 4, 1, Limits.defaults().with(Limit.CLIENT_TIMEOUT, 900));
    private final ClusterConfig config = keys.config();
    private final Effects effects = new Effects();
    private final Window window = new Window(config.limits(), SequenceNumber.ZERO);
    private final Checkpoints checkpoints = new Checkpoints(
            SELF, 3, keys.replicaSealer(1), window, new EpochEnd(config, window), new Effects(), () -> Mode.NORMAL);
    private final ProofSource source = new ProofSource(
            config,
            SELF,
            keys.replicaSealer(1),
            new Uploads(SELF, config.limits(), keys.replicaSealer(1), effects),
            checkpoints,
            effects);

    private void write(long position, StateImage state) {
        SequenceNumber at = new SequenceNumber(position);
        checkpoints.begin(at, Bookkeeping.of(Bytes.EMPTY));
        checkpoints.complete(new Event.SnapshotTaken(at, state));
        source.serve();
    }

    private void stabilize(long position, StateImage state) {
        SequenceNumber at = new SequenceNumber(position);
        for (int replica : new int[] {0, 2, 3}) {
            checkpoints.add(
                    keys.replicaSealer(replica).seal(new Checkpoint(new ReplicaId(replica), at, state.root(at))));
        }
        source.serve();
    }

    private void reach(long position) {
        write(position, STATE);
        stabilize(position, STATE);
    }

    private static RequestId id(int client, long number) {
        return new RequestId(new ClientId(client), 1, number);
    }

    private void fetch(int client, long number, long notBefore) {
        fetch(new FetchProof(id(client, number), QUERY, new SequenceNumber(notBefore), 0));
    }

    private void fetch(FetchProof fetch) {
        source.onFetch(keys.clientSealer(fetch.client().value()).seal(fetch));
    }

    private <E extends Effect> E only(Class<E> type) {
        List<Effect> all = effects.take();
        assertThat(all).singleElement().isInstanceOf(type);
        return type.cast(all.get(0));
    }

    private RejectionReason rejection() {
        return ((Notice.Rejected) only(Effect.Report.class).notice()).reason();
    }

    private ProofReply reply() {
        return (ProofReply) only(Effect.SendToClient.class).reply().message();
    }

    /** Finishes each read with a proof of this length. Returns the requests in the order in which they were read. */
    private List<RequestId> readAll(int bytes) {
        List<RequestId> read = new ArrayList<>();
        for (List<Effect> all = effects.take(); !all.isEmpty(); all = effects.take()) {
            List<Effect> reads =
                    all.stream().filter(Effect.MakeProof.class::isInstance).toList();
            assertThat(reads).hasSizeLessThan(2);
            reads.forEach(effect -> {
                read.add(((Effect.MakeProof) effect).fetch());
                source.onMade(new Event.ProofMade(read.get(read.size() - 1), Result.ok(Bytes.wrap(new byte[bytes]))));
            });
        }
        return read;
    }

    @Test
    void waitsForAStableCheckpointThatIsNewEnoughAndSendsItsProof() throws Exception {
        reach(64);
        fetch(0, 1, 128);
        write(128, STATE);
        assertThat(effects.take()).isEmpty();

        stabilize(128, STATE);
        Bytes proof = only(Effect.MakeProof.class).draft().complete(MAP).orElseThrow();
        source.onMade(new Event.ProofMade(id(0, 1), Result.ok(proof)));

        assertThat(reply()).isEqualTo(new ProofReply(SELF, id(0, 1), Result.ok(proof)));
        assertThat(StateProof.decode(proof).check(config).position().value()).isEqualTo(128);
    }

    @Test
    void waitsForItsOwnCopyOfTheStableState() {
        stabilize(64, STATE);
        fetch(0, 1, 0);
        assertThat(effects.take()).isEmpty();

        write(64, STATE);

        only(Effect.MakeProof.class);
    }

    @Test
    void makesNoProofOfAStateThatHasDiverged() {
        write(64, STATE);
        stabilize(64, PLAIN);

        fetch(0, 1, 64);

        assertThat(effects.take()).isEmpty();
    }

    @Test
    void refusesAStateWithoutAMap() {
        fetch(0, 1, 0);
        Result beforeAnyCheckpoint = reply().result();
        write(64, PLAIN);
        stabilize(64, PLAIN);

        fetch(0, 2, 64);

        assertThat(reply().result()).isEqualTo(beforeAnyCheckpoint);
        assertThat(beforeAnyCheckpoint.outcome()).isEqualTo(Result.Outcome.REFUSED);
    }

    @Test
    void bringsTheHandoversSinceTheEpochThatIsAskedFor() {
        source.recall(
                new TreeMap<>(
                        Map.of(0L, List.of(text("a")), 1L, List.of(text("b"), text("c")), 2L, List.of(text("d")))),
                Optional.empty());
        reach(64);

        fetch(new FetchProof(id(0, 1), QUERY, SequenceNumber.ZERO, 1));

        assertThat(only(Effect.MakeProof.class).draft().handovers()).containsExactly(text("b"), text("c"), text("d"));
    }

    @Test
    void readsOneProofAtATimeAndClientsTakeTurns() {
        fetch(0, 1, 64);
        fetch(0, 2, 64);
        fetch(0, 3, 64);
        fetch(1, 1, 128);
        fetch(1, 2, 64);

        reach(64);

        assertThat(readAll(10)).containsExactly(id(0, 1), id(1, 2), id(0, 2), id(0, 3));
    }

    @Test
    void aClientThatHasUsedItsBytesWaitsForTheNextInterval() {
        reach(64);
        fetch(0, 1, 64);
        fetch(0, 2, 64);
        fetch(1, 1, 64);
        assertThat(readAll(ProofSource.BYTES_IN_AN_INTERVAL)).containsExactly(id(0, 1), id(1, 1));

        source.onTick();

        assertThat(readAll(10)).containsExactly(id(0, 2));
    }

    @Test
    void smallAnswersCountToo() {
        int most = ProofSource.BYTES_IN_AN_INTERVAL / ProofSource.LEAST_BYTES;
        for (int number = 1; number <= most + 1; number++) {
            fetch(0, number, 0);
        }

        assertThat(effects.take()).hasSize(most);
    }

    @Test
    void aClientMayHaveAsManyRequestsWaitingAsASessionEachOnce() {
        for (int number = 1; number <= 64; number++) {
            fetch(0, number, 64);
        }
        assertThat(effects.take()).isEmpty();

        fetch(0, 64, 64);
        assertThat(rejection()).isEqualTo(RejectionReason.DUPLICATE);
        fetch(0, 65, 64);
        assertThat(rejection()).isEqualTo(RejectionReason.QUOTA_EXCEEDED);
    }

    @Test
    void manyClientsTogetherLeaveRoomForTheNext() {
        int clients = 18;
        for (int i = 0; i < clients * 64; i++) {
            fetch(i / 64, 1 + i % 64, 64);
        }
        assertThat(clients * 64 - effects.take().size()).isLessThan(ProofSource.MAX_WAITING);

        fetch(clients, 1, 64);

        assertThat(effects.take()).isEmpty();
    }

    @Test
    void aRequestIsDroppedWhenItsClientHasGivenUp() {
        fetch(0, 1, 64);
        source.onTick();
        fetch(0, 2, 64);
        for (int tick = 0; tick < 10; tick++) {
            source.onTick();
        }

        reach(64);

        assertThat(readAll(10)).containsExactly(id(0, 2));
    }
}
