package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.Footprint;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What counts of what a replica says after what it has said; n = 3, the stream of replica 1, which leads views 1 and 4. */
final class StreamTest extends History {
    /** With its envelope, a message of this size takes up a whole MiB of the heap. */
    private static final int HALF_MIB = 1 << 19;

    private Stream stream;

    @BeforeEach
    void begin() {
        beginAs(0, 3);
        stream = new Stream(new ReplicaId(1), false, rules, Cluster.WINDOW, Limits.defaults());
    }

    /** "leave V", "begin V", "propose V:AT", "vote V:AT" or "past". */
    private Verified<? extends ReplicaMessage> say(String words) {
        String[] parts = words.split("[ :]", -1);
        long view = parts.length > 1 ? Long.parseLong(parts[1]) : 0;
        return switch (parts[0]) {
            case "leave" -> viewChange(1, view);
            case "begin" -> newView(view, 0, 1, 2);
            case "propose" -> prepare(view, Long.parseLong(parts[2]), batch(1));
            case "vote" -> commit(1, prepare(view, Long.parseLong(parts[2]), batch(1)));
            case "past" -> seal(new MinPast(new ReplicaId(1), Bytes.wrap(new byte[HALF_MIB])));
            default -> throw new IllegalArgumentException(words);
        };
    }

    private boolean handle(Verified<? extends ReplicaMessage> said) {
        Optional<Beginning> beginning = MinMessages.proposalIn(said.message())
                .map(vote -> beginning(vote.view().number(), 0));
        assertThat(stream.offer(said.ui().counter(), said)).isTrue();
        boolean counts = stream.counts(said.message(), beginning);
        stream.advance(counts, beginning);
        return counts;
    }

    private boolean handle(String words) {
        return handle(say(words));
    }

    @ParameterizedTest(name = "{0}; then {1}")
    @CsvSource({
        "vote 0:1, leave 1",
        "vote 0:1, vote 0:3",
        "leave 1, begin 1",
        "leave 1; begin 1, propose 1:1",
        "leave 1; begin 1; propose 1:1, propose 1:2",
        "leave 1; begin 1; propose 1:1; leave 4; begin 4, propose 4:1",
        "leave 1; begin 1, propose 1:2",
        "vote 0:1; leave 3, leave 4",
        "vote 0:1; vote 0:1, vote 0:2",
        "vote 0:8, vote 0:1",
        "vote 0:9; leave 2, vote 2:1"
    })
    void counts(String before, String next) {
        for (String words : before.split("; ", -1)) {
            handle(words);
        }
        assertThat(handle(next)).isTrue();
    }

    @ParameterizedTest(name = "{0}; then {1}")
    @CsvSource({
        "leave 1, leave 1",
        "leave 4, leave 1",
        "leave 4, vote 0:1",
        "leave 1, propose 4:1",
        "vote 0:1, vote 0:1",
        "vote 0:9, vote 0:1",
        "leave 1; begin 1, begin 1",
        "leave 1; begin 1; propose 1:1, begin 1",
        "leave 4, begin 1",
        "leave 1; begin 1; propose 1:1, propose 1:1",
        "leave 1; begin 1; propose 1:2, propose 1:1",
        "vote 0:1; vote 0:8, vote 0:1",
        "leave 1; propose 1:1, begin 1",
        "leave 1, begin 4",
        "vote 0:1, past"
    })
    void doesNotCount(String before, String next) {
        for (String words : before.split("; ", -1)) {
            assertThat(handle(words)).as(words).isTrue();
        }
        assertThat(handle(next)).isFalse();
    }

    @Test
    void v5AVoteCountsOnlyForAProposalAfterTheNewViewThatItsViewAllows() {
        handle("leave 2");
        Verified<MinPrepare> proposal = prepare(2, 1, batch(1));
        MinCommit vote = commit(1, proposal).message();
        long counter = proposal.ui().place();
        BiFunction<Batch, Long, Optional<Beginning>> beginning = (again, newView) ->
                Optional.of(new Beginning(new View(2), SequenceNumber.ZERO, digests(again), newView));

        assertThat(stream.counts(vote, beginning.apply(batch(1), counter - 1))).isTrue();
        assertThat(stream.counts(vote, beginning.apply(batch(1), counter))).isFalse();
        assertThat(stream.counts(vote, beginning.apply(batch(2), counter - 1))).isFalse();
        assertThat(stream.counts(vote, Optional.empty())).isFalse();
    }

    @Test
    void onlyAVoteInItsSendersViewThatIsNotSettledNeedsTheBeginning() {
        handle("leave 2");
        stream.sender.settle(new SequenceNumber(4));

        assertThat(Arrays.stream(new String[] {"vote 2:5", "vote 2:4", "vote 3:5", "leave 3"})
                        .map(words -> stream.sender.needsBeginning(say(words).message())))
                .containsExactly(true, false, false, false);
    }

    @Test
    void onlyProposalsInTheCurrentViewAboveTheBeginningCountAsChosen() {
        handle("leave 1");
        stream.sender.note(say("propose 1:1").message(), 2, Optional.of(beginning(1, 0, batch(1))));

        assertThat(List.of(prepare(1, 2, batch(1)), prepare(1, 1, batch(1)), prepare(4, 2, batch(1))))
                .extracting(prepare -> stream.sender.hasChosen(prepare.message()))
                .containsExactly(true, false, false);
    }

    @Test
    void c5AReplicaResumesFromItsNewestMessageUnlessThatIsOfAnEarlierEpoch() {
        stream.sender.settle(new SequenceNumber(8));

        stream.sender.resume(say("propose 4:5").message(), 9);
        stream.sender.resume(new MinPast(new ReplicaId(1), Bytes.EMPTY), 10);

        assertThat(stream.sender.view()).isEqualTo(new View(4));
        assertThat(stream.sender.proposed().map(MinPrepare::sequenceNumber)).contains(new SequenceNumber(5));
        assertThat(stream.sender.isSettled(say("propose 4:5").message())).isFalse();
    }

    // --- bounds

    private long held(long upTo) {
        return LongStream.rangeClosed(1, upTo)
                .filter(counter -> stream.at(counter).isPresent())
                .count();
    }

    @Test
    void x4EarlyMessagesWithTheLowestCountersAreKept() {
        Verified<? extends ReplicaMessage> small = say("leave 1");
        for (long counter = 2000; counter >= 1; counter--) {
            stream.offer(counter, small);
        }
        assertThat(held(2000)).isBetween(1000L, 1100L);
        assertThat(stream.peek()).isPresent();
    }

    @Test
    void x4EarlyMessagesAreBoundedInBytes() {
        Verified<? extends ReplicaMessage> large = seal(new MinPast(new ReplicaId(1), Bytes.wrap(new byte[8 << 20])));
        for (long counter = 1; counter <= 20; counter++) {
            stream.offer(counter, large);
        }
        long held = held(20);
        assertThat(held).isBetween(1L, 8L);

        for (int i = 0; i < held; i++) {
            stream.advance(false, Optional.empty());
        }
        assertThat(stream.offer(held + 1, large)).isTrue();
        assertThat(stream.at(held + 1)).as("room again").isPresent();
    }

    @Test
    void x4EarlyMessagesAreChargedByHeapFootprint() {
        Verified<? extends ReplicaMessage> awkward = say("past");
        for (long counter = 2; counter <= 100; counter++) {
            stream.offer(counter, awkward);
        }
        assertThat(held(100)).isEqualTo(32);
    }

    /** Nobody else may have that, and after a restart all of it comes at once. */
    @Test
    void c5AReplicaNeverDropsItsOwnMessages() {
        stream = new Stream(new ReplicaId(1), true, rules, Cluster.WINDOW, Limits.defaults());
        Verified<? extends ReplicaMessage> small = say("leave 1");
        for (long counter = 2; counter <= 2001; counter++) {
            stream.offer(counter, small);
        }
        assertThat(held(2001)).isEqualTo(2000);
    }

    /** It had room for that before the restart, and perhaps nobody else has it any more. */
    @Test
    void recoveredMessagesAreNeverDropped() {
        Verified<? extends ReplicaMessage> large = seal(new MinPast(new ReplicaId(1), Bytes.wrap(new byte[1 << 20])));
        for (long counter = 2001; counter >= 1; counter--) {
            stream.offerStored(counter, large);
        }
        assertThat(held(2001)).isEqualTo(2001);
    }

    @Test
    void x4IgnoredMessagesAreBoundedInBytes() {
        stream = new Stream(
                new ReplicaId(1),
                false,
                rules,
                Cluster.WINDOW,
                Limits.defaults().with(Limit.WINDOW_BYTES, 1 << 20));
        Verified<? extends ReplicaMessage> large = say("past");
        int kept = 0;
        while (stream.hasCapacityFor(large, false, Optional.empty())) {
            stream.offer(stream.next(), large);
            stream.advance(false, Optional.empty());
            kept++;
        }
        assertThat(kept).isEqualTo(16);

        stream.startFrom(new StreamPosition(2, Optional.empty()), SequenceNumber.ZERO, View.ZERO);
        assertThat(stream.hasCapacityFor(large, false, Optional.empty()))
                .as("room again")
                .isTrue();
    }

    /** That is all that a correct primary proposes once a section's share is used up, and its last batch may fill it. */
    @Test
    void p9WithoutRequestsABatchAlwaysFits() {
        Limits limits = Limits.defaults()
                .with(Limit.CHECKPOINT_INTERVAL, Cluster.INTERVAL)
                .with(Limit.WINDOW, Cluster.WINDOW)
                .with(Limit.MAX_BATCH_BYTES, 1)
                .with(Limit.WINDOW_BYTES, 1 << 20);
        stream = new Stream(new ReplicaId(0), false, rules, Cluster.WINDOW, limits);
        int most = (int) (limits.sectionBytes() + Footprint.of(limits.maxProposalBytes()));
        int around = batch(1, Cluster.START, most).encoded().length() - most;
        handle(prepare(0, 1, batch(1, Cluster.START, most - around)));
        Optional<Beginning> beginning = Optional.of(beginning(0, 0));

        assertThat(stream.hasCapacityFor(prepare(0, 2, batch(2)), true, beginning))
                .isFalse();
        Batch marks = marks(checkpoint(0, 4, fromTheBeginning(3)), checkpoint(1, 4, fromTheBeginning(3)));
        assertThat(stream.hasCapacityFor(prepare(0, 2, marks), true, beginning)).isTrue();
    }

    // --- where it begins

    @Test
    void u12AStreamPositionNamesTheFirstLaterVoteAndThePrecedingViewChange() {
        handle("vote 0:1");
        Verified<? extends ReplicaMessage> left = say("leave 2");
        handle(left);
        handle("vote 2:2");
        long next = left.ui().counter() + 2;
        Optional<StreamPosition.Left> known = Optional.of(new StreamPosition.Left(new View(2), left.ui()));

        assertThat(stream.positionAfter(SequenceNumber.ZERO)).isEqualTo(StreamPosition.FIRST);
        assertThat(stream.positionAfter(new SequenceNumber(1))).isEqualTo(new StreamPosition(next - 1, known));
        assertThat(stream.positionAfter(new SequenceNumber(2))).isEqualTo(new StreamPosition(next, known));

        stream.startFrom(new StreamPosition(next, known), new SequenceNumber(2), View.ZERO);
        assertThat(stream.positionAfter(new SequenceNumber(2)))
                .as("who has forgotten it passes it on")
                .isEqualTo(new StreamPosition(next, known));
        assertThat(stream.log).isEmpty();
    }

    /** The start may be the word of a faulty signer, before what the correct one knows of: that proves nobody faulty. */
    @Test
    void u12AReplicaJoiningMidStreamJudgesOnlyVotesAboveItsState() {
        say("leave 3");
        StreamPosition.Left left =
                new StreamPosition.Left(new View(2), say("leave 2").ui());
        stream.startFrom(new StreamPosition(3, Optional.of(left)), new SequenceNumber(4), View.ZERO);

        assertThat(stream.sender.view()).isEqualTo(new View(2));
        assertThat(stream.sender.isUseless(say("vote 0:4").message())).isTrue();
        assertThat(stream.sender.isUseless(say("vote 0:5").message())).isFalse();
    }

    @Test
    void u12AReplicaJoiningMidStreamFollowsThePrimaryFromThere() {
        say("leave 1");
        stream.startFrom(new StreamPosition(2, Optional.empty()), new SequenceNumber(4), View.ZERO);
        handle("leave 4");
        handle("begin 4");

        assertThat(handle("propose 4:4")).isFalse();
        assertThat(handle("propose 4:5")).isTrue();
        assertThat(handle("propose 4:5")).isFalse();
    }

    /** Others may have seen an earlier NEW-VIEW of that view, and begun with what follows from that. */
    @Test
    void v4AReplicaJoiningMidStreamIgnoresAPossibleSecondNewView() {
        say("leave 1");
        stream.startFrom(new StreamPosition(2, Optional.empty()), new SequenceNumber(4), new View(4));

        handle("leave 4");
        assertThat(handle("begin 4")).isFalse();
        assertThat(stream.sender.newView()).isEmpty();

        handle("leave 7");
        assertThat(handle("begin 7")).isTrue();
    }

    @Test
    void v4AReplicaJoiningMidViewIgnoresThatViewsNewView() {
        StreamPosition.Left left =
                new StreamPosition.Left(new View(1), say("leave 1").ui());
        stream.startFrom(new StreamPosition(2, Optional.of(left)), new SequenceNumber(4), View.ZERO);

        assertThat(stream.sender.maySayNewView()).isFalse();
        assertThat(stream.sender.isUseless(say("begin 1").message())).isTrue();
    }

    @Test
    void u12AViewChangeThatDoesNotCountIsNotNamed() {
        Verified<? extends ReplicaMessage> left = say("leave 2");
        handle(left);
        handle("leave 1");
        StreamPosition behindBoth = new StreamPosition(3, Optional.of(new StreamPosition.Left(new View(2), left.ui())));
        assertThat(stream.positionAfter(SequenceNumber.ZERO)).isEqualTo(behindBoth);

        stream.startFrom(new StreamPosition(3, Optional.empty()), SequenceNumber.ZERO, View.ZERO);

        assertThat(stream.positionAfter(SequenceNumber.ZERO)).isEqualTo(behindBoth);
        assertThat(stream.sender.view())
                .as("it has followed the stream up to there")
                .isEqualTo(new View(2));
    }

    @Test
    void waitingMessagesBeforeTheStartAreDropped() {
        Verified<? extends ReplicaMessage> any = say("leave 1");
        LongStream.of(2, 3).forEach(counter -> stream.offer(counter, any));
        assertThat(stream.offer(3, any)).isFalse();
        assertThat(stream.hasGap()).isTrue();

        stream.beginAt(3);

        assertThat(stream.at(2)).isEmpty();
        assertThat(stream.peek()).isPresent();
        assertThat(stream.hasGap()).isFalse();
    }

    @Test
    void onlyVotesThatCountAboveTheCheckpointGoIntoABeginning() {
        List.of("vote 0:1", "vote 0:2", "vote 0:2", "vote 3:3").forEach(this::handle);

        assertThat(stream.votesAfter(new SequenceNumber(1)))
                .extracting(vote -> vote.prepare().sequenceNumber())
                .containsExactly(new SequenceNumber(2));
    }
}
