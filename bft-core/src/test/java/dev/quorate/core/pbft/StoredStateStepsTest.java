package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Unsigned;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What replica 1 does with the states that it finds in its store. */
class StoredStateStepsTest extends TestParts {
    private final StateImage image = state("stored");
    private PbftReplica replica;

    StoredStateStepsTest() {
        use(keys, new CommonParts());
    }

    private Step on(Event event) {
        return new Step(replica.handle(event));
    }

    private Step pass(int ticks) {
        List<Effect> effects = new ArrayList<>();
        repeat(ticks, () -> effects.addAll(replica.handle(Steps.TICK)));
        return new Step(effects);
    }

    private Stable proof(long at) {
        return new Stable(SELF, Unsigned.certificate(3, id -> new Checkpoint(id(id), seq(at), image.root(seq(at)))));
    }

    private Step recover(Map<SequenceNumber, StateImage> states, boolean hasLostStore, ReplicaMessage... stored) {
        List<Verified<? extends Message>> records = new ArrayList<>();
        for (ReplicaMessage message : stored) {
            records.add(sealed(message));
        }
        replica = new PbftReplica(keys.config(), SELF, keys.replicaSealer(1), false, new PbftParts());
        return on(new Event.Recovered(new TreeMap<>(states), records, hasLostStore, false));
    }

    private void startAtStableState() {
        recover(Map.of(seq(4), image), false, proof(4));
        on(new Event.Started(Bytes.EMPTY, true));
    }

    @Test
    void aReplicaThatHasLostItsStoreInstallsOnlyAProvenState() {
        assertThat(recover(Map.of(seq(4), image, seq(8), state("later")), true, proof(4))
                        .of(Effect.InstallState.class))
                .containsExactly(new Effect.InstallState(seq(4), image));
        assertThat(recover(Map.of(seq(4), state("wrong")), true, proof(4)).of(Effect.InstallState.class))
                .isEmpty();
    }

    @Test
    void aStateBelowTheStableOneIsDiscardedOnceAfterTheProofIsStoredAgain() {
        recover(Map.of(seq(4), state("earlier"), seq(8), image), false, proof(8));
        assertThat(on(new Event.Started(Bytes.EMPTY)).effects())
                .containsSubsequence(new Effect.Persist(seq(8), sealed(proof(8)).frame()), new Effect.Discard(seq(8)));
        assertThat(pass(1).of(Effect.Discard.class)).isEmpty();
    }

    @Test
    void aReplicaWithoutTheEpochsFirstStateFetchesItAtOnce() {
        keys = keys.renewedAt(seq(8));
        assertThat(recover(Map.of(seq(4), image), false).of(Effect.InstallState.class))
                .isEmpty();
        assertThat(on(new Event.Started(Bytes.EMPTY)).sent(FetchState.class)).isNotEmpty();
        assertThat(pass(50).sent(FetchState.class))
                .as("repeated while peers are silent")
                .isNotEmpty();
    }

    @Test
    void aStateThatCannotBeInstalledIsFetchedFromPeers() {
        startAtStableState();
        assertThat(replica.voting().needsRepair()).isFalse();
        on(new Event.StateNotInstalled("a node is missing"));
        assertThat(replica.voting().needsRepair()).isTrue();
        assertThat(pass(1).sent(FetchState.class)).isNotEmpty();
    }

    @Test
    void aTimerOfAnInstalledStateCountsAgainstASilentPrimary() {
        startAtStableState();
        on(new Event.StateInstalled(seq(4), true, 1_000));
        assertThat(pass(12).sent(ReqViewChange.class)).isEmpty();
        on(new Event.Drained(1_000L + Limit.MAX_CLOCK_SKEW.defaultValue()));
        assertThat(pass(12).sent(ReqViewChange.class)).isNotEmpty();
    }

    @Test
    void anInstalledMapIsScrubbedOneStepAtATime() {
        startAtStableState();
        on(new Event.StateInstalled(seq(4), true));
        assertThat(pass(20).of(Effect.Scrub.class)).hasSize(1);
        on(new Event.Scrubbed(false));
        assertThat(pass(10).of(Effect.Scrub.class)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"4, false", "5, true"})
    void onlyResultsAfterTheStoredStateHaveToBeReplayed(long at, boolean replays) {
        recover(Map.of(seq(4), image), false, proof(4), new Results(SELF, seq(at), Unsigned.ROOT));
        assertThat(replica.hasResultsToReplay()).isEqualTo(replays);
    }

    @Test
    void aReplicaWithTheStableStateAsksOnlyForTheBatchesAfterIt() {
        startAtStableState();
        Step installed = on(new Event.StateInstalled(seq(4)));
        assertThat(installed.sent(FetchCommitted.class)).contains(new FetchCommitted(SELF, seq(4)));
        assertThat(installed.sent(FetchState.class)).isEmpty();
    }

    @Test
    void aReplicaWithNothingAfterTheStableStateMayStopAtOnce() {
        startAtStableState();
        on(new Event.StateInstalled(seq(4)));
        assertThat(on(new Event.Stopping()).notices(Notice.ReadyToStop.class))
                .containsExactly(new Notice.ReadyToStop(seq(4)));
    }

    @Test
    void aReplicaThatHasStoredTheEndOfItsEpochLeavesAtOnce() {
        Bytes next = Renewal.of(keys.config()).encode();
        StableCertificate end = Unsigned.certificate(
                3, id -> new Checkpoint(id(id), seq(4), Unsigned.ROOT).endingWith(Digest.sha256(next)));
        recover(Map.of(), false, new Handover(id(0), end, next));
        assertThat(on(new Event.Started(Bytes.EMPTY)).of(Effect.EndEpoch.class)).hasSize(1);
    }

    @Test
    void aCheckpointThatStoredVotesMakeStableGetsItsProofStored() {
        Step recovery = recover(
                Map.of(),
                false,
                IntStream.range(0, 3).mapToObj(id -> Unsigned.checkpoint(id, 4)).toArray(ReplicaMessage[]::new));

        assertThat(recovery.of(Effect.Persist.class))
                .flatMap(persist -> Envelope.unverified(persist.record()).stream()
                        .map(Envelope::type)
                        .toList())
                .containsExactly(MessageType.STABLE);
    }

    @Test
    void aStoredStateThatIsWrongIsFetchedAsSoonAsTheServiceIsFree() {
        recover(Map.of(seq(4), state("wrong")), false, proof(4));
        assertThat(on(new Event.Started(Bytes.EMPTY)).sent(FetchState.class)).isEmpty();
        assertThat(on(new Event.StateInstalled(seq(4))).sent(FetchState.class)).isNotEmpty();
    }

    /** Replica 2 gives the state at 4. Returns the end of the round in which the service has it. */
    private Step transfer() {
        pass(5);
        IntStream.rangeClosed(0, image.chunks().size())
                .forEach(part -> on(new Event.Received(sealed(new StatePart(id(2), seq(4), part, image.part(part))))));
        List<Effect> effects = new ArrayList<>(replica.handle(new Event.StateInstalled(seq(4))));
        effects.addAll(replica.handle(new Event.Drained(0)));
        return new Step(effects);
    }

    @Test
    void aPrimaryProposesAfterTheStateThatItHasFetched() {
        replica = new PbftReplica(keys.config(), id(0), keys.replicaSealer(0), false, new PbftParts());
        on(new Event.Started(Unsigned.ROOT.toBytes()));
        on(new Event.Received(sealed(proof(4))));
        on(new Event.Received(request(0, 1, 1)));

        assertThat(transfer().sent(PrePrepare.class))
                .extracting(PrePrepare::sequenceNumber)
                .containsExactly(seq(5));
    }
}
