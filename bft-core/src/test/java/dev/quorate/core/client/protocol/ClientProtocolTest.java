package dev.quorate.core.client.protocol;

import static dev.quorate.core.client.ClientSteps.MAX_OUTSTANDING;
import static dev.quorate.core.client.ClientSteps.SELF;
import static dev.quorate.core.client.ClientSteps.SESSION;
import static dev.quorate.core.client.ClientSteps.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientRules;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The client's side (Castro and Liskov 1999, section 4.1), step by step; f = 1 unless a test says otherwise. */
class ClientProtocolTest {
    private final ClientSteps client = ClientSteps.ofFourReplicas();

    @Test
    void aRequestSaysHowManyResultsAreStillNeeded() {
        ClientSteps deep = ClientSteps.withManyOutstanding().invokesAll(1, "a", "b", "c");
        assertThat(spans(deep)).containsExactly(1, 2, 3);
        deep.quorumReplies(2, "B").whatever();
        assertThat(spans(deep.invokes(4, "d"))).containsExactly(4);
        deep.quorumReplies(1, "A").whatever();
        assertThat(spans(deep.invokes(5, "e"))).containsExactly(3);
    }

    private static List<Integer> spans(ClientSteps steps) {
        return ClientSteps.messagesIn(steps.take(), Request.class).stream()
                .map(Request::span)
                .toList();
    }

    @Test
    void groupedInvocationsAreSentTogether() {
        client.invokesAll(11, "a", "b")
                .startsTimer(-1, 10_000)
                .startsTimer(-2, 10_000)
                .sends(0, 1, "a")
                .sends(0, 2, "b")
                .nothingElse();
    }

    @Test
    void aCancelledInvocationThatWaitsIsNeverSent() {
        client.invokesAll(11, "a", "b", "c", "d").whatever();
        client.on(new ClientEvent.Cancel(13)).stopsTimer(-3).nothingElse();
        client.quorumReplies(1, "A")
                .stopsTimer(-1)
                .completes(11, "A")
                .sends(0, 3, "d")
                .nothingElse();
    }

    @Test
    void aCancelledInvocationThatWasSentGoesOn() {
        client.invokes(11, "a").whatever();
        client.on(new ClientEvent.Cancel(11)).stopsTimer(-1).nothingElse();
        client.waits(100).sendsToAll(1, "a").nothingElse();
    }

    @Test
    void theRestOfTheQueueStartsIfItFitsAfterACancellation() {
        ClientSteps busy = ClientSteps.withDeepPipeline(false);
        busy.invokesAll(1, Collections.nCopies(66, "a").toArray(String[]::new)).whatever();
        busy.quorumReplies(1, "A").stopsTimer(-1).completes(1, "A").nothingElse();

        busy.on(new ClientEvent.Cancel(65)).stopsTimer(-65).sends(0, 65, "a").nothingElse();
    }

    @Test
    void aRequestGoesToThePrimaryFirst() {
        client.invokes(11, "a").startsTimer(-1, 10_000).sends(0, 1, "a").nothingElse();
    }

    @Test
    void aResultCountsWhenAQuorumSaysTheSame() {
        client.invokes(11, "a").whatever();
        client.replies(1, 1, "A").replies(0, 1, "A").nothingElse();
        client.replies(3, 1, "A").stopsTimer(-1).completes(11, "A").nothingElse();
        client.replies(2, 1, "A").nothingElse();
    }

    @Test
    void twoAgainstTwoGivesNoResultAndBlamesNobody() {
        client.invokesAll(11, "a", "b", "c").whatever();
        client.replies(0, 1, "80")
                .replies(2, 1, "90")
                .replies(1, 1, "80")
                .replies(3, 1, "90")
                .nothingElse();

        assertThat(timeoutOf(1).orElseThrow()).contains("disagree about this call", "[0, 1] against [2, 3]");
        assertThat(timeoutOf(2).orElseThrow()).as("was sent").contains("disagree about an earlier call");
        assertThat(timeoutOf(3).orElseThrow()).as("was queued").contains("disagree about an earlier call");
        assertThat(client.liars()).isEmpty();
    }

    @Test
    void missingAndForgottenResultsAreNoDisagreement() {
        client.invokesAll(11, "a", "b").whatever();
        client.replies(0, 1, "A").replies(1, 1, "A").replies(0, 2, "B").replies(1, 2, "another");
        client.repliesTo(2, 0, new RequestId(SELF, SESSION, 1), Result.error(Result.Outcome.NUMBER_TOO_OLD));

        assertThat(timeoutOf(1)).isEmpty();
    }

    /** What the client knows about why that call has timed out. */
    private Optional<String> timeoutOf(long call) {
        ClientEffect.Fail failure =
                (ClientEffect.Fail) client.timerFires(-call).take().getFirst();
        assertThat(failure.reason()).isEqualTo(Reason.TIMEOUT);
        return failure.why();
    }

    @Test
    @DisplayName("L4: one lying replier of four cannot make up a result, first or last")
    void l4OneLiarOfFour() {
        client.invokes(11, "a").whatever();
        client.replies(2, 1, "lie").nothingElse();
        client.replies(0, 1, "A").replies(3, 1, "A").nothingElse();
        client.replies(2, 1, "another lie").nothingElse();
        client.replies(1, 1, "A").stopsTimer(-1).completes(11, "A").nothingElse();
    }

    @Test
    @DisplayName("L4: f lying repliers that agree are not enough; a quorum is five of seven")
    void l4TwoLiarsOfSeven() {
        ClientSteps seven = ClientSteps.ofSevenReplicas();
        seven.invokes(11, "a").whatever();
        seven.replies(5, 1, "lie").nothingElse();
        seven.replies(6, 1, "lie").nothingElse();
        for (int replica = 0; replica < 4; replica++) {
            seven.replies(replica, 1, "A").nothingElse();
        }
        seven.replies(4, 1, "A").stopsTimer(-1).completes(11, "A").nothingElse();
    }

    @Test
    @DisplayName("N7: a client that loses its channel to the primary sends to all at once")
    void n7WithoutAChannelToThePrimaryRequestsGoToAll() {
        client.invokes(11, "a").startsTimer(-1, 10_000).sends(0, 1, "a").whatever();
        client.loses(2).nothingElse();
        client.loses(0).sendsToAll(1, "a").nothingElse();
        client.invokes(12, "b").startsTimer(-2, 10_000).sendsToAll(2, "b").whatever();
        client.regains(0).sends(0, 1, "a").sends(0, 2, "b").nothingElse();
        client.quorumReplies(1, "A").whatever();
        client.invokes(13, "c").startsTimer(-3, 10_000).sends(0, 3, "c").whatever();
    }

    @Test
    @DisplayName("B3: a replica that says the same twice counts once")
    void b3ARepeatedReplyCountsOnce() {
        client.invokes(11, "a").whatever();
        client.replies(1, 1, "A").nothingElse();
        client.replies(1, 1, "A").nothingElse();
        client.replies(1, 5, 1, "A").nothingElse();
    }

    @Test
    void aReplicasLatestReplyCounts() {
        client.invokes(11, "a").whatever();
        client.replies(1, 1, "old").nothingElse();
        client.replies(1, 1, "A").nothingElse();
        client.replies(2, 1, "old").replies(0, 1, "old").nothingElse();
        client.replies(0, 1, "A").nothingElse();
        client.replies(3, 1, "A").stopsTimer(-1).completes(11, "A").nothingElse();
    }

    @Test
    @DisplayName("L4: a replica that answers something else than a quorum is named, also if it is late")
    void l4AWrongAnswerIsReported() {
        client.invokes(11, "a").whatever();
        client.replies(3, 1, "B").replies(0, 1, "A").replies(2, 1, "A").nothingElse();
        assertThat(client.liars()).isEmpty();
        client.replies(1, 1, "A").whatever();
        assertThat(client.liars()).containsExactly(new ReplicaId(3));
        client.replies(2, 1, "C").nothingElse();
        assertThat(client.liars()).containsExactly(new ReplicaId(3), new ReplicaId(2));
    }

    @Test
    void aReplicaThatHasForgottenAResultIsNotReported() {
        RequestId request = new RequestId(SELF, SESSION, 1);
        client.invokes(11, "a").whatever();
        client.repliesTo(3, 0, request, Result.error(Result.Outcome.NUMBER_TOO_OLD))
                .nothingElse();
        client.replies(0, 1, "A").replies(2, 1, "A").nothingElse();
        client.replies(1, 1, "A").whatever();
        client.repliesTo(2, 0, request, Result.error(Result.Outcome.SESSION_EVICTED))
                .nothingElse();
        assertThat(client.liars()).isEmpty();
    }

    @Test
    void anErrorIsAResultLikeAnyOther() {
        RequestId request = new RequestId(SELF, SESSION, 1);
        Result error = Result.error(Result.Outcome.SERVICE_FAILED);
        client.invokes(11, "a").whatever();
        client.repliesTo(0, 0, request, error).repliesTo(3, 0, request, error).nothingElse();
        client.repliesTo(1, 0, request, Result.ok(bytes(""))).nothingElse();
        client.repliesTo(2, 0, request, error)
                .stopsTimer(-1)
                .completes(11, error)
                .nothingElse();
    }

    @Test
    @DisplayName("L1: replies for another session, another client or another number do not count")
    void l1RepliesToOtherRequestsDoNotCount() {
        client.invokes(11, "a").whatever();
        for (int replica = 0; replica < 4; replica++) {
            Result result = Result.ok(bytes("A"));
            client.repliesTo(replica, 0, new RequestId(SELF, SESSION - 1, 1), result)
                    .nothingElse();
            client.repliesTo(replica, 0, new RequestId(new ClientId(3), SESSION, 1), result)
                    .nothingElse();
            client.repliesTo(replica, 0, new RequestId(SELF, SESSION, 2), result)
                    .nothingElse();
        }
        assertThat(client.client().view()).isEqualTo(View.ZERO);
    }

    @Test
    void aTimerThatFiresLateIsIgnored() {
        client.invokes(11, "a").whatever();
        client.quorumReplies(1, "A").whatever();
        client.retryTimerFires().nothingElse();
        client.timerFires(-1).nothingElse();
        client.timerFires(-99).nothingElse();
    }

    @Test
    @DisplayName("An invocation that timed out fails once; its request is still sent, and later ones go on")
    void aTimeoutDoesNotBlockLaterCalls() {
        client.invokes(11, "a").whatever();
        client.timerFires(-1).fails(11, Reason.TIMEOUT).nothingElse();
        client.timerFires(-1).nothingElse();
        client.retryTimerFires().sendsToAll(1, "a").nothingElse();

        client.invokes(12, "b").startsTimer(-2, 10_000).sends(0, 2, "b").nothingElse();
        client.quorumReplies(1, "A").nothingElse();
        client.quorumReplies(2, "B").stopsTimer(-2).completes(12, "B").nothingElse();
    }

    @Test
    @DisplayName("L3: no more than W_c requests are outstanding, counted from the oldest")
    void l3TheWindowOfASessionIsKept() {
        client.invokes(11, "a").whatever();
        client.invokes(12, "b").startsTimer(-2, 10_000).sends(0, 2, "b").nothingElse();
        client.invokes(13, "c").startsTimer(-3, 10_000).nothingElse();

        // The second completes, but the first does not: the replicas' window has not moved.
        client.quorumReplies(2, "B").stopsTimer(-2).completes(12, "B").nothingElse();
        client.quorumReplies(1, "A")
                .stopsTimer(-1)
                .completes(11, "A")
                .sends(0, 3, "c")
                .nothingElse();
    }

    @Test
    void aWaitingInvocationKeepsItsDeadlineWhenItIsSent() {
        client.invokes(11, "a").whatever();
        client.invokes(12, "b").whatever();
        client.invokes(13, "c").whatever();
        client.quorumReplies(1, "A").whatever();
        client.timerFires(-3).fails(13, Reason.TIMEOUT).nothingElse();
        client.quorumReplies(3, "C").nothingElse();
    }

    @Test
    @DisplayName("An invocation whose time is over while it waits is never sent, and leaves no gap in the session")
    void aWaitingInvocationTimesOut() {
        client.invokes(11, "a").whatever();
        client.invokes(12, "b").whatever();
        client.invokes(13, "c").whatever();
        client.invokes(14, "d").whatever();
        client.timerFires(-3).fails(13, Reason.TIMEOUT).nothingElse();
        client.quorumReplies(1, "A")
                .stopsTimer(-1)
                .completes(11, "A")
                .sends(0, 3, "d")
                .nothingElse();
    }

    @Test
    @DisplayName("The waiting queue is bounded: 64 for each that may be outstanding, and not one more")
    void theWaitingQueueIsBounded() {
        int bound = MAX_OUTSTANDING + 64 * MAX_OUTSTANDING;
        for (int ticket = 1; ticket <= bound; ticket++) {
            client.invokes(ticket, "a").whatever();
        }
        client.invokes(bound + 1, "a").fails(bound + 1, Reason.OVERLOADED).nothingElse();

        client.quorumReplies(1, "A").whatever();
        client.invokes(bound + 2, "a").startsTimer(-(bound + 2), 10_000).nothingElse();
        client.invokes(bound + 3, "a").fails(bound + 3, Reason.OVERLOADED).nothingElse();
    }

    @Test
    void aViewIsBelievedWhenTwoReplicasHaveReachedIt() {
        client.invokes(11, "a").whatever();
        client.replies(1, 5, 1, "A").nothingElse();
        assertThat(client.client().view()).isEqualTo(View.ZERO);
        client.replies(2, 6, 1, "A").whatever();
        assertThat(client.client().view()).isEqualTo(new View(5));
        client.invokes(12, "b").startsTimer(-2, 10_000).sends(1, 2, "b").whatever();
    }

    @Test
    @DisplayName("V2: one replica that names a huge view is not believed, nor one that stays behind")
    void v2OneReplicaCannotMoveTheViewOrHoldItBack() {
        for (int number = 1; number <= 3; number++) {
            client.invokes(10 + number, "a").whatever();
            client.replies(3, 1L << 60, number, "A").nothingElse();
            client.replies(0, 0, number, "A").nothingElse();
            client.replies(1, 1, number, "A").whatever();
            client.replies(2, 1, number, "A").nothingElse();
            assertThat(client.client().view()).isEqualTo(new View(1));
        }
        client.replies(1, 0, 3, "A").nothingElse();
        client.replies(2, 0, 3, "A").nothingElse();
        assertThat(client.client().view()).as("a view never goes back").isEqualTo(new View(1));
    }

    @Test
    void repliesThatDisagreeMoveTheViewAllTheSame() {
        client.invokes(11, "a").whatever();
        client.replies(1, 5, 1, "A").nothingElse();
        client.replies(2, 5, 1, "B").sends(1, 1, "a").nothingElse();
        assertThat(client.client().view()).isEqualTo(new View(5));
        client.retryTimerFires().sendsToAll(1, "a").nothingElse();
    }

    @Test
    void l3GroupedInvocationsRespectTheWindow() {
        client.invokesAll(11, "a", "b", "c")
                .startsTimer(-1, 10_000)
                .startsTimer(-2, 10_000)
                .startsTimer(-3, 10_000);

        client.sends(0, 1, "a").sends(0, 2, "b").nothingElse();
    }

    @Test
    void r3InTheNextEpochRequestsAreSentAgainAndEarlierRepliesDoNotCount() {
        client.loses(1).invokesAll(11, "a", "b", "c").whatever();
        client.replies(0, 7, 1, "A").nothingElse();

        client.epochBegins()
                .sendsToAll(1, "a")
                .sendsToAll(2, "b")
                .sends(1, 3, "c")
                .nothingElse();

        client.replies(2, 7, 1, "A").nothingElse();
        assertThat(client.client().view()).isEqualTo(new View(1));
        client.replies(1, 1, "A").nothingElse();
        client.replies(3, 1, "A").stopsTimer(-1).completes(11, "A").nothingElse();
    }

    @Test
    void aLateReplyDoesNotLowerThePresumedView() {
        client.replies(1, 5, 1, "A").replies(1, 2, 1, "A").replies(2, 5, 1, "A");

        assertThat(client.client().view()).isEqualTo(new View(5));
    }

    @Test
    void wrongAnswersAreRecognisedForAsManyRequestsAsMayBeOutstanding() {
        for (int number = 1; number <= 3; number++) {
            client.invokes(number, "a").whatever();
            client.quorumReplies(number, "A").whatever();
        }

        client.replies(2, 1, "lie").replies(3, 2, "lie");

        assertThat(client.liars()).containsExactly(new ReplicaId(3));
    }

    @Test
    void aReplicaThatStillHasAResultIsNotReported() {
        RequestId request = new RequestId(SELF, SESSION, 1);
        Result forgotten = Result.error(Result.Outcome.NUMBER_TOO_OLD);
        client.invokes(11, "a").whatever();
        client.quorumReplies(request, forgotten).whatever();

        client.replies(0, 1, "A");

        assertThat(client.liars()).isEmpty();
    }

    @Test
    void aClientListensToAnswersOnly() {
        ClientRules rules = new ClientRules(ConfigAndKeys.pbft(4).config());
        for (MessageType type : MessageType.values()) {
            boolean answer = type == MessageType.REPLY
                    || type == MessageType.READ_REPLY
                    || type == MessageType.PROOF_REPLY
                    || type == MessageType.BACKUP_PART
                    || type == MessageType.ANSWER_PART
                    || type == MessageType.WATCH_REPLY
                    || type == MessageType.INSPECTION;
            assertThat(rules.violation(SomeMessage.of(type)).isEmpty())
                    .as("%s", type)
                    .isEqualTo(answer);
        }
        assertThat(rules.violation(SomeMessage.of(MessageType.PRE_PREPARE))).contains(RejectionReason.NOT_PERMITTED);
    }
}
