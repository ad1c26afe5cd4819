package dev.quorate.core.smr.replica;

import static dev.quorate.core.Unsigned.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.KnownClients;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How replica 1 leaves an epoch that ends at 4. */
class DepartureStepsTest extends TestParts {
    private static final Optional<Carryover.Tenure> TENURE = Optional.of(new Carryover.Tenure(id(2), 0, 7, 7, false));

    private final Bytes renewal =
            Renewal.of(keys.config()).with(id(2), ROOT.toBytes(), Bytes.EMPTY).encode();
    private final StateImage last = state("last");

    private Departure departure = new Departure(keys.config(), parts, next -> List.of());

    private Verified<Handover> handover(Bytes configuration) {
        StableCertificate proof = Unsigned.certificate(
                3, id -> new Checkpoint(id(id), seq(4), last.root(seq(4))).endingWith(Digest.sha256(configuration)));
        return sealed(new Handover(id(0), proof, configuration));
    }

    private List<Effect.EndEpoch> ends() {
        return step(departure::leaveIfDue).of(Effect.EndEpoch.class);
    }

    private void executeTheEnd() {
        schedule(Batches.of(sealed(new Rejoin(id(2), 1, 0, ROOT.toBytes(), Bytes.EMPTY))));
        parts.execution.complete(new Event.Executed(seq(1), List.of()), View.ZERO);
        executeUpTo(4);
    }

    private void write(StateImage state) {
        parts.checkpoints.begin(seq(4), Bookkeeping.of(Bytes.EMPTY));
        parts.checkpoints.complete(new Event.SnapshotTaken(seq(4), state));
    }

    @Test
    void aReplicaThatIsBehindStoresTheProofOnceAndLeavesWithWhatItHasLearned() {
        Verified<Handover> handover = handover(renewal);
        Carryover learned = new Carryover(new Carryover.Timing(2, 0, TENURE), new TreeMap<>(Map.of(ROOT, Bytes.EMPTY)));
        bare.inherit(learned);
        assertThat(ends()).isEmpty();

        assertThat(step(() -> repeat(2, () -> departure.onHandover(handover))).effects())
                .containsExactly(new Effect.Persist(seq(5), handover.frame()));
        assertThat(step(departure::onTick).effects()).isEmpty();

        Event.Recovered memory = ends().get(0).memory();
        Set<ClientId> clients = IntStream.range(0, 4).mapToObj(ClientId::new).collect(Collectors.toSet());
        assertThat(memory)
                .isEqualTo(new Event.Recovered(
                        new TreeMap<>(),
                        List.of(),
                        false,
                        true,
                        Map.of(),
                        new Carryover(
                                new Carryover.Timing(2, 0, Optional.of(new Carryover.Tenure(id(2), 0, 8, 8, false))),
                                learned.judging(),
                                learned.coolDown(),
                                afterRejoinsOf(List.of(2)),
                                1,
                                learned.chunks(),
                                List.of(),
                                List.of(),
                                new KnownClients.Pbft()
                                        .serviceTimes(keys.config())
                                        .carryover(clients))));
        assertThat(memory.at()).isEqualTo(seq(0));
        assertThat(departure.isDone()).isTrue();
    }

    @Test
    void theEndOfAnEpochKeepsTheCreditsOfTheClientsThatRemain() {
        Carryover.Credit credit = new Carryover.Credit(new ClientId(0), 7, 100, Optional.empty());
        Carryover none = Carryover.NONE;
        bare.inherit(new Carryover(
                none.timing(),
                none.judging(),
                none.coolDown(),
                none.ends(),
                0,
                none.chunks(),
                List.of(),
                List.of(credit, new Carryover.Credit(new ClientId(999), 7, 100, Optional.empty())),
                Map.of()));
        step(() -> departure.onHandover(handover(renewal)));
        step(departure::onTick);

        assertThat(ends().get(0).memory().carryover().credits()).containsExactly(credit);
    }

    @Test
    void aChangeBeginsANewTenureAndItsViewTimeoutIsNotMultipliedByOldDoublings() {
        bare.inherit(new Carryover(new Carryover.Timing(6, 0, TENURE), new TreeMap<>()));
        String next = ClusterChange.of(keys.config())
                .limit(Limit.VIEW_TIMEOUT, 7_000)
                .next()
                .toYaml();

        departure.onHandover(handover(Bytes.wrap(next.getBytes(StandardCharsets.UTF_8))));

        assertThat(ends().get(0).memory().carryover().timing()).isEqualTo(Carryover.NONE.timing());
    }

    @Test
    void aReplicaThatHasExecutedTheEndWritesItsLastStateFirst() {
        executeTheEnd();
        assertThat(parts.mode.get()).isEqualTo(Mode.STALE);
        departure.onHandover(handover(renewal));
        assertThat(ends()).isEmpty();

        write(last);

        assertThat(ends().get(0).memory().state()).contains(last);
    }

    @Test
    void g2AReplicaWhoseLastStateIsWrongLeavesOnlyWithAPeersProof() {
        executeTheEnd();
        write(state("wrong"));
        departure.onHandover(handover(renewal));
        assertThat(ends()).isEmpty();

        departure.onHandover(handover(renewal));

        assertThat(ends()).hasSize(1);
    }

    @Test
    void aRemovedReplicaTellsTheOthersForFiftyIntervals() {
        use(5, SMALL);
        String without =
                ClusterChange.of(keys.config()).removeReplica(SELF).next().toYaml();
        bare.handle(new Event.Received(handover(Bytes.wrap(without.getBytes(StandardCharsets.UTF_8)))));
        Event tick = new Event.TimerFired(new TimerId(TimerId.Kind.STATUS, View.ZERO));

        for (int interval = 1; interval <= 50; interval++) {
            Step step = new Step(bare.handle(tick));
            assertThat(step.sent(Handover.class)).hasSize(1);
            assertThat(step.of(Effect.EndEpoch.class)).hasSize(interval == 50 ? 1 : 0);
        }
    }

    @Test
    void aConfigurationThatCannotBeReadStopsTheReplica() {
        Verified<Handover> handover = handover(Bytes.wrap("unknown: 1".getBytes(StandardCharsets.UTF_8)));

        assertThat(step(() -> departure.onHandover(handover)).effects())
                .singleElement()
                .isInstanceOf(Effect.Halt.class);
    }

    @Test
    void aChangeThatKeepsTheViewTimeoutKeepsItsDoublingsAndTheTimeForUis() {
        bare.inherit(new Carryover(new Carryover.Timing(2, 40, TENURE), new TreeMap<>()));
        String next = ClusterChange.of(keys.config())
                .limit(Limit.CLIENT_TIMEOUT, 20_000)
                .next()
                .toYaml();
        departure.onHandover(handover(Bytes.wrap(next.getBytes(StandardCharsets.UTF_8))));

        assertThat(ends().get(0).memory().carryover().timing())
                .isEqualTo(new Carryover.Timing(2, 40, Optional.empty()));
    }

    @Test
    void eventsHaveNoEffectOnceTheReplicaHasLeft() {
        assertThat(bare.handle(new Event.Received(handover(renewal))))
                .hasAtLeastOneElementOfType(Effect.EndEpoch.class);
        assertThat(bare.handle(new Event.PeerDisconnected(id(0)))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void aReplicaHasRejoinedOnlyIfItsOwnRejoinEndsTheEpoch(int rejoiner, boolean hasRejoined) {
        parts.mode.onStoreLost();
        parts.rejoins.begin(ROOT.toBytes(), parts.sealer);
        departure.onHandover(handover(Renewal.of(keys.config())
                .with(id(rejoiner), ROOT.toBytes(), Bytes.EMPTY)
                .encode()));

        Step leaving = step(departure::leaveIfDue);
        assertThat(leaving.notices(Notice.Rejoined.class)).hasSize(hasRejoined ? 1 : 0);
        assertThat(leaving.of(Effect.EndEpoch.class).get(0).memory().hasLostStore())
                .isEqualTo(!hasRejoined);
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 0"})
    void onlyARenewalCountsAsAnEpochWithALaggard(boolean isRenewal, int epochs) {
        use(ConfigAndKeys.of(Protocol.PBFT, 4, 4, SMALL, true), new CommonParts());
        departure = new Departure(keys.config(), parts, next -> List.of());
        String changed = ClusterChange.of(keys.config())
                .limit(Limit.CLIENT_TIMEOUT, 20_000)
                .next()
                .toYaml();
        departure.onHandover(handover(isRenewal ? renewal : Bytes.wrap(changed.getBytes(StandardCharsets.UTF_8))));

        assertThat(ends().get(0).memory().carryover().epochsWithLaggard()).isEqualTo(epochs);
    }

    @Test
    void theNextEpochKnowsHowLongAClientsCallsTake() {
        ClientId client = new ClientId(0);
        parts.serviceTimes.add(client, 7_000, 7_000, 1);
        Carryover.Usage usage = parts.serviceTimes.usage(client);
        departure.onHandover(handover(renewal));
        Event.Recovered memory = ends().get(0).memory();

        use(keys.renewedAt(seq(4)), new CommonParts());
        bare.handle(memory);

        assertThat(parts.serviceTimes.usage(client)).isEqualTo(usage);
    }

    @ParameterizedTest
    @CsvSource({"false, 4", "true, 0"})
    void aStoredStateTellsWhereTheEpochEndsBeforeItIsInstalledUnlessTheStoreIsLost(boolean hasLostStore, long end) {
        schedule(Batches.of(sealed(new Rejoin(id(2), 1, 0, ROOT.toBytes(), Bytes.EMPTY))));
        bare.complete(new Event.Executed(seq(1), List.of()));
        executeUpTo(3);
        schedule(Batches.nullBatch());
        Bookkeeping kept = parts.execution
                .complete(new Event.Executed(seq(4), List.of()), View.ZERO)
                .orElseThrow();
        StateImage stored = new StateImage.Builder(kept, Optional.empty()).build();

        use(4, SMALL);
        bare.handle(new Event.Recovered(new TreeMap<>(Map.of(seq(4), stored)), List.of(), hasLostStore, false));

        assertThat(parts.epochEnd.at()).isEqualTo(seq(end));
    }
}
