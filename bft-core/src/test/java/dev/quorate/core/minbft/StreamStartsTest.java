package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.Unsigned;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigIdentity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Label;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Five replicas, of which two may be faulty. What is said here of stream 0 goes for all of them. */
class StreamStartsTest {
    private static final int WEAK = 3;
    private static final SequenceNumber FOUR = new SequenceNumber(4);
    private static final SequenceNumber EIGHT = new SequenceNumber(8);

    private final ClusterConfig config = ConfigAndKeys.of(
                    Protocol.MINBFT,
                    5,
                    1,
                    Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8))
            .config();
    private final StreamStarts starts = new StreamStarts(config, WEAK);

    /** The CHECKPOINTs of the first replicas, which say from where on stream 0 matters. */
    private static StableCertificate certificate(SequenceNumber at, StreamPosition... said) {
        List<Signed<Checkpoint>> signers = new ArrayList<>();
        for (int i = 0; i < said.length; i++) {
            List<StreamPosition> streams = new ArrayList<>(Collections.nCopies(5, StreamPosition.FIRST));
            streams.set(0, said[i]);
            signers.add(new Signed<>(
                    new Checkpoint(new ReplicaId(i), at, Digest.sha256(Bytes.EMPTY), streams), Bytes.EMPTY));
        }
        return new StableCertificate(signers);
    }

    private static StableCertificate certificate(SequenceNumber at, long... counters) {
        return certificate(
                at, LongStream.of(counters).mapToObj(StreamStartsTest::at).toArray(StreamPosition[]::new));
    }

    private static StreamPosition at(long counter) {
        return new StreamPosition(counter, Optional.empty());
    }

    /** With a VIEW-CHANGE before it, at that counter. */
    private static StreamPosition at(long counter, long view, long leftAt) {
        return new StreamPosition(
                counter,
                Optional.of(new StreamPosition.Left(
                        new View(view), new UniqueIdentifier(0, leftAt, Bytes.wrap(new byte[3])))));
    }

    private StreamPosition start() {
        return startAt(starts, EIGHT);
    }

    private static StreamPosition startAt(StreamStarts of, SequenceNumber stable) {
        return of.since(stable).orElseThrow().positions().get(0);
    }

    @Test
    @DisplayName("U5 a stream begins where f+1 signers say, so that a correct one does")
    void u5AStreamStartsNoLaterThanACorrectSignerSays() {
        starts.execute(certificate(FOUR, 30, 10, 50, 20, 40));
        assertThat(start()).isEqualTo(at(30));
    }

    @Test
    @DisplayName("U5 with no more signers than f a stream begins where it did")
    void u5TooFewSigners() {
        starts.execute(certificate(FOUR, 10, 10, 10));
        starts.execute(certificate(EIGHT, 30, 30));
        assertThat(start()).isEqualTo(at(10));
    }

    @Property(tries = 200, seed = "1")
    @Label("U5 whatever f signers say, a stream begins no later than all others say, and no earlier if these are f+1")
    void u5LiarsAmongTheSigners(
            @ForAll @Size(2) List<@IntRange(min = 1) Integer> lies,
            @ForAll @Size(min = 1, max = 3) List<@IntRange(min = 1, max = 1000) Integer> truths) {
        long[] said = LongStream.concat(
                        lies.stream().mapToLong(Integer::longValue),
                        truths.stream().mapToLong(Integer::longValue))
                .toArray();
        StreamStarts fresh = new StreamStarts(config, WEAK);

        fresh.execute(certificate(FOUR, said));

        long start = startAt(fresh, FOUR).counter();
        assertThat(start).isLessThanOrEqualTo(Collections.max(truths));
        if (truths.size() == WEAK) {
            assertThat(start).isGreaterThanOrEqualTo(Collections.min(truths));
        }
    }

    @Test
    @DisplayName("a stream never starts earlier again, and an older certificate can still move it")
    void theStartOnlyMovesForward() {
        starts.execute(certificate(EIGHT, 20, 20, 20));
        starts.execute(new MinStarts(new ReplicaId(0), certificate(FOUR, 30, 30, 30)));
        assertThat(starts.since(EIGHT).orElseThrow().after()).isEqualTo(EIGHT);

        starts.execute(certificate(new SequenceNumber(12), 10, 10, 10));

        assertThat(start()).isEqualTo(at(30));
        assertThat(starts.since(EIGHT).orElseThrow().after()).isEqualTo(new SequenceNumber(12));
    }

    /** A replica in a higher view votes in that one only: who does not know the view takes such a vote for a lie. */
    @Test
    @DisplayName("of the VIEW-CHANGEs before the start the last one is known, though one signer alone names it")
    void theViewBeforeTheStart() {
        starts.execute(certificate(FOUR, at(20, 1, 5), at(20, 3, 12), at(20)));
        assertThat(start()).isEqualTo(at(20, 3, 12));
        starts.execute(certificate(EIGHT, at(30, 4, 25), at(24, 3, 12), at(24, 3, 12)));
        assertThat(start()).isEqualTo(at(24, 3, 12));
    }

    // --- as part of a state

    private static StreamStarts in(ClusterConfig config, Bytes state, SequenceNumber at) {
        StreamStarts others = new StreamStarts(config, WEAK);
        others.restore(at, state);
        return others;
    }

    @Test
    @DisplayName("whoever gets the state at a checkpoint begins the streams where all do that have it")
    void theSameStateMeansTheSameStarts() {
        starts.execute(certificate(FOUR, at(20, 3, 12), at(20), at(20)));
        Bytes state = starts.snapshot(EIGHT);
        starts.execute(certificate(EIGHT, 30, 30, 30));

        StreamStarts restored = in(config, state, EIGHT);

        assertThat(restored.since(EIGHT)).isEqualTo(starts.since(EIGHT)).isPresent();
        assertThat(restored.snapshot(EIGHT)).isEqualTo(state);
        restored.execute(certificate(EIGHT, 30, 30, 30));
        SequenceNumber later = new SequenceNumber(12);
        assertThat(restored.snapshot(later)).isEqualTo(starts.snapshot(later));
    }

    @Test
    @DisplayName("before a checkpoint is stable the streams begin where the state before it says")
    void theStartsOfTheStableStateCount() {
        starts.execute(certificate(FOUR, 10, 10, 10));
        starts.snapshot(EIGHT);
        starts.execute(certificate(EIGHT, 20, 20, 20));
        starts.snapshot(new SequenceNumber(12));

        assertThat(startAt(starts, EIGHT)).isEqualTo(at(10));
        assertThat(startAt(starts, new SequenceNumber(12))).isEqualTo(at(20));
    }

    /** Replica 1 had forgotten what it said, and has a new counter. */
    @Test
    @DisplayName("C6 in the next epoch streams go on where they were, but for those of new USIGs")
    void c6StreamsInTheNextEpoch() {
        starts.execute(certificate(FOUR, at(20, 3, 12), at(20), at(20)));
        Bytes state = starts.snapshot(EIGHT);
        UsigIdentity before = config.usig().orElseThrow().identities().get(1);
        Bytes renewed = new UsigIdentity(before.provider(), 7, before.key(), before.attestation()).encode();
        Bytes nonce = Bytes.wrap(new byte[32]);
        ClusterConfig next = config.followedBy(
                Renewal.of(config).with(new ReplicaId(1), nonce, renewed).encode(), EIGHT, Digest.sha256(Bytes.EMPTY));

        List<StreamPosition> positions =
                in(next, state, EIGHT).since(EIGHT).orElseThrow().positions();

        assertThat(positions).isEqualTo(Arrays.asList(at(20), at(UniqueIdentifier.firstPlace(7)), at(1), at(1), at(1)));
    }

    @Test
    @DisplayName("who has only a state of the epoch before does not know where the streams begin")
    void aStateFromBeforeTheEpoch() {
        starts.execute(certificate(FOUR, 20, 20, 20));
        Bytes state = starts.snapshot(FOUR);
        ClusterConfig next = config.followedBy(Renewal.of(config).encode(), EIGHT, Digest.sha256(Bytes.EMPTY));
        assertThat(in(next, state, FOUR).since(EIGHT)).isEmpty();
    }

    @Test
    void aViewChangeAtTheStartIsNotBeforeIt() {
        starts.execute(certificate(FOUR, at(21, 3, 20), at(20), at(20)));

        assertThat(start()).isEqualTo(at(20));
    }

    @Test
    void aCertificateWithTheSameStartDoesNotHideTheViewChangeBeforeIt() {
        starts.execute(certificate(FOUR, at(20, 3, 12), at(20), at(20)));
        starts.execute(certificate(EIGHT, at(20, 2, 11), at(20), at(20)));

        assertThat(start()).isEqualTo(at(20, 3, 12));
        assertThat(starts.since(EIGHT).orElseThrow().lastViews()).startsWith(new View(3), View.ZERO);
        assertThat(starts.lastOrdered()).isEqualTo(EIGHT);
    }

    @Test
    void theGainOfACertificateIsHowFarItMovesAStart() {
        starts.execute(certificate(FOUR, 10, 10, 10));

        assertThat(starts.gain(certificate(EIGHT, 25, 25, 25))).isEqualTo(15);
        assertThat(starts.gain(certificate(SequenceNumber.ZERO, 25, 25, 25))).isZero();
    }

    @Test
    void theLastCheckpointOfAnEpochNamesNoStreamAndMovesNone() {
        starts.execute(Unsigned.handover(3).certificate());

        assertThat(start()).isEqualTo(StreamPosition.FIRST);
    }

    @Test
    void aStateHoldsNothingBeforeStartsWereOrdered() {
        assertThat(starts.snapshot(FOUR)).isEqualTo(Bytes.EMPTY);
        assertThat(in(config, Bytes.EMPTY, FOUR).since(FOUR)).isEqualTo(starts.since(FOUR));
    }

    @Test
    void theStartsOfOlderStatesAreDiscardedAndThoseOfLaterOnesByARestore() {
        for (int at = 4; at <= 12; at += 4) {
            starts.execute(certificate(new SequenceNumber(at), at, at, at));
            starts.snapshot(new SequenceNumber(at));
        }

        starts.at(EIGHT);
        assertThat(startAt(starts, FOUR)).isEqualTo(at(8));

        starts.restore(EIGHT, Bytes.EMPTY);
        assertThat(startAt(starts, new SequenceNumber(12))).isEqualTo(at(1));
    }

    @Test
    void withoutAStateOfItsEpochAReplicaExecutesAndWritesNoStarts() {
        ClusterConfig next = config.followedBy(Renewal.of(config).encode(), FOUR, Digest.sha256(Bytes.EMPTY));
        StreamStarts none = new StreamStarts(next, WEAK);

        none.execute(certificate(EIGHT, 20, 20, 20));

        assertThat(none.gain(certificate(EIGHT, 20, 20, 20))).isZero();
        assertThat(none.lastOrdered()).isEqualTo(FOUR);
        assertThat(none.snapshot(EIGHT)).isEqualTo(Bytes.EMPTY);
        assertThat(none.since(EIGHT)).isEmpty();
    }

    @Test
    void anEmptyStateStartsEachStreamWithTheFirstCounterOfItsUsig() {
        List<UsigIdentity> later = IntStream.range(0, 5)
                .mapToObj(id -> TestUsigs.of(id, 7).identity())
                .toList();
        ClusterConfig renewed = config.withUsigs(new UsigConfig(later.get(0).provider(), Map.of(), later));

        assertThat(startAt(in(renewed, Bytes.EMPTY, FOUR), FOUR)).isEqualTo(at(UniqueIdentifier.firstPlace(7)));
    }

    @Test
    void aClusterWithoutUsigsWritesNoStarts() {
        StreamStarts ofPbft = new StreamStarts(ConfigAndKeys.pbft(5).config(), WEAK);

        ofPbft.execute(certificate(FOUR, 20, 20, 20));

        assertThat(ofPbft.snapshot(EIGHT)).isEqualTo(Bytes.EMPTY);
    }
}
