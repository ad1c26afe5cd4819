package dev.quorate.simulator;

import static dev.quorate.core.Protocol.MINBFT;
import static dev.quorate.core.Protocol.PBFT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.smr.Notice;
import dev.quorate.simulator.broken.BrokenCores;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.testing.FirstCasesInGate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** That slowdowns have their effect, and that {@code replaces-primary} and {@code keeps-tenure} can fail. */
final class SlowdownRunsTest {
    private static Simulation on(Protocol protocol) {
        return Seeds.only(protocol, Feature.ATTACKERS, Feature.UNDISTURBED, Feature.SLOWDOWNS);
    }

    @Test
    @Tag("long")
    void replicasThatKeepAPrimaryWhichOrdersOnlyNullBatchesAreCaught() {
        Seeds broken = Seeds.of(on(MINBFT).cores(BrokenCores.ignoringMessages(ReqViewChange.class)))
                .withLiar(0, ByzantineKind.ORDERS_NULL_BATCHES);

        assertThat(broken.maxRuns(1).firstViolation().invariant()).isEqualTo("replaces-primary");
    }

    @ParameterizedTest
    @EnumSource(names = {"IGNORES_CLIENTS", "TRICKLES_REQUESTS", "ORDERS_NULL_BATCHES"})
    @Tag("long")
    void aPrimaryIsReplacedForIt(ByzantineKind kind) {
        for (Protocol protocol : Protocol.values()) {
            Seeds.of(on(protocol))
                    .withLiar(0, kind)
                    .maxRuns(3)
                    .first(run -> run.coverage().ofNotices(Notice.ClientComplains.class) > 0
                            && run.coverage().ofNotices(Notice.ViewEntered.class) > 0);
        }
    }

    /** Such replicas time only the requests that they could execute next, and a faulty primary decides which those are. */
    @Test
    @Tag("long")
    void replicasThatDoNotHearWaitingClientsAreCaught() {
        Seeds deaf =
                Seeds.of(on(PBFT).cores(BrokenCores.deafToWaitingClients())).withLiar(0, ByzantineKind.FAVOURS_SOME);

        assertThat(deaf.maxRuns(100).firstViolation().invariant()).isEqualTo("replaces-primary");
    }

    @Test
    @Tag("long")
    void replicasThatBelieveAnyCertificateInAHandoverAreCaught() {
        Seeds lenient = Seeds.of(on(MINBFT).cores(BrokenCores.lenientWithHandovers()))
                .withLiar(0, ByzantineKind.REJOINS, ByzantineKind.SPOILS_CERTIFICATES);

        assertThat(lenient.maxRuns(30).firstViolation().invariant()).isEqualTo("makes-valid");
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource({
        "MINBFT, PADS_BEFORE_VIEW_CHANGE, LONG_TENURE_KEPT, a new primary does not name a padded stream",
        "PBFT, REJOINS KEEPS_ASKING, TENURE_SPANS_SLOW_END, nobody is blamed for the time of the last state of an epoch",
        "MINBFT, REPLAYS_BEGINS, TENURE_KEPT, an old BEGIN is taken only if a stream waits for it"
    })
    @FirstCasesInGate
    void liarsPlayForTimeInVain(Protocol protocol, String kinds, Situation situation, String rule) {
        Seeds.of(on(protocol).with(Feature.PLAYING_FOR_TIME))
                .where(plan ->
                        (plan.timing().extraSnapshotNanos() > 0) == (situation == Situation.TENURE_SPANS_SLOW_END))
                .withLiar(0, kinds(kinds))
                .reach(situation);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aPrimaryWindsItsLongTenureDown(Protocol protocol) {
        Seeds.of(on(protocol).with(Feature.PLAYING_FOR_TIME, Feature.BULK_CALLS))
                .reach(Situation.PRIMARY_WINDS_DOWN, Situation.LONG_TENURE_KEPT);
    }

    /** No view but the first can begin. */
    @Test
    void aCorrectPrimaryThatNeverGetsToBeginItsViewIsNoticed() {
        Seeds broken = Seeds.of(
                        on(MINBFT).with(Feature.PLAYING_FOR_TIME).cores(BrokenCores.ignoringMessages(MinNewView.class)))
                .withLiar(0, ByzantineKind.REPLAYS_BEGINS);

        assertThat(broken.firstViolation().invariant()).isEqualTo("keeps-tenure");
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource({
        "MINBFT, FAVOURS_SOME, 100, a replica that is behind supports a waiting client",
        "PBFT, FAVOURS_SOME, 100, so does one that has executed the request or lacks an earlier one",
        "MINBFT, FAVOURS_SOME REPLAYS_IN_BURSTS, 30, replayed CHECKPOINTs displace no new ones",
        "MINBFT, REJOINS SPOILS_CERTIFICATES, 30, a spoiled certificate in a HANDOVER does not become the stable one"
    })
    @Tag("long")
    void aFaultyPrimaryAttacksARuleInVain(Protocol protocol, String kinds, int runs, String rule) {
        assertThat(Seeds.of(on(protocol))
                        .withLiar(0, kinds(kinds))
                        .maxRuns(runs)
                        .runs()
                        .flatMap(run -> run.violation().stream()))
                .as(rule)
                .isEmpty();
    }

    @Test
    @Tag("long")
    void aLateUiDoesNotSilenceItsReplica() {
        Seeds stalling = Seeds.of(on(MINBFT).without(Feature.UNDISTURBED))
                .where(plan -> !plan.faults().isEmpty());

        assertThat(stalling.maxRuns(10)
                        .runs()
                        .map(run -> run.requireHolds().coverage().of(Fault.Kind.STALLED_USIG.counter())))
                .hasSize(10)
                .containsOnly(1L);
    }

    private static ByzantineKind[] kinds(String names) {
        return Stream.of(names.split(" ", -1)).map(ByzantineKind::valueOf).toArray(ByzantineKind[]::new);
    }
}
