package dev.quorate.core.client.read;

import static dev.quorate.core.client.ClientSteps.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.KeyRange;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.link.Links;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Obstacle;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.WatchReply;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** A client's local reads, at replica 3 unless a test says otherwise. */
class LocalReadTest {
    private static final ReplicaId CHOSEN = new ReplicaId(3);
    private static final PublicKey NEW_KEY =
            ConfigAndKeys.pbft(7).config().replicas().get(6).key();

    private ClientSteps client = ClientSteps.ofFourReplicas();

    private Read start(long ticket, int replica) {
        client.on(new ClientEvent.ReadLocally(
                ticket, client.cluster().config().replicas().get(replica), bytes("get"), Optional.empty()));
        return sentTo(replica);
    }

    private Read sentTo(int replica) {
        List<ClientEffect> effects = client.take();
        assertThat(effects).noneMatch(ClientEffect.SendToAll.class::isInstance);
        assertThat(effects)
                .filteredOn(ClientEffect.Send.class::isInstance)
                .singleElement()
                .matches(send -> ((ClientEffect.Send) send).to().value() == replica);
        return ClientSteps.messagesIn(effects, Read.class).get(0);
    }

    private List<ClientEffect> answer(int replica, Read read, long position) {
        return client.repliesToRead(replica, read.id(), position, Answer.whole(Result.ok(bytes("v"))))
                .take();
    }

    private List<ClientEffect> refuse(Read read, Obstacle obstacle) {
        ReadReply reply = ReadReply.refusing(new ReplicaId(3), read.id(), obstacle);
        return client.on(new ClientEvent.ReadReplyReceived(
                        client.cluster().replicaSealer(3).seal(reply)))
                .take();
    }

    private ClientSteps timerOf(Read read) {
        return client.fires(ClientTimer.Kind.LOCAL, read.id().number() - Read.FIRST_LOCAL);
    }

    private static ClientEffect completed(long ticket) {
        return new ClientEffect.Complete(ticket, Result.ok(bytes("v")));
    }

    @Test
    void onlyTheChosenReplicasAnswerCounts() {
        Read read = start(1, 3);
        for (int other = 0; other < 3; other++) {
            assertThat(answer(other, read, 5)).isEmpty();
        }
        assertThat(answer(3, read, 5)).contains(completed(1));
    }

    @Test
    void aReadNamesTheLastCompletedRequest() {
        assertThat(start(1, 3).after()).isZero();
        client.invokesAll(2, "a", "b").whatever();
        client.quorumReplies(2, "B").whatever();
        client.quorumReplies(1, "A").whatever();
        assertThat(start(4, 3).after()).isEqualTo(2);
    }

    @Test
    void anAnswerFromBeforeAnEarlierOneIsAskedForAgainAlsoAtAnotherReplica() {
        answer(3, start(1, 3), 9);
        Read read = start(2, 1);
        assertThat(answer(1, read, 8)).doesNotContain(completed(2));

        timerOf(read);
        assertThat(sentTo(1)).isEqualTo(read);
        assertThat(answer(1, read, 9)).contains(completed(2));
    }

    /** Asks for a position, or polls from one. The replicas report that they have executed these positions. */
    private void watch(Optional<SequenceNumber> after, long... executed) {
        client.on(new ClientEvent.Watch(9, KeyRange.withPrefix(bytes("")), after, Duration.ZERO));
        for (int replica = 0; replica < executed.length; replica++) {
            SequenceNumber at = new SequenceNumber(executed[replica]);
            WatchReply reply = new WatchReply(
                    new ReplicaId(replica),
                    new RequestId(ClientSteps.SELF, ClientSteps.SESSION, 9),
                    new WatchReply.Report(at, List.of(), at, at));
            client.whatever()
                    .on(new ClientEvent.WatchReplyReceived(
                            client.cluster().replicaSealer(replica).seal(reply)));
        }
        assertThat(client.take()).anyMatch(ClientEffect.Watched.class::isInstance);
    }

    private void assertNeeds(long position) {
        Read read = start(20, 3);
        assertThat(answer(3, read, position - 1)).doesNotContain(completed(20));
        assertThat(answer(3, read, position)).contains(completed(20));
    }

    @Test
    void aReadSeesAWatchsStartingPositionWhichNoLiarCanRaise() {
        watch(Optional.empty(), 1000, 9, 9);
        assertNeeds(9);
    }

    @Test
    void aReadSeesTheCallersPositionIfTheReplicasHaveReachedIt() {
        watch(Optional.of(new SequenceNumber(9)), 9, 9, 9);
        assertNeeds(9);
    }

    @Test
    void aPositionOfTheCallerAndALiarBlocksNoRead() {
        watch(Optional.of(new SequenceNumber(1000)), 1000, 9, 9);
        assertThat(answer(3, start(1, 3), 9)).contains(completed(1));
    }

    private List<ClientEffect> answerFastRead(long stamp, int... replicas) {
        for (int replica : replicas) {
            client.whatever().repliesToRead(replica, 1, stamp, "v");
        }
        return client.take();
    }

    private void readFastAfterLocalAnswerAt(long position) {
        client = ClientSteps.withFastReads();
        answer(3, start(1, 3), position);
        client.reads(2, "get").whatever();
    }

    @Test
    void aReadSeesWhatAFastReadHasSeen() {
        readFastAfterLocalAnswerAt(5);
        assertThat(answerFastRead(9, 0, 1, 2)).contains(completed(2));
        assertNeeds(9);
    }

    @Test
    void aFastReadWithAnOlderStampNeedsTheReplicaThatWasAhead() {
        readFastAfterLocalAnswerAt(9);
        assertThat(answerFastRead(8, 0, 1, 2)).doesNotContain(completed(2));
        assertThat(answerFastRead(8, 3)).contains(completed(2));
    }

    @Test
    void aFastReadIsOrderedIfTheReplicaThatWasAheadDisagrees() {
        readFastAfterLocalAnswerAt(9);
        answerFastRead(8, 0, 1, 2);
        List<ClientEffect> effects = answerFastRead(9, 3);
        assertThat(effects).doesNotContain(completed(2));
        assertThat(ClientSteps.messagesIn(effects, Request.class)).hasSize(1);
    }

    @Test
    void aLargeReadIsNotRepeatedWhileItMayStillBeOnItsLink() {
        client.on(new ClientEvent.ReadLocally(
                1,
                client.cluster().config().replicas().get(3),
                bytes("x".repeat(Links.BULK_BYTES + 1)),
                Optional.empty()));
        Read read = sentTo(3);

        assertThat(ClientSteps.messagesIn(timerOf(read).take(), Read.class)).isEmpty();
        assertThat(client.probed()).containsExactly(3);
        client.answersProbe(3).whatever();
        assertThat(ClientSteps.messagesIn(timerOf(read).take(), Read.class)).containsExactly(read);
    }

    @Test
    void aTimeoutSaysWhatTheReplicaLastSaid() {
        Read read = start(1, 3);
        refuse(read, Obstacle.REPLAYING);
        client.waits(10_000).whatever();
        assertThat(timerOf(read).take())
                .contains(new ClientEffect.Fail(
                        1, Reason.TIMEOUT, Optional.of("replica 3 " + Obstacle.REPLAYING.words())));
    }

    @Test
    void aClientThatIsNotAllowedFailsAtOnce() {
        assertThat(refuse(start(1, 3), Obstacle.NOT_ALLOWED))
                .contains(new ClientEffect.Fail(
                        1, Reason.REFUSED, Optional.of("replica 3 " + Obstacle.NOT_ALLOWED.words())));
    }

    @Test
    void aNewEpochOrConnectionGetsTheReadAgainButACancelledOneIsOver() {
        Read read = start(1, 3);
        assertThat(ClientSteps.messagesIn(client.regains(3).take(), Read.class)).containsExactly(read);
        assertThat(ClientSteps.messagesIn(client.epochBegins().take(), Read.class))
                .containsExactly(read);

        client.on(new ClientEvent.Cancel(1)).whatever();
        assertThat(timerOf(read).take()).isEmpty();
        assertThat(answer(3, read, 1)).isEmpty();
    }

    @Test
    void theChoiceFollowsAKeyRotationAndAMove() {
        Read read = start(1, 3);
        assertThat(ClientSteps.messagesIn(after(change -> change.replicaKey(CHOSEN, NEW_KEY)), Read.class))
                .containsExactly(read);
        assertThat(ClientSteps.messagesIn(after(change -> change.moveReplica(CHOSEN, "localhost", 7100)), Read.class))
                .containsExactly(read);
    }

    @Test
    void theChoiceDoesNotPassToAReplacementWithTheSameNumber() {
        start(1, 3);
        assertHasLeft(after(change -> change.replaceReplica(CHOSEN, 3, "localhost", 7100, NEW_KEY)));
    }

    private static void assertHasLeft(List<ClientEffect> effects) {
        assertThat(ClientSteps.messagesIn(effects, Read.class)).isEmpty();
        assertThat(effects)
                .anyMatch(effect -> effect instanceof ClientEffect.Fail fail && fail.reason() == Reason.REFUSED);
    }

    private List<ClientEffect> after(UnaryOperator<ClusterChange> change) {
        ClusterConfig inForce = client.client().config();
        ClusterConfig next = inForce.followedBy(
                bytes(change.apply(ClusterChange.of(inForce)).next().toYaml()),
                new SequenceNumber(64L * (inForce.epoch().number() + 1)),
                Digest.sha256());
        return client.on(new ClientEvent.EpochBegan(
                        next, client.cluster().in(next).clientSealer(2)))
                .take();
    }
}
