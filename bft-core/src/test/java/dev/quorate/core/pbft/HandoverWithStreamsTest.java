package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientRules;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.proof.Evidence;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UniqueIdentifier;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The last replica is a faulty backup. It ends the epoch, and sends a HANDOVER in which its own CHECKPOINT names a stream. Replica
 * 1 gets that while its service is still busy, and is killed before it has written the last state.
 */
final class HandoverWithStreamsTest {
    private int level = Versions.newestLevel();
    private ConfigAndKeys keys;
    private LoopbackCluster cluster;
    private List<StreamPosition> streams = List.of(StreamPosition.FIRST);

    /** Replicas of earlier releases follow it, and then have no other one for those who come later. */
    @ParameterizedTest
    @CsvSource({"PBFT, 4", "MINBFT, 3"})
    void replicasAndClientsFollowIt(Protocol protocol, int n) {
        Verified<Handover> withStream = endEpoch(protocol, n);

        cluster.deliver(1, withStream);

        assertThat(cluster.epoch(1).renewals()).isOne();
        assertThat(new ClientRules(keys.config()).violation(withStream.message()))
                .isEmpty();
        assertThat(Evidence.OF_BACKUP.reach(
                        keys.config(),
                        List.of(withStream.frame()),
                        cluster.epoch(1).code()))
                .isPresent();
        restartAndAssertInNextEpoch();
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 4", "MINBFT, 3"})
    void itsCertificateIsRefusedInAStable(Protocol protocol, int n) {
        Verified<Stable> stable = stableOf(endEpoch(protocol, n));

        assertThat(cluster.accepts(1, stable)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 4, false", "PBFT, 4, true", "MINBFT, 3, false"})
    void aReplicaGoesOnFromAStoreInWhichAnEarlierReleaseHasKeptItsCertificate(
            Protocol protocol, int n, boolean hasLeftItsView) {
        Verified<Stable> kept = stableOf(endEpoch(protocol, n));
        cluster.deliverUnchecked(1, kept);
        // Its peers would refuse these.
        cluster.lose((from, to, message) -> from == 1 && (message instanceof Stable || message instanceof ViewChange));
        if (hasLeftItsView) {
            for (int peer : List.of(2, 3)) {
                cluster.deliver(1, keys.replicaSealer(peer).seal(new ReqViewChange(new ReplicaId(peer), new View(1))));
            }
        }

        restartAndAssertInNextEpoch();
    }

    /** The faulty replica may name as many streams as there are replicas, each with the longest UI. */
    @ParameterizedTest
    @CsvSource({"PBFT, 4, false", "PBFT, 4, true", "MINBFT, 3, false"})
    void itGoesOnHoweverLongTheStreamsAre(Protocol protocol, int n, boolean hasLeftItsView) {
        UniqueIdentifier ui = new UniqueIdentifier(0, 1, Bytes.wrap(new byte[UniqueIdentifier.MAX_CERTIFICATE_BYTES]));
        streams = Collections.nCopies(n, new StreamPosition(2, Optional.of(new StreamPosition.Left(new View(1), ui))));

        aReplicaGoesOnFromAStoreInWhichAnEarlierReleaseHasKeptItsCertificate(protocol, n, hasLeftItsView);
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 4, false", "PBFT, 4, true", "MINBFT, 3, false"})
    void itGoesOnAtLevel1(Protocol protocol, int n, boolean hasLeftItsView) {
        level = 1;
        aReplicaGoesOnFromAStoreInWhichAnEarlierReleaseHasKeptItsCertificate(protocol, n, hasLeftItsView);
    }

    /** Replica 2 is late, too, and replica 1 begins a view with it and the faulty one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void aPrimaryGoesOnFromAStoreInWhichItsNewViewQuotesTheCertificate(int atLevel) {
        level = atLevel;
        Verified<Stable> kept = stableOf(endEpoch(Protocol.PBFT, 4));
        cluster.deliverUnchecked(1, kept);
        cluster.lose((from, to, message) -> from == 1
                && (message instanceof Stable || message instanceof ViewChange || message instanceof NewView));
        for (int peer : List.of(2, 3)) {
            ViewChange left = new ViewChange(
                    new ReplicaId(peer),
                    new View(1),
                    StableCertificate.ofBegin(keys.config().epoch()),
                    List.of());
            cluster.deliver(1, keys.replicaSealer(peer).seal(left));
        }
        assertThat(cluster.notices(Notice.ViewEntered.class)).isNotEmpty();

        restartAndAssertInNextEpoch();
    }

    private void restartAndAssertInNextEpoch() {
        cluster.keepBusy(1, false);
        cluster.restart(1);
        cluster.tick(20);

        assertThat(cluster.epoch(1).renewals()).isOne();
        assertThat(cluster.epoch(0)).isEqualTo(cluster.epoch(1));
        // MinBFT opens a rejoin epoch with a marker, which takes K = 4 positions, and then orders a STARTS.
        boolean hasMarker = keys.config().protocol() == Protocol.MINBFT;
        assertThat(cluster.status(1).executed())
                .isEqualTo(cluster.epoch(1).begin().plus(hasMarker ? 5 : 0))
                .isEqualTo(cluster.status(0).executed());
    }

    private Verified<Stable> stableOf(Verified<Handover> handover) {
        ReplicaId sender = handover.message().replica();
        return keys.replicaSealer(sender.value())
                .seal(new Stable(sender, handover.message().certificate()));
    }

    private Verified<Handover> endEpoch(Protocol protocol, int n) {
        keys = ConfigAndKeys.of(
                        protocol,
                        n,
                        1,
                        Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8))
                .atLevel(level);
        cluster = new LoopbackCluster(keys);
        ReplicaId faulty = new ReplicaId(n - 1);
        Sealer itsKey = keys.replicaSealer(n - 1);
        Map<Integer, Signed<Checkpoint>> votes = new TreeMap<>();
        cluster.listen((from, message) -> {
            if (message instanceof Checkpoint vote) {
                votes.put(from, keys.replicaSealer(from).seal(vote).signed());
            }
        });
        cluster.cutOff(n - 1);
        cluster.keepBusy(1, true);

        Bytes nonce = Bytes.wrap(new byte[Rejoin.NONCE_BYTES]);
        Bytes usig = protocol == Protocol.PBFT
                ? Bytes.EMPTY
                : TestUsigs.of(n - 1, 1).identity().encode();
        cluster.deliver(0, itsKey.seal(new Rejoin(faulty, 1, 0, nonce, usig)));
        cluster.run();
        Checkpoint last = votes.get(0).message();
        Checkpoint own = new Checkpoint(faulty, last.sequenceNumber(), last.root(), streams, last.next());
        votes.put(n - 1, itsKey.seal(own).signed());
        return itsKey.seal(new Handover(
                faulty,
                new StableCertificate(List.copyOf(votes.values())),
                Renewal.of(keys.config()).with(faulty, nonce, usig).encode()));
    }
}
