package dev.quorate.core.client.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.InvocationException;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientParts;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.quorum.QuorumSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads that are not ordered, at the client: n = 4, f = 1, r = w = 3. */
class FastReadTest {
    private static final Answer CANNOT_READ = Answer.whole(Result.error(Result.Outcome.SERVICE_FAILED));

    private final ClientSteps client = ClientSteps.withFastReads();

    @Test
    void aReadGoesToAllAndCountsWhenThreeAgree() {
        client.reads(11, "get")
                .sendsReadToAll(1, "get")
                .startsReadTimer(1, 100)
                .startsTimer(-1, 10_000)
                .nothingElse();
        client.repliesToRead(0, 1, 5, "v").nothingElse();
        client.repliesToRead(0, 1, 5, "v").nothingElse();
        client.repliesToRead(2, 1, 5, "v").nothingElse();
        client.repliesToRead(3, 1, 5, "v")
                .stopsReadTimer(1)
                .stopsTimer(-1)
                .completes(11, "v")
                .nothingElse();
        client.repliesToRead(1, 1, 5, "v").nothingElse();
    }

    @Test
    void aNewChannelGetsTheReadsThatItsReplicaHasNotAnswered() {
        client.reads(11, "get").whatever();
        client.regains(2).sendsRead(2, 1).nothingElse();
        client.repliesToRead(2, 1, 5, "v").nothingElse();
        client.regains(2).nothingElse();
    }

    @Test
    void withoutFastReadsAReadIsOrdered() {
        ClientSteps ordering = ClientSteps.ofFourReplicas();
        ordering.reads(11, "get").startsTimer(-1, 10_000).sends(0, 1, "get").nothingElse();
    }

    /** One faulty and one correct replica gave new, and then old, while a write was incomplete. */
    private static void a10a(ClientSteps client) {
        client.reads(11, "get").whatever();
        client.repliesToRead(0, 1, 20, "new").nothingElse();
        client.repliesToRead(3, 1, 20, "new").nothingElse();
        client.reads(12, "get").whatever();
        client.repliesToRead(1, 2, 10, "old").nothingElse();
        client.repliesToRead(3, 2, 10, "old").nothingElse();
    }

    @Test
    @DisplayName("H5 (a), L5 two of four do not make a read: it would not meet the next one")
    void l5TwoRepliesAreNotEnough() {
        a10a(client);
        assertFails(FastReadTest::a10a, new ClientParts() {
            @Override
            public int readQuorum(QuorumSystem quorums) {
                return quorums.weak();
            }
        });
    }

    @Test
    @DisplayName("H5 (b), L5 equal results with different stamps do not count: the value came back")
    void l5EqualResultsOfDifferentStatesDoNotCount() {
        a10b(client);
        client.repliesToRead(1, 1, 12, "7").stopsReadTimer(1).sends(0, 1, "get").nothingElse();
        assertFails(FastReadTest::a10b, new ClientParts() {
            @Override
            public boolean agree(ReadReply one, ReadReply other) {
                return one.answer().digest().equals(other.answer().digest());
            }
        });
    }

    /** x is at 20, y at 10, z faulty; position 10 wrote 5, 11 wrote 7, which was acknowledged, and 20 wrote 5 again. */
    private static void a10b(ClientSteps client) {
        client.reads(11, "get").whatever();
        client.repliesToRead(0, 1, 20, "5").nothingElse();
        client.repliesToRead(2, 1, 10, "5").nothingElse();
        client.repliesToRead(3, 1, 20, "5").nothingElse();
    }

    private static void acknowledgement(ClientSteps client) {
        client.invokes(11, "put").whatever();
        client.replies(0, 1, "ok").nothingElse();
        client.replies(1, 1, "ok").nothingElse();
    }

    @Test
    @DisplayName("L5 with fast reads a write is acknowledged by three replicas, one of which every read meets")
    void l5AWriteWaitsForACertificateQuorum() {
        acknowledgement(client);
        client.replies(2, 1, "ok").stopsTimer(-1).completes(11, "ok").nothingElse();
        assertFails(FastReadTest::acknowledgement, new ClientParts() {
            @Override
            public int requestQuorum(QuorumSystem quorums) {
                return quorums.weak();
            }
        });
    }

    @Test
    @DisplayName("L6 a client short of replies to a write asks all, and gets them from those who executed it")
    void l6AClientShortOfRepliesAsksAll() {
        client.invokes(11, "put").whatever();
        client.replies(1, 1, "ok").nothingElse();
        client.replies(2, 1, "ok").nothingElse();
        client.retryTimerFires().sendsToAll(1, "put").nothingElse();
        client.replies(3, 1, "ok").stopsTimer(-1).completes(11, "ok").nothingElse();
    }

    @Test
    @DisplayName("L6 a read on which the replicas do not agree in time is ordered")
    void l6AReadWithoutAgreementIsOrdered() {
        client.reads(11, "get").whatever();
        disagreeOn(1).nothingElse();
        client.readTimerFires(1).stopsReadTimer(1).sends(0, 1, "get").nothingElse();
        client.repliesToRead(2, 1, 20, "new").nothingElse();
        for (int replica = 0; replica < 2; replica++) {
            client.replies(replica, 1, "new").nothingElse();
        }
        client.replies(2, 1, "new").stopsTimer(-1).completes(11, "new").nothingElse();
    }

    /** Three replicas answer and only two agree, so the read is ordered when its timer fires. */
    private ClientSteps disagreeOn(long read) {
        return client.repliesToRead(0, read, 20, "new")
                .repliesToRead(1, read, 10, "old")
                .repliesToRead(3, read, 20, "new");
    }

    @Test
    void aReadThatTooFewHaveAnsweredIsRepeatedToTheOthersUntilItsDeadline() {
        ClientSteps repeating = ClientSteps.withFastReads();
        repeating.reads(11, "get").whatever().repliesToRead(0, 1, 20, "new").repliesToRead(1, 1, 20, "new");

        repeating
                .waits(9_999)
                .readTimerFires(1)
                .sendsRead(2, 1)
                .sendsRead(3, 1)
                .startsReadTimer(1, 100)
                .nothingElse();
        repeating
                .waits(1)
                .readTimerFires(1)
                .stopsReadTimer(1)
                .stopsTimer(-1)
                .fails(11, InvocationException.Reason.TIMEOUT)
                .nothingElse();
    }

    @Test
    void aReadThatEnoughHaveAnsweredIsNotRepeated() {
        ClientSteps repeating = ClientSteps.withFastReads();
        repeating.reads(11, "get").whatever().repliesToRead(0, 1, 20, "new").repliesToRead(1, 1, 20, "new");

        repeating
                .repliesToRead(2, 1, 10, "old")
                .readTimerFires(1)
                .stopsReadTimer(1)
                .sends(0, 1, "get")
                .nothingElse();
    }

    @Test
    void readsSkipTheFastPathAfterTwoFailuresButNotAfterOne() {
        client.reads(11, "get").whatever();
        disagreeOn(1).readTimerFires(1).whatever();
        client.reads(12, "get").sendsReadToAll(2, "get").whatever();
        client.reads(13, "get").sendsReadToAll(3, "get").whatever();
        // Replica 2 was silent, so this read fails without its timer.
        disagreeOn(2).stopsReadTimer(2).whatever();

        assertThat(ClientSteps.messagesIn(client.reads(14, "get").take(), Read.class))
                .isEmpty();
    }

    @Test
    void aReadThatCannotSucceedAnyMoreIsOrderedAtOnce() {
        client.reads(11, "get").whatever();
        client.repliesToRead(0, 1, 1, "a").nothingElse();
        client.repliesToRead(1, 1, 2, "b").nothingElse();
        client.repliesToRead(2, 1, 3, "c").stopsReadTimer(1).sends(0, 1, "get").nothingElse();
    }

    @Test
    void aReadThatTheServiceCannotServeIsOrderedAtOnce() {
        client.reads(11, "get").whatever();
        client.repliesToRead(0, 1, 1, CANNOT_READ).nothingElse();
        client.repliesToRead(1, 1, 1, CANNOT_READ)
                .stopsReadTimer(1)
                .sends(0, 1, "get")
                .nothingElse();
    }

    /** Replica 0 has restarted, and may not answer yet; one that is faulty could say the same. */
    @Test
    void oneReplicaThatCannotReadHoldsNothingUp() {
        client.reads(11, "get").whatever();
        client.repliesToRead(0, 1, 1, CANNOT_READ).nothingElse();
        client.repliesToRead(1, 1, 5, "v").nothingElse();
        client.repliesToRead(2, 1, 5, "v").nothingElse();
        client.repliesToRead(3, 1, 5, "v")
                .stopsReadTimer(1)
                .stopsTimer(-1)
                .completes(11, "v")
                .nothingElse();
    }

    @Test
    void aReadForWhichTooFewReplicasAreLeftIsOrderedAtOnce() {
        client.reads(11, "get").whatever();
        client.repliesToRead(0, 1, 1, CANNOT_READ).nothingElse();
        client.loses(3).stopsReadTimer(1).sends(0, 1, "get").nothingElse();
        client.reads(12, "get").whatever();
        client.repliesToRead(0, 2, 1, CANNOT_READ)
                .stopsReadTimer(2)
                .sends(0, 2, "get")
                .nothingElse();
    }

    @Test
    void withoutEnoughChannelsAReadIsOrderedFromTheStart() {
        client.loses(2).nothingElse();
        client.loses(3).nothingElse();
        client.reads(11, "get").startsTimer(-1, 10_000).sends(0, 1, "get").nothingElse();
        client.regains(3).sends(3, 1, "get").nothingElse();
        client.reads(12, "get").sendsReadToAll(1, "get").whatever();
    }

    @Test
    @DisplayName("L4 of a large result the whole has to be there, and fit its digests")
    void l4DigestsAloneDoNotCompleteALargeRead() {
        Answer digest = Answer.byDigest(Result.ok(ClientSteps.bytes("large")));
        client.reads(11, "get").whatever();
        for (int replica = 1; replica < 4; replica++) {
            client.repliesToRead(replica, 1, 5, digest).nothingElse();
        }
        client.repliesToRead(0, 1, 5, "large")
                .stopsReadTimer(1)
                .stopsTimer(-1)
                .completes(11, "large")
                .nothingElse();
        client.reads(12, "get").whatever();
        client.repliesToRead(1, 2, 5, "lie").nothingElse();
        for (int replica = 2; replica < 4; replica++) {
            client.repliesToRead(replica, 2, 5, digest).nothingElse();
        }
        client.repliesToRead(0, 2, 5, digest)
                .stopsReadTimer(2)
                .sends(0, 1, "get")
                .whatever();
    }

    @Test
    void aReadEndsAtItsDeadlineAndIsNotOrderedAfterIt() {
        client.reads(11, "get").whatever();
        client.waits(10_000)
                .timerFires(-1)
                .fails(11, InvocationException.Reason.TIMEOUT)
                .nothingElse();
        client.readTimerFires(1).stopsReadTimer(1).nothingElse();
        client.repliesToRead(0, 1, 5, "v").nothingElse();
    }

    @Test
    void theDeadlineOfAReadThatIsOrderedIsThatOfTheCall() {
        client.reads(11, "get").whatever();
        disagreeOn(1).readTimerFires(1).stopsReadTimer(1).sends(0, 1, "get").nothingElse();
        client.timerFires(-1).fails(11, InvocationException.Reason.TIMEOUT).nothingElse();
    }

    @Test
    void moreReadsThanMayBeUnderWayAreOrdered() {
        client.reads(11, "a").whatever();
        client.reads(12, "b").whatever();
        client.reads(13, "c").startsTimer(-3, 10_000).sends(0, 1, "c").nothingElse();
    }

    @Test
    void l1RepliesToTheReadsOfOthersDoNotCount() {
        Answer answer = Answer.whole(Result.ok(ClientSteps.bytes("v")));
        client.reads(11, "get").whatever();

        for (int replica = 0; replica < 4; replica++) {
            client.repliesToRead(replica, new RequestId(new ClientId(3), ClientSteps.SESSION, 1), 5, answer);
            client.repliesToRead(replica, new RequestId(ClientSteps.SELF, 8, 1), 5, answer)
                    .nothingElse();
        }
    }

    @Test
    void theLastReplicaGetsAsLongAgainAsTheOthersTook() {
        client.reads(11, "get").whatever().waits(7);
        client.repliesToRead(0, 1, 4, CANNOT_READ).repliesToRead(1, 1, 5, "v").repliesToRead(2, 1, 5, "v");

        client.hedgeEndsAfter(7).stopsReadTimer(1).sends(0, 1, "get").nothingElse();
    }

    @Test
    void aShortReadThatHasMetAWriteWaitsOnlyAQuarterLonger() {
        client.reads(11, "get").whatever().waits(8);
        disagreeOn(1).hedgeEndsAfter(2).stopsReadTimer(1).sends(0, 1, "get").nothingElse();
    }

    @ParameterizedTest
    @CsvSource({"nothing, 1", "the read, 0", "the request, 0"})
    void aReplicaThatWasLateIsAwaitedAgainOnlyAfterItHasReplied(String repliesTo, int orderedAtOnce) {
        readNeedsReplica3(1).readTimerFires(1).whatever();
        if (repliesTo.equals("the read")) {
            client.repliesToRead(3, 1, 5, "v");
        } else if (repliesTo.equals("the request")) {
            client.replies(3, 1, "v");
        }

        assertThat(ClientSteps.messagesIn(readNeedsReplica3(2).take(), Request.class))
                .hasSize(orderedAtOnce);
    }

    private ClientSteps readNeedsReplica3(long number) {
        client.reads(10 + number, "get").sendsReadToAll(number, "get").whatever();
        return client.repliesToRead(0, number, 4, "old")
                .repliesToRead(1, number, 5, "v")
                .repliesToRead(2, number, 5, "v");
    }

    /** Makes one call, whose fast read succeeds or fails if it is tried. Returns whether it was. */
    private boolean triesFastRead(long ticket, String operation, boolean succeeds) {
        List<ClientEffect> effects =
                new ArrayList<>(client.reads(ticket, operation).take());
        Optional<Read> read = sent(effects, Read.class);
        for (int replica = 0; read.isPresent() && replica < 4; replica++) {
            client.repliesToRead(replica, read.get().id().number(), succeeds ? 5 : replica, "v");
            effects.addAll(client.take());
        }
        sent(effects, Request.class)
                .map(request -> request.id().number())
                .ifPresent(number -> client.quorumReplies(number, "v").whatever());
        return read.isPresent();
    }

    private static <M> Optional<M> sent(List<ClientEffect> effects, Class<M> type) {
        return ClientSteps.messagesIn(effects, type).stream().findFirst();
    }

    @Test
    void aHotKeyLeavesOtherKeysOnTheFastPath() {
        LongStream.rangeClosed(1, 200).forEach(ticket -> triesFastRead(ticket, "hot", false));

        assertThat(triesFastRead(201, "quiet", true)).isTrue();
        assertThat(triesFastRead(202, "hot", false)).isFalse();
    }

    @ParameterizedTest(name = "{0} operations")
    @ValueSource(ints = {1, 1000})
    void repeatedFailuresBackOffFromTheFastPath(int operations) {
        assertThat(LongStream.rangeClosed(1, 200)
                        .filter(ticket -> triesFastRead(ticket, "get " + ticket % operations, false)))
                .containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 64L, 128L, 192L);
        assertThat(LongStream.rangeClosed(201, 258)
                        .filter(ticket -> triesFastRead(ticket, "get " + ticket % operations, true)))
                .containsExactly(256L, 257L, 258L);
    }

    @Test
    void b3AReplicasFirstReplyToAReadStands() {
        client.reads(11, "get").whatever();
        client.repliesToRead(0, 1, 4, "old").repliesToRead(1, 1, 5, "v").repliesToRead(2, 1, 5, "v");

        client.repliesToRead(0, 1, 5, "v").nothingElse();
    }

    @Test
    void l5DifferentResultsWithOneStampDoNotCount() {
        client.reads(11, "get").whatever();

        client.repliesToRead(0, 1, 5, "lie")
                .repliesToRead(1, 1, 5, "v")
                .repliesToRead(2, 1, 5, "v")
                .nothingElse();
    }

    @Test
    void anErrorCompletesNoReadWhateverTheQuorum() {
        ClientSteps trusting = ClientSteps.withFastReads(new ClientParts() {
            @Override
            public int readQuorum(QuorumSystem quorums) {
                return 1;
            }
        });
        trusting.reads(11, "get").whatever();

        trusting.repliesToRead(0, 1, 1, CANNOT_READ).nothingElse();
    }

    @Test
    void aReadThatHasTimedOutIsNotCompletedLater() {
        client.reads(11, "a").whatever().reads(12, "b").whatever();
        client.timerFires(-2).fails(12, InvocationException.Reason.TIMEOUT).nothingElse();

        client.repliesToRead(0, 2, 5, "v").repliesToRead(1, 2, 5, "v");
        client.repliesToRead(2, 2, 5, "v").stopsReadTimer(2).nothingElse();
        client.readTimerFires(2).nothingElse();
    }

    @Test
    void aReadThatCannotBeOrderedEitherFailsOnce() {
        client.readsIndependently(11, "get").whatever();
        for (int i = 0; i < 65 * ClientSteps.MAX_OUTSTANDING; i++) {
            client.invokes(100 + i, "a").whatever();
        }

        disagreeOn(1)
                .readTimerFires(1)
                .stopsReadTimer(1)
                .stopsTimer(-1)
                .fails(11, InvocationException.Reason.OVERLOADED)
                .nothingElse();
    }

    @Test
    void r3AReadOfTheLastEpochIsOrderedInTheNext() {
        client.reads(11, "get").whatever();

        client.epochBegins().stopsReadTimer(1).sends(1, 1, "get").nothingElse();
    }

    private static void assertFails(Consumer<ClientSteps> history, ClientParts broken) {
        assertThatThrownBy(() -> history.accept(ClientSteps.withFastReads(broken)))
                .as("with its rule taken out")
                .isInstanceOf(AssertionError.class);
    }

    @Test
    void aLargeReadIsRepeatedOnlyToAReplicaThatHasAnsweredAProbe() {
        ClientSteps repeating = ClientSteps.withFastReads();
        repeating.reads(11, "r".repeat(20_000)).whatever().repliesToRead(0, 1, 5, "v");
        repeating.readTimerFires(1).startsReadTimer(1, 100).nothingElse();
        assertThat(repeating.probed()).containsExactly(1, 2, 3);
        assertThat(repeating.answersProbe(2).readTimerFires(1).take())
                .filteredOn(ClientEffect.Send.class::isInstance)
                .extracting(effect -> ((ClientEffect.Send) effect).to().value())
                .containsExactly(2);
    }
}
