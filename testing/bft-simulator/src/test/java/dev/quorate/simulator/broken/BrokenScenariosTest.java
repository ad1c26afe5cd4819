package dev.quorate.simulator.broken;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Protocol;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.message.Status;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.scenario.ClientScripts;
import dev.quorate.simulator.scenario.ClockScripts;
import dev.quorate.simulator.scenario.CrashScripts;
import dev.quorate.simulator.scenario.MinBftScripts;
import dev.quorate.simulator.scenario.MinViewScripts;
import dev.quorate.simulator.scenario.NetworkScripts;
import dev.quorate.simulator.scenario.NoiseScripts;
import dev.quorate.simulator.scenario.PrimaryScripts;
import dev.quorate.simulator.scenario.RejoinScripts;
import dev.quorate.simulator.scenario.Scripts;
import dev.quorate.simulator.scenario.StateScripts;
import dev.quorate.simulator.scenario.ViewChangeScripts;
import dev.quorate.usig.UsigDurability;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A script is a test of a rule only if it fails where the rule is taken out. */
final class BrokenScenariosTest {
    private static final CoreFactory WITHOUT_REQ_VIEW_CHANGE = BrokenCores.ignoringMessages(ReqViewChange.class);
    private static final CoreFactory WITHOUT_STATE_TRANSFER = BrokenCores.ignoringMessages(StatePart.class);

    static Stream<Arguments> scripts() {
        return Stream.of(
                        ordering(),
                        network(),
                        viewChanges(),
                        state(),
                        minbft(),
                        viewChangesOfMinBft(),
                        rejoining(),
                        restarts(),
                        clientsAndNoise())
                .flatMap(scripts -> scripts);
    }

    private static Stream<Arguments> ordering() {
        CoreFactory smallQuorum = BrokenCores.replicas(BrokenParts.SmallQuorum::new);
        return Stream.of(
                script("P1", Scripts::p1EquivocatingPrimary, smallQuorum),
                script("P1 across a partition", PrimaryScripts::p1AcrossAPartition, smallQuorum),
                script(
                        "P3",
                        cores -> PrimaryScripts.p3HalfBelievedRequests(1, cores),
                        BrokenCores.believingThePrimary()),
                script("P4", Scripts::p4RequestProposedAgain, BrokenCores.replicas(BrokenParts.ForgetfulSessions::new)),
                script("P5", PrimaryScripts::p5OneClientIsIgnored, WITHOUT_REQ_VIEW_CHANGE),
                script(
                        "P7, H9",
                        PrimaryScripts::p7ABackupIsLeftOut,
                        BrokenCores.ignoringMessages(Status.class, BatchBody.class)),
                script("P8", PrimaryScripts::p8Gaps, WITHOUT_REQ_VIEW_CHANGE),
                script("P9", PrimaryScripts::p9ManyBatchesForOnePosition, executesEarly(0)),
                script("B3", Scripts::b3OneReplicaVotesOften, BrokenCores.replicas(BrokenParts.RepeatedVotes::new)),
                script("B4", PrimaryScripts::b4SilentReplicas, BrokenCores.replicas(BrokenParts.Unanimity::new)),
                script("H2", Scripts::h2PreparedIsNotCommitted, executesEarly(2)));
    }

    private static Stream<Arguments> clientsAndNoise() {
        Protocol pbft = Protocol.PBFT;
        CoreFactory forgottenResults = BrokenCores.replicas(BrokenParts.ForgottenResults::new);
        return Stream.of(
                script("L1 repeated", cores -> ClientScripts.l1ARequestIsRepeated(pbft, cores), forgottenResults),
                script("L1 too old", cores -> ClientScripts.l1ARequestIsTooOld(pbft, cores), forgottenResults),
                script("L1 evicted", cores -> ClientScripts.l1ASessionIsEvicted(pbft, cores), forgottenResults),
                script("P9 oversize", cores -> PrimaryScripts.p9AnOversizeBatch(pbft, cores), WITHOUT_REQ_VIEW_CHANGE),
                script(
                        "P9 hundreds",
                        cores -> PrimaryScripts.p9HundredsOfBatches(pbft, cores),
                        WITHOUT_REQ_VIEW_CHANGE),
                script(
                        "X4",
                        cores -> NoiseScripts.x4AFloodOfWhatIsFarAway(pbft, cores),
                        BrokenCores.replicas(BrokenParts.CredulousReplicas::new)));
    }

    private static Stream<Arguments> network() {
        CoreFactory neverAsks = BrokenCores.withoutRetransmission();
        return Stream.of(
                script("N1", NetworkScripts::n1HalfOfAllFramesAreLost, neverAsks),
                script("N2", NetworkScripts::n2PrimariesAreCutOff, WITHOUT_REQ_VIEW_CHANGE),
                script("N3", NetworkScripts::n3ABackupIsCutOff, neverAsks),
                script("N4 deaf", NetworkScripts::n4ThePrimaryIsDeaf, WITHOUT_REQ_VIEW_CHANGE),
                script("N4 mute", NetworkScripts::n4ThePrimaryIsMute, WITHOUT_REQ_VIEW_CHANGE),
                script("N5", NetworkScripts::n5NobodyHasAQuorum, neverAsks),
                script("N6", NetworkScripts::n6BackupsReachOnlyThePrimary, neverAsks),
                script("N7 requests", NetworkScripts::n7ThePrimaryDoesNotHearTheClient, BrokenCores.withoutPassingOn()),
                script(
                        "N7 replies",
                        NetworkScripts::n7TheClientDoesNotHearThePrimary,
                        BrokenCores.withoutRepliesOfBackups()),
                script("N10 for all", NetworkScripts::n10APhaseIsLostForAll, WITHOUT_REQ_VIEW_CHANGE),
                script(
                        "N10 for one",
                        NetworkScripts::n10APhaseIsLostForOne,
                        BrokenCores.ignoringMessages(Committed.class)),
                script(
                        "N10 CHECKPOINT",
                        NetworkScripts::n10CheckpointsAreLost,
                        BrokenCores.ignoringMessages(Status.class)),
                script("N12", NetworkScripts::n12AloneForLong, WITHOUT_STATE_TRANSFER),
                script("O1 jumps", ClockScripts::o1ClocksJump, WITHOUT_REQ_VIEW_CHANGE),
                script("O1 storm", ClockScripts::o1AStormOfViewChanges, WITHOUT_REQ_VIEW_CHANGE));
    }

    private static Stream<Arguments> viewChanges() {
        return Stream.of(
                script(
                        "H7",
                        ViewChangeScripts::h7ABodyThatHasToBeFetched,
                        BrokenCores.ignoringMessages(BatchBody.class)),
                script("B5", ViewChangeScripts::b5ScatteredViews, BrokenCores.withoutViewTimers()),
                script("V1", ViewChangeScripts::v1DeadPrimaries, BrokenCores.withoutViewTimers()),
                script(
                        "V2",
                        ViewChangeScripts::v2DemandsForViewChanges,
                        BrokenCores.replicas(BrokenParts.CredulousReplicas::new)),
                script(
                        "V3",
                        ViewChangeScripts::v3TheHighestViewWins,
                        BrokenCores.replicas(BrokenParts.LowestViewWins::new)),
                script(
                        "V5",
                        ViewChangeScripts::v5ANewViewThatLeavesOutWhatPrepared,
                        BrokenCores.replicas(BrokenParts.EmptyNewView::new)),
                script("V6", Scripts::v6CommittedAtOneReplica, BrokenCores.replicas(BrokenParts.EmptyNewView::new)),
                script(
                        "V7",
                        ViewChangeScripts::v7OneReplicaHasTheStableCheckpoint,
                        BrokenCores.replicas(BrokenParts.EmptyNewView::new)),
                script("V8", ViewChangeScripts::v8MissedViewsAndStateTransfer, WITHOUT_STATE_TRANSFER));
    }

    private static Stream<Arguments> state() {
        return Stream.of(
                script("G1", StateScripts::g1WrongCheckpoints, BrokenCores.replicas(BrokenParts.AnyRoot::new)),
                script("G3", StateScripts::g3TooManyWrongCheckpoints, BrokenCores.replicas(BrokenParts.AnyRoot::new)),
                script("G4", StateScripts::g4ManyRequestsWhileAReplicaIsDown, WITHOUT_STATE_TRANSFER),
                script("T1", StateScripts::t1ALaggardIsNeeded, WITHOUT_STATE_TRANSFER),
                script("T3", StateScripts::t3ALyingPeer, BrokenCores.replicas(BrokenParts.CredulousReplicas::new)),
                script("T4", StateScripts::t4ConspiringSources, WITHOUT_STATE_TRANSFER),
                script("T5", StateScripts::t5ASilentSourceAndAGreedyReplica, WITHOUT_STATE_TRANSFER),
                script("T6", StateScripts::t6FetcherAndSourceCrash, WITHOUT_STATE_TRANSFER),
                script("T9", StateScripts::t9AnOlderState, WITHOUT_STATE_TRANSFER));
    }

    private static Stream<Arguments> minbft() {
        return Stream.of(
                script(
                        "MinBFT: B2",
                        MinBftScripts::b2OneIsLeftWhoCanAnswer,
                        BrokenCores.ignoringMessages(Stable.class)),
                script(
                        "MinBFT: B3",
                        MinBftScripts::b3CheckpointsOfBlockedStreams,
                        BrokenCores.ignoringMessages(Checkpoint.class, Stable.class)),
                script("MinBFT: U2", MinBftScripts::u2ForgedUis, BrokenCores.unverifiedUis()),
                script("MinBFT: U3", MinBftScripts::u3VolatileCounter, BrokenCores.ignoringMessages(Rejoin.class)),
                script(
                        "MinBFT: U11",
                        MinBftScripts::u11OneOfTheLastIsSlow,
                        BrokenCores.minbft(BrokenMinParts.Unanimity::new)));
    }

    private static Stream<Arguments> viewChangesOfMinBft() {
        return Stream.of(
                script(
                        "MinBFT: H1",
                        cores -> MinViewScripts.h1VotingAfterLeaving(false, cores),
                        BrokenCores.minbft(BrokenMinParts.VotesInAnyView::new)),
                script(
                        "MinBFT: H1 going back",
                        cores -> MinViewScripts.h1VotingAfterLeaving(true, cores),
                        BrokenCores.minbft(BrokenMinParts.GoesBack::new)),
                script(
                        "MinBFT: V3 of two views",
                        MinViewScripts::v3TheHighestViewWins,
                        BrokenCores.minbft(BrokenMinParts.LowestViewWins::new)),
                script(
                        "MinBFT: V3 of one view",
                        MinViewScripts::v3TheFirstProposalWins,
                        BrokenCores.minbft(BrokenMinParts.LastCounterWins::new)),
                script(
                        "MinBFT: V3 proposals in any order",
                        MinViewScripts::v3TheSecondProposalGetsNoVote,
                        BrokenCores.minbft(BrokenMinParts.AnyOrder::new)),
                script(
                        "MinBFT: V5 proposed",
                        MinViewScripts::v5ABeginningThatLeavesOutWhatIsCommitted,
                        BrokenCores.minbft(BrokenMinParts.AnyBeginning::new)),
                script(
                        "MinBFT: V5 accepted",
                        MinViewScripts::v5ABeginningThatLeavesOutWhatIsCommitted,
                        BrokenCores.minbft(BrokenMinParts.OneAccepts::new)),
                script(
                        "MinBFT: V7",
                        MinViewScripts::v7TheNextPrimaryLacksTheStableCheckpoint,
                        BrokenCores.minbft(BrokenMinParts.NothingConcerns::new)));
    }

    private static Stream<Arguments> rejoining() {
        Protocol minbft = Protocol.MINBFT;
        CoreFactory withoutHandovers = BrokenCores.ignoringMessages(Handover.class);
        return Stream.of(
                script("C6", RejoinScripts::c6WithAnEmptyDisk, BrokenCores.ignoringMessages(Rejoin.class)),
                script("C6 one after the other", RejoinScripts::c6OneAfterTheOther, BrokenCores.votingAtOnce()),
                script("C6 without the primary", RejoinScripts::c6WithoutThePrimary, WITHOUT_REQ_VIEW_CHANGE),
                script(
                        "MinBFT: H3",
                        RejoinScripts::h3LeftBehindInAnEpoch,
                        BrokenCores.minbft(BrokenMinParts.AcceptsGaps::new)),
                script("MinBFT: B8", MinBftScripts::b8AwayAcrossAnEpoch, withoutHandovers),
                script("MinBFT: R5", cores -> RejoinScripts.r5AcrossAChange(minbft, cores), withoutHandovers));
    }

    private static Stream<Arguments> restarts() {
        return Stream.of(
                script("A7", CrashScripts::a7TheWholePromise, BrokenStores.withoutPrepares()),
                script("H4, C4", CrashScripts::c4RestartAfterVoting, BrokenStores.cutting()),
                script(
                        "H4, C4 at the primary",
                        cores -> CrashScripts.c4RestartAfterProposing(Protocol.PBFT, cores),
                        BrokenStores.cutting()),
                script(
                        "H4, C4 at the primary of MinBFT",
                        cores -> CrashScripts.c4RestartAfterProposing(Protocol.MINBFT, cores),
                        BrokenStores.cutting()),
                script(
                        "H6 at the primary",
                        cores -> CrashScripts.c4RestartAfterProposing(Protocol.PBFT, cores),
                        BrokenStores.gathering()),
                script(
                        "H6 at the primary of MinBFT",
                        cores -> CrashScripts.c4RestartAfterProposing(Protocol.MINBFT, cores),
                        BrokenStores.gathering()),
                script("H6, D5", cores -> CrashScripts.c2AllAtOnce(Protocol.PBFT, cores), BrokenStores.tooLate()),
                script(
                        "H6, D5 in MinBFT",
                        cores -> CrashScripts.c4RestartAfterProposing(Protocol.MINBFT, cores),
                        BrokenStores.tooLate()),
                script(
                        "H8 of the USIG",
                        cores -> CrashScripts.h8UsigAheadOfTheStore(UsigDurability.DURABLE, cores),
                        BrokenStores.withoutDrafts()));
    }

    private static CoreFactory executesEarly(int prepares) {
        return BrokenCores.replicas(() -> new BrokenParts.ExecutesEarly(prepares));
    }

    private static Arguments script(String name, Consumer<CoreFactory> script, CoreFactory broken) {
        return Arguments.of(name, script, broken);
    }

    /** One that runs for both protocols: the rule is PBFT's here. */
    private static Arguments script(String name, BiConsumer<Protocol, CoreFactory> script, CoreFactory broken) {
        return script(name, cores -> script.accept(Protocol.PBFT, cores), broken);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scripts")
    @Tag("long")
    void failsWithoutItsRule(String name, Consumer<CoreFactory> script, CoreFactory broken) {
        assertThatCode(() -> script.accept(CoreFactory.PRODUCTION)).doesNotThrowAnyException();
        assertThatThrownBy(() -> script.accept(broken)).isInstanceOf(AssertionError.class);
    }

    @Test
    void p2FailsWhereSignaturesAreNotVerified() {
        assertThatThrownBy(() -> PrimaryScripts.p2ForgedRequests(UnverifiedSignatures.NAME))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("no-forgery");
    }

    /** Its messages to replicas wait for the store. But it commits by a vote of its own that is not durable yet. */
    @Test
    void h6FailsWhereClientsAreAnsweredBeforeTheSync() {
        assertThatThrownBy(() -> CrashScripts.h6AVoteOfItsOwn(0, 0, UsigDurability.LOG, BrokenStores.answeringEarly()))
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith("commit-quorum");
    }
}
