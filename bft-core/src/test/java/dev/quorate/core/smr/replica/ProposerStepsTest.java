package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.map.ChangedKeys;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.KnownClients;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a primary proposes when bytes or UIs are scarce, or its protocol has a batch of its own. */
class ProposerStepsTest extends TestParts {
    private ReplicaParts primary;
    private Proposer proposer;
    private final ProposedBytes bytes = new ProposedBytes(SMALL);
    private final List<Batch> proposed = new ArrayList<>();
    private Optional<Batch> own = Optional.empty();
    private final Proposer.Ordering ordering = new Proposer.Ordering() {
        @Override
        public void propose(SequenceNumber at, Batch batch) {
            proposed.add(batch);
        }

        @Override
        public Optional<Batch> ownBatch(SequenceNumber at) {
            return own;
        }
    };

    ProposerStepsTest() {
        lead(keys);
    }

    private void lead(ConfigAndKeys cluster) {
        primary = new BareReplica(
                        cluster.config(), id(0), cluster.replicaSealer(0), new KnownClients.Pbft(), view -> {})
                .parts();
        proposer = new Proposer(primary, false, bytes, ordering);
        primary.readings.onStarted(new Event.Started(Unsigned.ROOT.toBytes()));
        primary.pool.offer(request(0, 1, 1), 0);
    }

    private List<Integer> requestsInEachProposal() {
        proposer.proposeWaiting();
        return proposed.stream().map(batch -> batch.requests().size()).toList();
    }

    @Test
    void theProtocolsOwnBatchGoesBeforeRequests() {
        own = Optional.of(Batches.nullBatch());

        assertThat(requestsInEachProposal()).containsExactly(0, 1);
    }

    @Test
    void x4ASectionWhoseBytesAreUsedUpIsFilledWithAMarker() {
        lead(keys);
        bytes.add(View.ZERO, seq(1), (int) SMALL.sectionBytes());

        assertThat(requestsInEachProposal()).isEqualTo(List.of(0, 1));
        assertThat(proposed.get(0).isMarker()).isTrue();
    }

    @Test
    void requestsWaitWhileTheBudgetIsSpent() {
        primary.budget.onRead(new UsigBudget(0, 100, 40));
        assertThat(requestsInEachProposal()).isEmpty();

        primary.budget.onRead(new UsigBudget(1, 100, 40));
        assertThat(requestsInEachProposal()).containsExactly(1);
    }

    @Test
    void aBurstIsCutIntoBatchesOfWhichOnlyAWindowGoesOut() {
        for (int session = 1; session <= 10; session++) {
            Request large = new Request(request(1, session, 1).message().id(), Bytes.wrap(new byte[20_000]));
            primary.pool.offer(keys.clientSealer(1).seal(large), 0);
        }

        assertThat(requestsInEachProposal()).containsExactly(3, 2);
    }

    private Request offer(int client, long session, int size) {
        Request large = new Request(request(client, session, 1).message().id(), Bytes.wrap(new byte[size]));
        primary.pool.offer(keys.clientSealer(client).seal(large), 0);
        return large;
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2"})
    void aClientHasOnlyOneRequestOpenThatFillsTheWindow(int secondClient, int proposals) {
        offer(1, 1, 100_000);
        offer(secondClient, 2, 100_000);

        assertThat(requestsInEachProposal()).hasSize(proposals);
    }

    @ParameterizedTest
    @CsvSource({"190000, 2", "200000, 1"})
    void onlyOneVeryLargeRequestIsOpenWhileItFillsTheWindow(int size, int proposals) {
        offer(1, 1, size);
        offer(2, 2, size);

        assertThat(requestsInEachProposal()).hasSize(proposals);
    }

    @ParameterizedTest
    @CsvSource({"190000, false", "200000, true"})
    void aVeryLargeRequestIsAnnouncedBeforeItsProposal(int size, boolean isAnnounced) {
        FetchCommitted announcement =
                FetchCommitted.announcing(id(0), offer(1, 1, size).weight());
        List<FetchCommitted> sentBefore = new ArrayList<>();
        Proposer.Ordering watching =
                (at, batch) -> sentBefore.addAll(new Step(primary.effects.take()).sent(FetchCommitted.class));

        new Proposer(primary, false, bytes, watching).proposeWaiting();

        assertThat(sentBefore).isEqualTo(isAnnounced ? List.of(announcement) : List.of());
    }

    /** Each proposal takes one status interval, and a timer is always due. */
    @Test
    void pulsesDoNotProlongARespite() {
        use(keys.in(keys.config().withLimits(Limits.defaults())), new KnownClients.Pbft());
        parts.synchronizer.enter(new View(1));
        Event.Started started = new Event.Started(Unsigned.ROOT.toBytes(), true);
        parts.readings.onStarted(started);
        parts.deadlines.onStarted(started);
        parts.deadlines.onExecuted(new Event.Executed(seq(1), List.of(), ChangedKeys.NONE, false, List.of(), 0));
        Proposer pausing =
                new Proposer(parts, false, new ProposedBytes(parts.limits), (at, batch) -> proposed.add(batch));
        executeUpTo(5);
        pausing.continueAfter(seq(5));
        for (int session = 1; session <= 3; session++) {
            Request large = new Request(request(1, session, 1).message().id(), Bytes.wrap(new byte[50_000]));
            parts.pool.offer(keys.clientSealer(1).seal(large), 0);
        }
        pausing.proposeWaiting();
        parts.pacing.onTick(seq(5));
        parts.pacing.onPeerExecuted(seq(0));
        Runnable interval = () -> {
            executeUpTo(5L + proposed.size());
            pausing.proposeWaiting();
            parts.pacing.onTick(parts.execution.executed());
        };

        repeat(3, interval);
        assertThat(proposed).flatMap(Batch::requests).hasSize(2);
        repeat(20, interval);
        assertThat(proposed).flatMap(Batch::requests).hasSize(3);
    }

    @Test
    void aMarkerTakesUpOnePlaceInThePipeline() {
        lead(keys.with(Limit.PIPELINE_DEPTH, 2));
        bytes.add(View.ZERO, seq(1), (int) SMALL.sectionBytes());
        assertThat(requestsInEachProposal()).containsExactly(0, 1);

        offer(1, 1, 0);
        assertThat(requestsInEachProposal()).containsExactly(0, 1);
    }

    @Test
    void theProposalsOfAnEarlierViewDoNotFillTheWindow() {
        offer(1, 1, 100_000);
        offer(2, 1, 100_000);
        assertThat(requestsInEachProposal()).hasSize(2);
        proposed.clear();

        primary.pool.startOver();
        proposer.continueAfter(seq(0));

        assertThat(requestsInEachProposal()).isNotEmpty();
    }

    @Test
    void onlyAFullBatchGoesBeyondTheDepthThatQueuesHaveReduced() {
        for (long orderedAtMillis : List.of(1L, 100L)) {
            primary.pacing.onProposed(seq(1), batch(1));
            primary.readings.onClock(orderedAtMillis);
            primary.pacing.onOrdered(seq(1));
        }
        assertThat(primary.pacing.depth()).isEqualTo(1);
        assertThat(requestsInEachProposal()).containsExactly(1);

        offer(1, 1, 0);
        assertThat(requestsInEachProposal()).containsExactly(1);
        offer(2, 1, primary.pacing.fullBytes());
        assertThat(requestsInEachProposal()).containsExactly(1, 2);
    }

    @Test
    void aDistantEndOfTheEpochIsApproachedOnceInAStatusInterval() {
        parts.synchronizer.enter(new View(1));
        long next = keys.renewedAt(seq(40)).config().epoch().code();
        Bookkeeping.End end =
                new Bookkeeping.End(next, seq(40), Renewal.of(keys.config()).encode());
        Bookkeeping.Head head = new Bookkeeping.Head(0, Optional.of(end), new TreeMap<>(), Bytes.EMPTY);
        parts.execution.recall(
                seq(0), new StateImage.Builder(Bookkeeping.of(head, parts.sessions), Optional.empty()).build());
        proposer = new Proposer(parts, false, bytes, ordering);
        assertThat(requestsInEachProposal()).hasSize(2);

        executeUpTo(8);
        stable(8);
        assertThat(requestsInEachProposal()).hasSize(2);

        parts.checkpointPolicy.onTick();
        assertThat(requestsInEachProposal()).hasSize(4);
    }
}
