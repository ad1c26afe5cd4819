package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SignedChange;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Tenures;
import dev.quorate.usig.UsigDurability;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** With the default limits, nothing costs a correct primary its view, keeps a faulty one in office, or fills a store. */
final class PlayingForTimeTest {
    private static final ReplicaId FIRST = new ReplicaId(0);
    private static final Duration TIMEOUT = Limits.defaults().period(Limit.VIEW_TIMEOUT);
    private static final Duration MOMENT = Duration.ofMillis(50);

    /** More than a replica can fetch in a view timeout. */
    private static final int PADDING = 7_000;

    /** Replica 0 pads its stream for each correct primary in turn. In its own views it orders null batches, as fast as it may. */
    @Test
    @Tag("long")
    void correctPrimariesServeTheirTenuresInEachCycleOfALiarThatPads() {
        Scenario scenario =
                Scenario.minbft(3).played(0).clients(2).faultyClients(1).start();
        MinLiar liar = new MinLiar(scenario, 0);
        for (long own = 0; own < 6; own += 3) {
            leadWithNullBatches(scenario, liar, own);
            for (int primary = 1; primary <= 2; primary++) {
                long view = own + primary;
                liar.pad(PADDING);
                liar.leaveFor(view);
                liar.tell(primary);
                scenario.runFor(MOMENT);
                scenario.played(0).send(scenario.played(0).seal(new ReqViewChange(FIRST, new View(view))), primary);
                complainUntil(scenario, primary, view);

                scenario.client(0).invoke("put x " + view);
                scenario.runUntil(scenario.client(0)::isIdle, TIMEOUT);
                scenario.runFor(TIMEOUT.multipliedBy(3));
                assertThat(List.of(scenario.status(1).view(), scenario.status(2).view()))
                        .containsOnly(new View(view));
            }
            complainUntil(scenario, 1, own + 3);
        }
        assertThat(scenario.replica(1).viewTimeout()).isEqualTo(TIMEOUT);
    }

    /** Proposes again what the others have ordered since their stable checkpoint, and then null batches up to the next one. */
    private static void leadWithNullBatches(Scenario scenario, MinLiar liar, long view) {
        SequenceNumber stable = scenario.status(1).stable();
        if (view > 0) {
            liar.leaveFor(view);
            liar.say(new MinNewView(FIRST, new View(view), stable, List.of(FIRST, new ReplicaId(1))));
        }
        Map<Long, Batch> ordered = new TreeMap<>();
        scenario.played(0).received(MinPrepare.class).stream()
                .map(Verified::message)
                .forEach(proposal -> ordered.put(
                        proposal.sequenceNumber().value(), proposal.batch().orElseThrow()));
        for (long at = stable.value() + 1; at <= stable.value() + PlayedMinPrimary.K; at++) {
            liar.propose(view, at, ordered.getOrDefault(at, Batches.nullBatch()));
        }
        liar.tell(1, 2);
        scenario.runUntil(() -> scenario.status(1).stable().isAfter(stable), TIMEOUT);
    }

    /** Faulty client 1 complains to all until a replica has reached a view. */
    private static void complainUntil(Scenario scenario, int replica, long view) {
        Verified<Complaint> complaint = ClientCore.create(
                        scenario.members().config(),
                        scenario.members().clients().get(1),
                        1)
                .sealer()
                .seal(new Complaint(new ClientId(1), Limit.CLIENT_TIMEOUT.max(), 0));
        long moments = TIMEOUT.multipliedBy(Tenures.LONG_TIMEOUTS + 10).dividedBy(MOMENT);
        for (int i = 0; i < moments && scenario.status(replica).view().number() < view; i++) {
            scenario.client(1).send(complaint, 0, 1, 2);
            scenario.runFor(MOMENT);
        }
        assertThat(scenario.status(replica).view()).isEqualTo(new View(view));
    }

    /** The client complains of the wait, which ends the short tenure but not the long one. */
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void nobodyIsTakenForSilentWhileAllWriteTheLastStateOfAnEpoch(Protocol protocol) {
        Scenario scenario = (protocol == Protocol.PBFT ? Scenario.pbft(4) : Scenario.minbft(3))
                .snapshotsTakeUpTo(MOMENT)
                .start();
        ClusterConfig config = scenario.config(0);
        List<SimReplica> all =
                IntStream.range(0, config.n()).mapToObj(scenario::replica).toList();
        scenario.client(0)
                .change(SignedChange.of(
                        config,
                        ClusterChange.of(config)
                                .limit(Limit.SESSIONS_PER_CLIENT, 5)
                                .next(),
                        scenario.members().replicas()));
        scenario.runUntil(
                () -> all.stream()
                        .allMatch(replica ->
                                replica.status().orElseThrow().executed().value() == PlayedMinPrimary.K),
                TIMEOUT);

        all.forEach(SimReplica::hangService);
        scenario.client(0).invoke("put x 1");
        scenario.runFor(TIMEOUT.multipliedBy(2));
        assertThat(scenario.count(Notice.PrimarySuspected.class)).isZero();
        scenario.runFor(TIMEOUT.multipliedBy(4));
        assertThat(all)
                .allMatch(replica -> replica.status().orElseThrow().view().number() <= 1);
        assertThat(scenario.count(Situation.EPOCH_ENDED)).isZero();
        all.forEach(SimReplica::resumeService);
        scenario.runUntil(scenario.client(0)::isIdle, TIMEOUT.multipliedBy(3));

        assertThat(scenario.count(Situation.EPOCH_ENDED)).isEqualTo(config.n());
    }

    @Test
    void replayedBeginsOfPastViewsAddNothingToAStore() {
        Scenario scenario = Scenario.minbft(3)
                .played(0)
                .clients(2)
                .faultyClients(1)
                .limit(Limit.CHECKPOINT_INTERVAL, 2)
                .limit(Limit.WINDOW, 4)
                .start();
        PlayedReplica liar = scenario.played(0);
        for (long view : List.of(1L, 2L, 4L)) {
            complainUntil(scenario, 1, view);
            scenario.runFor(MOMENT);
            liar.send(
                    liar.seal(new MinStatus(
                            FIRST,
                            new View(view),
                            true,
                            SequenceNumber.ZERO,
                            SequenceNumber.ZERO,
                            List.of(0L, 0L, 0L))),
                    1);
        }
        for (int call = 0; call < 20; call++) {
            scenario.client(0).invoke("put x " + call);
            scenario.runUntil(scenario.client(0)::isIdle, TIMEOUT);
        }
        scenario.runFor(TIMEOUT);
        int records = scenario.replica(1).storedRecords();

        List<MinBegin> begins =
                liar.received(MinBegin.class).stream().map(Verified::message).toList();
        begins.forEach(begin -> liar.broadcast(liar.seal(new MinBegin(FIRST, begin.beginning(), begin.accepts()))));
        scenario.runFor(TIMEOUT);

        assertThat(begins)
                .extracting(begin -> begin.beginning().view().number())
                .contains(1L, 2L);
        assertThat(scenario.replica(1).storedRecords()).isEqualTo(records);
    }

    /** Only replica 1 gets the batch in view 0. The primary keeps that replica's budget low, by spending each refill on a null batch. */
    @Test
    void aLowBudgetOfUisDoesNotLeaveAClientWithALoneReply() {
        int uisPerSecond = 8;
        Scenario scenario = Scenario.minbft(3)
                .played(0)
                .usigs(UsigDurability.DURABLE)
                .startedByHand()
                .start();
        for (int replica = 1; replica <= 2; replica++) {
            scenario.limitUis(replica, uisPerSecond);
            scenario.replica(replica).start();
        }
        scenario.lose(Flow.all()
                .to(2)
                .where(message -> message instanceof MinPrepare || message instanceof BatchBody)
                .where(message -> scenario.status(2).view().equals(View.ZERO)));
        PlayedReplica primary = scenario.played(0);
        MinLiar liar = new MinLiar(scenario, 0);
        scenario.client(0).invoke("put x 1");
        scenario.runUntil(() -> !primary.received(Request.class).isEmpty(), TIMEOUT);
        primary.send(
                liar.propose(
                        0,
                        1,
                        PlayedReplica.batch(primary.received(Request.class).get(0))),
                1);
        scenario.runFor(MOMENT);
        assertThat(scenario.executed(1)).hasSize(1);
        assertThat(scenario.executed(2)).isEmpty();

        for (long at = 2; !scenario.client(0).isIdle(); at++) {
            primary.send(liar.propose(0, at, Batches.nullBatch()), 1);
            scenario.runFor(Duration.ofSeconds(1).dividedBy(uisPerSecond));
        }

        assertThat(scenario.client(0).results()).doesNotContainValue("gave up");
        assertThat(scenario.status(1).view()).isNotEqualTo(View.ZERO);
    }
}
