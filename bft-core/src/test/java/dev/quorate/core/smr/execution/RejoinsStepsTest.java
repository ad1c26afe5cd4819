package dev.quorate.core.smr.execution;

import static dev.quorate.core.RejectionReason.DUPLICATE;
import static dev.quorate.core.Unsigned.OTHER;
import static dev.quorate.core.Unsigned.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.SignedChange;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.Unsigned;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.Work;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UsigIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The REJOINs that wait at replica 1, and its own. */
class RejoinsStepsTest extends TestParts {
    private static final Carryover.Ends AFTER_REJOIN_OF_2 = afterRejoinsOf(List.of(2));
    private static final Bytes NONCE = ROOT.toBytes();

    private Verified<Rejoin> rejoin(int replica, Bytes nonce) {
        return sealed(new Rejoin(id(replica), 1, 0, nonce, Bytes.EMPTY));
    }

    private Bytes renewalFor(int replica, Bytes nonce) {
        return Renewal.of(keys.config()).with(id(replica), nonce, Bytes.EMPTY).encode();
    }

    @Test
    void c6OnlyAReplicaThatHasLostItsStoreSendsARejoinInEachInterval() {
        assertThat(step(parts.rejoins::repeatOwn).effects()).isEmpty();

        parts.rejoins.begin(NONCE, parts.sealer);

        repeat(
                2,
                () -> assertThat(step(parts.rejoins::repeatOwn).sent(Rejoin.class))
                        .containsExactly(rejoin(1, NONCE).message()));
        assertThat(parts.rejoins.orderable()).containsExactly(rejoin(1, NONCE));
    }

    @Test
    void c6InMinBftItFirstAsksOnceForTheNextGenerationOfItsUsig() {
        use(ConfigAndKeys.of(Protocol.MINBFT, 3, 1, SMALL), new CommonParts());
        parts.rejoins.begin(NONCE, parts.sealer);
        assertThat(step(() -> repeat(2, parts.rejoins::repeatOwn)).effects()).containsExactly(new Effect.RenewUsig(1));
        UsigIdentity renewed = TestUsigs.of(1, 3).identity();

        parts.rejoins.onUsigRenewed(new Event.UsigRenewed(renewed));

        assertThat(step(parts.rejoins::repeatOwn).sent(Rejoin.class))
                .containsExactly(new Rejoin(SELF, 3, 0, NONCE, renewed.encode()));
    }

    @Test
    void k1OnlyARenewalWithItsOwnNonceIsForThisReplica() {
        parts.rejoins.begin(NONCE, parts.sealer);

        assertThat(parts.rejoins.isOwn(renewalFor(1, NONCE))).isTrue();
        assertThat(parts.rejoins.isOwn(renewalFor(1, OTHER.toBytes()))).isFalse();
        assertThat(parts.rejoins.isOwn(renewalFor(2, NONCE))).isFalse();
    }

    @Test
    void c7ItSaysOnceThatTooManyRejoin() {
        parts.rejoins.begin(NONCE, parts.sealer);
        assertThat(step(parts.rejoins::repeatOwn).notices(Notice.TooManyRejoin.class))
                .isEmpty();

        parts.rejoins.onRejoin(rejoin(2, NONCE));

        assertThat(step(() -> repeat(2, parts.rejoins::repeatOwn)).notices(Notice.TooManyRejoin.class))
                .containsExactly(new Notice.TooManyRejoin(Set.of(SELF, id(2))));
    }

    @Test
    void aLaterRejoinOfAReplicaTakesOverTheWaitOfTheEarlierOne() {
        parts.rejoins.onRejoin(rejoin(2, NONCE));
        repeat(2, () -> bare.passInterval(false));
        assertThat(step(() -> parts.rejoins.onRejoin(rejoin(2, NONCE))).rejections())
                .containsExactly(DUPLICATE);

        parts.rejoins.onRejoin(rejoin(2, OTHER.toBytes()));

        assertThat(parts.rejoins.orderable()).containsExactly(rejoin(2, OTHER.toBytes()));
        bare.passInterval(false);
        assertThat(parts.synchronizer.backlog().ticksInView(Work.Kind.REJOIN)).isEqualTo(3);
        bare.enter();
        assertThat(parts.synchronizer.backlog().ticksInView(Work.Kind.REJOIN)).isZero();
    }

    @Test
    void aReplayedRejoinDoesNotDisplaceALaterOne() {
        parts.rejoins.onRejoin(rejoin(2, NONCE));
        Validation replayed = new MessageValidator(keys.config(), new PbftRules(keys.config()))
                .validate(rejoin(2, OTHER.toBytes()).frame(), new Peer.OfReplica(id(3)));

        parts.rejoins.onRejoin(((Validation.Accepted) replayed).message().as(Rejoin.class));

        assertThat(parts.rejoins.orderable()).containsExactly(rejoin(2, NONCE));
    }

    @Test
    void c6ABackupPassesARejoinOnEverMoreRarely() {
        List<Effect> passedOn = List.of(new Effect.Send(id(0), rejoin(2, NONCE)));
        parts.rejoins.onRejoin(rejoin(2, NONCE));

        assertThat(IntStream.rangeClosed(1, 8)
                        .filter(tick ->
                                step(() -> bare.passInterval(false)).effects().containsAll(passedOn)))
                .containsExactly(1, 2, 4, 8);
    }

    @Test
    void x4OnceARejoinIsExecutedNoOtherOfItsReplicaWaits() {
        parts.rejoins.onRejoin(rejoin(2, NONCE));

        assertThat(step(() -> schedule(Batches.of(rejoin(2, NONCE)))).notices(Notice.RejoinExecuted.class))
                .containsExactly(new Notice.RejoinExecuted(id(2), seq(1)));

        parts.rejoins.onRejoin(rejoin(2, OTHER.toBytes()));
        parts.rejoins.agePending();
        assertThat(parts.rejoins.orderable()).isEmpty();
        assertThat(parts.rejoins.waiting()).isEmpty();
        assertThat(step(() -> schedule(Batches.of(rejoin(2, NONCE)))).notices(Notice.RejoinExecuted.class))
                .isEmpty();
    }

    @Test
    void x4AfterARefusedRejoinNoOtherOfItsReplicaWaits() {
        use(ConfigAndKeys.of(Protocol.MINBFT, 3, 1, SMALL), new CommonParts());
        schedule(Batches.of(rejoin(2, NONCE)));

        parts.rejoins.onRejoin(rejoin(2, OTHER.toBytes()));

        assertThat(parts.rejoins.orderable()).isEmpty();
        assertThat(parts.epochEnd.at()).isEqualTo(seq(0));
    }

    @Test
    void aRestoredStateReplacesWhenEpochsLastEnded() {
        parts.rejoins.restore(new TreeMap<>(Map.of(2, seq(4))));
        parts.rejoins.restore(new TreeMap<>(Map.of(3, seq(4))));

        parts.rejoins.execute(rejoin(2, NONCE).message(), seq(5));

        assertThat(parts.epochEnd.at()).isEqualTo(seq(8));
    }

    @ParameterizedTest
    @CsvSource({"5, 36", "37, 40"})
    void x4AnEpochEndsFourWindowsAfterTheLastOneForTheSameReplicaOrAtTheNextCheckpointBelowLevel3(long at, long end) {
        use(keys.atLevel(2), new CommonParts());
        parts.rejoins.restore(new TreeMap<>(Map.of(2, seq(4))));

        parts.rejoins.execute(rejoin(2, NONCE).message(), seq(at));

        assertThat(parts.epochEnd.at()).isEqualTo(seq(end));
    }

    @Test
    void fromLevel3OnAnEpochEndsAtTheNextCheckpointAlsoForTheSameReplica() {
        use(keys, new CommonParts());
        parts.rejoins.restore(new TreeMap<>(Map.of(2, seq(4))));

        parts.rejoins.execute(rejoin(2, NONCE).message(), seq(5));

        assertThat(parts.epochEnd.at()).isEqualTo(seq(8));
    }

    @Test
    void x4AReplicaThatHasRejoinedBeforeWaitsUntilTheEpochIsFiveIdleIntervalsOld() {
        use(4, SMALL.with(Limit.STATUS_INTERVAL, 100).with(Limit.IDLE_STATUS_INTERVAL, 300));
        parts.rejoins.restore(new TreeMap<>(Map.of(2, seq(4))));
        parts.rejoins.onRejoin(rejoin(2, NONCE));

        inherit(AFTER_REJOIN_OF_2);
        repeat(14, parts.rejoins::agePending);
        assertThat(parts.rejoins.orderable()).isEmpty();
        assertThat(parts.rejoins.waiting()).isEmpty();

        parts.rejoins.agePending();
        assertThat(parts.rejoins.orderable()).containsExactly(rejoin(2, NONCE));
    }

    // --- the end that follows

    @Test
    void anEpochWithoutAnEndNeedsNothingAndExcludesNothing() {
        assertThat(parts.epochEnd.needsMoreThan(seq(0))).isFalse();
        assertThat(parts.epochEnd.isBelow(seq(100))).isFalse();
        assertThat(parts.epochEnd.isSettledFor(id(2))).isFalse();
        assertThat(parts.epochEnd.beganAt(seq(0))).isFalse();
    }

    @Test
    void theEndIsTheLastPositionOfItsEpoch() {
        EpochEnd end = parts.epochEnd;

        end.execute(rejoin(2, NONCE).message(), seq(10));
        end.execute(rejoin(3, NONCE).message(), seq(30));

        assertThat(List.of(end.needsMoreThan(seq(11)), end.isBelow(seq(13)), end.isFarFrom(seq(3))))
                .containsOnly(true);
        assertThat(List.of(end.needsMoreThan(seq(12)), end.isBelow(seq(12)), end.isFarFrom(seq(4))))
                .containsOnly(false);
        assertThat(end.nextAt(seq(8))).isEmpty();
        assertThat(end.nextAt(seq(12))).isPresent();
    }

    @Test
    void onlyACertificateForTheEndThatNamesTheNextConfigurationProvesIt() {
        parts.epochEnd.execute(rejoin(2, NONCE).message(), seq(1));
        Digest next = Digest.sha256(renewalFor(2, NONCE));

        assertThat(parts.epochEnd.provenBy(certificate(4, next), SELF)).isPresent();
        assertThat(parts.epochEnd.provenBy(certificate(8, next), SELF)).isEmpty();
        assertThat(parts.epochEnd.provenBy(certificate(4, OTHER), SELF)).isEmpty();
    }

    private static StableCertificate certificate(long at, Digest next) {
        return Unsigned.certificate(3, id -> Unsigned.checkpoint(id, at).endingWith(next));
    }

    @Test
    void r2AfterAChangeByAdministratorsNoRejoinWaitsOrCounts() {
        ClusterConfig plan =
                ClusterChange.of(keys.config()).limit(Limit.PIPELINE_DEPTH, 3).next();
        parts.epochEnd.execute(
                SignedChange.of(keys.config(), plan, List.of(keys.replica(0), keys.replica(1), keys.replica(2)))
                        .encode(),
                seq(1));
        Optional<Digest> next = parts.epochEnd.nextAt(seq(4));

        parts.rejoins.onRejoin(rejoin(2, NONCE));
        parts.epochEnd.execute(rejoin(2, NONCE).message(), seq(2));

        assertThat(parts.rejoins.orderable()).isEmpty();
        assertThat(parts.epochEnd.nextAt(seq(4))).isPresent().isEqualTo(next);
    }

    @Test
    void x4ARepeatedRejoinIsProposedAfterThreeCoolDownsAndOverdueAfterThreeOfTheLongest() {
        use(4, SMALL.with(Limit.STATUS_INTERVAL, 100).with(Limit.IDLE_STATUS_INTERVAL, 300));
        Carryover none = Carryover.NONE;
        bare.inherit(new Carryover(
                none.timing(),
                none.judging(),
                new Carryover.CoolDown(2, 4),
                AFTER_REJOIN_OF_2,
                0,
                none.chunks(),
                List.of(),
                List.of(),
                Map.of()));
        parts.rejoins.restore(new TreeMap<>(Map.of(2, seq(4))));
        parts.rejoins.onRejoin(rejoin(2, NONCE));

        repeat(15 + 3 * 2 - 1, parts.rejoins::agePending);
        assertThat(parts.rejoins.orderable()).isEmpty();
        parts.rejoins.agePending();
        assertThat(parts.rejoins.orderable()).containsExactly(rejoin(2, NONCE));

        repeat(3 * (4 - 2) - 1, parts.rejoins::agePending);
        assertThat(parts.rejoins.waiting()).isEmpty();
        parts.rejoins.agePending();
        assertThat(parts.rejoins.waiting()).containsExactly(id(2));
    }

    @Test
    void ofTwoRepeatedRejoinsThatOfTheReplicaThatRejoinedLastComesLast() {
        use(7, SMALL);
        parts.rejoins.restore(new TreeMap<>(Map.of(2, seq(8), 3, seq(4))));
        parts.rejoins.onRejoin(rejoin(2, NONCE));
        parts.rejoins.onRejoin(rejoin(3, NONCE));
        repeat(100, parts.rejoins::agePending);

        assertThat(parts.rejoins.orderable()).containsExactly(rejoin(3, NONCE), rejoin(2, NONCE));
    }

    @Test
    void aFaultyPrimaryThatEndsEachEpochEarlyDelaysARepeatedRejoinForOnlyNSquaredEpochs() {
        Carryover.Ends ends = new Carryover.Ends(List.of(List.of(2)), false);
        for (int epoch = 1; epoch <= 18; epoch++) {
            use(keys, new CommonParts());
            inherit(ends);
            // A change may displace the renewal after the REJOIN was executed.
            parts.rejoins.restore(new TreeMap<>(Map.of(2, seq(4L * epoch), 3, seq(4L * epoch))));
            parts.rejoins.onRejoin(rejoin(2, NONCE));
            parts.rejoins.onRejoin(rejoin(3, NONCE));

            assertThat(parts.rejoins.waiting()).isEqualTo(epoch > 16 ? List.of(id(2)) : List.of());

            ends = parts.rejoins
                    .delay()
                    .carryover(new Handover(SELF, certificate(4L * epoch + 4, OTHER), renewalFor(3, NONCE)));
        }
    }

    @Test
    void aRestartedReplicaOrdersARepeatedRejoinAtOnceButDoesNotInsistOnIt() {
        parts.rejoins.restore(new TreeMap<>(Map.of(2, seq(4))));
        parts.rejoins.onRejoin(rejoin(2, NONCE));

        assertThat(parts.rejoins.orderable()).containsExactly(rejoin(2, NONCE));
        assertThat(parts.rejoins.waiting()).isEmpty();
    }

    private void inherit(Carryover.Ends ends) {
        Carryover none = Carryover.NONE;
        bare.inherit(new Carryover(
                none.timing(),
                none.judging(),
                none.coolDown(),
                ends,
                0,
                none.chunks(),
                List.of(),
                List.of(),
                Map.of()));
    }
}
