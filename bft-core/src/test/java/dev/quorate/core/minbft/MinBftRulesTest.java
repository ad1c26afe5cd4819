package dev.quorate.core.minbft;

import static dev.quorate.core.RejectionReason.BAD_CERTIFICATE;
import static dev.quorate.core.RejectionReason.MALFORMED;
import static dev.quorate.core.RejectionReason.NOT_PERMITTED;
import static dev.quorate.core.RejectionReason.NOT_PRIMARY;
import static dev.quorate.core.Unsigned.OTHER;
import static dev.quorate.core.Unsigned.ROOT;
import static dev.quorate.core.Unsigned.certificate;
import static dev.quorate.core.Unsigned.checkpoint;
import static dev.quorate.core.Unsigned.handover;
import static dev.quorate.core.Unsigned.quoted;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UniqueIdentifier;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What MinBFT demands of one message by itself. Three replicas; the primary of view 1 is replica 1. */
class MinBftRulesTest {
    private static final View VIEW = new View(1);
    private static final SequenceNumber AT = new SequenceNumber(64);
    private static final UniqueIdentifier FIFTH = new UniqueIdentifier(0, 5, Bytes.EMPTY);

    private final MinBftRules rules = new MinBftRules(
            ConfigAndKeys.of(Protocol.MINBFT, 3, 1, Limits.defaults()).config());

    @Test
    void nothingOfPbftIsPermitted() {
        assertRejected(NOT_PERMITTED, new Commit(id(1), VIEW, AT, ROOT));
    }

    @Test
    void onlyRejoinsAndStartsAreOrdered() {
        assertThat(Arrays.stream(MessageType.values()).filter(rules::orders))
                .containsExactlyInAnyOrder(MessageType.REJOIN, MessageType.MIN_STARTS);
    }

    @Test
    void p11OnlyThePrimaryProposesAndOnlyBackupsCommit() {
        assertValid(prepare(1), new MinCommit(id(2), prepare(1), FIFTH));
        assertRejected(
                NOT_PRIMARY,
                prepare(0),
                new MinCommit(id(1), prepare(1), FIFTH),
                new MinCommit(id(2), prepare(0), FIFTH));
    }

    @Test
    void nobodyLeavesForTheFirstView() {
        assertValid(new MinViewChange(id(1), VIEW));
        assertRejected(MALFORMED, new MinViewChange(id(1), View.ZERO));
    }

    @Test
    void p11OnlyThePrimaryBeginsAViewAndNeverTheFirst() {
        assertRejected(
                NOT_PRIMARY,
                new MinNewView(id(0), VIEW, AT, List.of(id(0), id(1))),
                new MinNewView(id(0), View.ZERO, AT, List.of(id(0), id(1))));
    }

    @Test
    void v4ANewViewNamesAQuorumOfMembersWithItsPrimaryEachOnceAndInOrder() {
        assertValid(newView(0, 1), newView(1, 2));
        assertRejected(
                BAD_CERTIFICATE,
                newView(1),
                newView(0, 1, 2),
                newView(0, 2),
                newView(1, 1),
                newView(1, 0),
                newView(1, 3));
    }

    @Test
    void v4OnlyMembersVouchForABeginning() {
        assertValid(begin(0, 2));
        assertRejected(BAD_CERTIFICATE, begin(0, 3));
    }

    @Test
    void aCheckpointNamesEveryStreamUnlessItEndsTheEpoch() {
        Checkpoint endWithStreams =
                new Checkpoint(id(0), AT, ROOT, withStreams(0, 3).streams(), Optional.of(OTHER));

        assertValid(withStreams(0, 3), checkpoint(0, 64).endingWith(OTHER));
        assertRejected(MALFORMED, withStreams(0, 0), withStreams(0, 2), withStreams(0, 4), endWithStreams);
    }

    @Test
    void u12AStreamPositionFollowsTheViewChangeThatItNames() {
        assertValid(behindTheFifth(6));
        assertRejected(MALFORMED, behindTheFifth(5));
    }

    @Test
    void g5ACertificateHoldsValidCheckpointsOfAQuorumOrMore() {
        assertValid(
                new Stable(id(0), certificate(2, id -> withStreams(id, 3))),
                new Stable(id(0), certificate(3, id -> withStreams(id, 3))),
                handover(2));
        assertRejected(
                BAD_CERTIFICATE,
                new Stable(id(0), certificate(1, id -> withStreams(id, 3))),
                new Stable(id(0), certificate(2, id -> withStreams(0, 3))),
                new Stable(id(0), certificate(2, id -> withStreams(id, 2))),
                handover(1));
    }

    @Test
    void aStatusHasOneCounterForEachReplica() {
        assertValid(status(3));
        assertRejected(MALFORMED, status(2), status(4));
    }

    @Test
    void aFetchLogAsksForAMembersStreamFromItsFirstCounterOrLater() {
        assertValid(new FetchLog(id(0), id(2), 1));
        assertRejected(MALFORMED, new FetchLog(id(0), id(3), 1), new FetchLog(id(0), id(2), 0));
    }

    @Test
    void aRejoinNamesTheGenerationOfItsUsig() {
        long last = UniqueIdentifier.MAX_EPOCH;

        assertValid(rejoin(1, usig(1)), rejoin(last, usig(last)));
        assertRejected(MALFORMED, rejoin(2, usig(1)), rejoin(1, Bytes.EMPTY), rejoin(last + 1, usig(last + 1)));
    }

    private static ReplicaId id(int id) {
        return new ReplicaId(id);
    }

    private static MinPrepare prepare(int by) {
        return new MinPrepare(id(by), VIEW, AT, ROOT, 0, Optional.empty());
    }

    private static MinNewView newView(int... left) {
        return new MinNewView(
                id(1), VIEW, AT, IntStream.of(left).mapToObj(ReplicaId::new).toList());
    }

    private static MinBegin begin(int... signers) {
        Beginning beginning = new Beginning(VIEW, AT, List.of());
        return new MinBegin(
                id(1),
                beginning,
                IntStream.of(signers)
                        .mapToObj(signer -> quoted(new MinAccept(id(signer), VIEW, beginning.digest())))
                        .toList());
    }

    private static Checkpoint withStreams(int replica, int streams) {
        return new Checkpoint(id(replica), AT, ROOT, Collections.nCopies(streams, StreamPosition.FIRST));
    }

    private static Checkpoint behindTheFifth(long counter) {
        StreamPosition position = new StreamPosition(counter, Optional.of(new StreamPosition.Left(VIEW, FIFTH)));
        return new Checkpoint(id(0), AT, ROOT, List.of(StreamPosition.FIRST, position, StreamPosition.FIRST));
    }

    private static MinStatus status(int counters) {
        return new MinStatus(id(0), VIEW, false, AT, AT, Collections.nCopies(counters, 1L));
    }

    private static Rejoin rejoin(long incarnation, Bytes usig) {
        return new Rejoin(id(0), incarnation, 0, ROOT.toBytes(), usig);
    }

    private static Bytes usig(long generation) {
        return TestUsigs.of(0, generation).identity().encode();
    }

    private void assertValid(Message... messages) {
        assertThat(messages)
                .allSatisfy(message -> assertThat(rules.violation(message)).isEmpty());
    }

    private void assertRejected(RejectionReason reason, Message... messages) {
        assertThat(messages)
                .allSatisfy(message -> assertThat(rules.violation(message)).contains(reason));
    }
}
