package dev.quorate.core.client.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * Results that one replica sends whole, and the others by their digest (Castro and Liskov 1999, section 5.1). Of request 1
 * of session 7, replica 0 of four sends the whole.
 */
class LargeResultTest {
    private final ClientSteps client = ClientSteps.ofFourReplicas();

    @BeforeEach
    void invoke() {
        client.invokes(11, "a").whatever();
    }

    @Test
    void aDigestAndAWholeResultCompleteACallInEitherOrder() {
        client.repliesByDigest(1, 1, "large").repliesByDigest(3, 1, "large").nothingElse();
        completes(client.replies(0, 1, "large"));
        client.invokes(12, "b").whatever();
        // Of request 2 it is replica 1.
        client.replies(1, 2, "LARGE").repliesByDigest(0, 2, "LARGE").nothingElse();
        client.repliesByDigest(3, 2, "LARGE")
                .stopsTimer(-2)
                .completes(12, "LARGE")
                .nothingElse();
    }

    @Test
    void noOtherReplicaIsAskedWhileTheChosenOneMayStillDeliver() {
        client.quorumRepliesByDigest(1, "large").nothingElse();
        completes(client.replies(0, 1, "large"));
    }

    @Test
    @DisplayName(
            "L4 a silent replica gets as long again as the others took; then these are asked in turn, as their copies prove lost")
    void l4TheChosenReplicaIsSilent() {
        client.waits(5).quorumRepliesByDigest(1, "large").nothingElse();
        client.hedgeEndsAfter(5).sends(1, 1, "a").nothingElse();
        client.hedgeEndsAfter(10).nothingElse();
        client.hedgeEndsAfter(100).nothingElse();
        client.answersProbe(1).sends(2, 1, "a").nothingElse();
        client.hedgeEndsAfter(100).answersProbe(2).sends(3, 1, "a").nothingElse();
        client.loses(3).sends(1, 1, "a").nothingElse();
        completes(client.replies(2, 1, "large"));
    }

    @Test
    void anUnsolicitedWrongResultTriggersNoFetch() {
        client.waits(5).quorumRepliesByDigest(1, "large");

        client.repliesByDigest(3, 1, "other").nothingElse();
    }

    @Test
    void ifAReplicaHasDroppedTheResultTheNextIsAskedAtOnce() {
        client.waits(5).quorumRepliesByDigest(1, "large");
        client.hedgeEndsAfter(5).sends(1, 1, "a").nothingElse();
        RequestId id = new RequestId(ClientSteps.SELF, ClientSteps.SESSION, 1);

        client.repliesTo(1, 0, id, Result.error(Result.Outcome.NUMBER_TOO_OLD))
                .sends(2, 1, "a")
                .nothingElse();
    }

    @Test
    void aReplicaThatWasSilentIsNotWaitedForUntilItRepliesAgain() {
        client.waits(5).quorumRepliesByDigest(1, "large");
        client.hedgeEndsAfter(5).whatever().replies(1, 1, "large").whatever();
        long second = nextTurnOfReplica0(1);
        client.invokes(10 + second, "c")
                .whatever()
                .repliesByDigest(1, second, "large")
                .repliesByDigest(3, second, "large");
        client.repliesByDigest(2, second, "large").sends(2, second, "c").nothingElse();
        client.replies(0, second, "large").whatever();

        long third = nextTurnOfReplica0(second);
        client.invokes(10 + third, "d")
                .whatever()
                .repliesByDigest(1, third, "large")
                .repliesByDigest(3, third, "large");
        client.repliesByDigest(2, third, "large").nothingElse();
    }

    /** Completes small calls after request {@code last}, and returns the next request whose result replica 0 sends in full. */
    private long nextTurnOfReplica0(long last) {
        long number = last + 1;
        for (; client.chosenFor(number) != 0; number++) {
            client.invokes(10 + number, "b").whatever();
            client.quorumReplies(number, "small").whatever();
        }
        return number;
    }

    /** Otherwise all replicas would send each large result over a slow link. But one replica alone must not set that time. */
    @Test
    void theClientWaitsLongerOnceTwoReplicasHaveTakenLongToDeliver() {
        client.quorumRepliesByDigest(1, "large");
        client.waits(30).replies(0, 1, "large").whatever();
        client.invokes(12, "b")
                .whatever()
                .repliesByDigest(0, 2, "large")
                .repliesByDigest(2, 2, "large")
                .repliesByDigest(3, 2, "large");
        client.hedgeEndsAfter(0).whatever().waits(20).replies(1, 2, "large").whatever();

        client.invokes(13, "c")
                .whatever()
                .repliesByDigest(0, 3, "large")
                .repliesByDigest(1, 3, "large")
                .repliesByDigest(3, 3, "large");

        client.hedgeEndsAfter(40).sends(3, 3, "c").nothingElse();
    }

    @Test
    @DisplayName("L4 if the chosen replica lies, another is asked at once, whoever answers last")
    void l4TheChosenReplicaLies() {
        client.replies(0, 1, "lie").nothingElse();
        client.quorumRepliesByDigest(1, "large").sends(1, 1, "a").nothingElse();
        completes(client.replies(1, 1, "large"));
    }

    @Test
    @DisplayName("L4 if the chosen replica lies last, another is asked as well")
    void l4TheChosenReplicaLiesLast() {
        client.quorumRepliesByDigest(1, "large").nothingElse();
        client.replies(0, 1, "lie").sends(1, 1, "a").nothingElse();
        completes(client.replies(1, 1, "large"));
    }

    @Test
    @DisplayName("L4 if the chosen replica sends no more than the digest, another is asked")
    void l4TheChosenReplicaWithholdsTheResult() {
        client.repliesByDigest(0, 1, "large").repliesByDigest(2, 1, "large").nothingElse();
        client.repliesByDigest(1, 1, "large").sends(1, 1, "a").nothingElse();
        completes(client.replies(1, 1, "large"));
    }

    @Test
    void ifThereIsNoChannelToTheChosenReplicaAnotherIsAskedAtOnce() {
        client.loses(0).sendsToAll(1, "a").nothingElse();
        client.quorumRepliesByDigest(1, "large").sends(1, 1, "a").nothingElse();
        completes(client.replies(2, 1, "large"));
    }

    @Test
    @DisplayName("L4 neither a digest nor a whole of f liars completes anything")
    void l4OneLiarCompletesNothing() {
        client.repliesByDigest(3, 1, "lie").nothingElse();
        client.replies(3, 1, "lie").nothingElse();
        client.repliesByDigest(3, 1, "lie").nothingElse();
        client.repliesByDigest(1, 1, "large").repliesByDigest(2, 1, "large").nothingElse();
        client.replies(3, 1, "another lie").nothingElse();
        completes(client.replies(0, 1, "large"));
    }

    @Test
    void aLateDigestDoesNotReplaceTheWholeResult() {
        client.replies(0, 1, "large").nothingElse();
        client.repliesByDigest(0, 1, "large").repliesByDigest(1, 1, "large").nothingElse();
        completes(client.repliesByDigest(2, 1, "large"));
    }

    private static void completes(ClientSteps step) {
        step.stopsTimer(-1).completes(11, "large").nothingElse();
    }

    @Test
    void aChangedAnswerThatCompletesTheCallTriggersNoFetch() {
        client.quorumRepliesByDigest(1, "large");
        client.repliesByDigest(0, 1, "lie").sends(1, 1, "a");

        completes(client.replies(0, 1, "large"));
    }

    @Test
    void aRepeatedDigestIsNoChangedAnswer() {
        client.repliesByDigest(0, 1, "large")
                .repliesByDigest(3, 1, "large")
                .repliesByDigest(1, 1, "large")
                .sends(1, 1, "a");

        client.repliesByDigest(2, 1, "large").repliesByDigest(1, 1, "large").nothingElse();
    }

    @Test
    void aNewEpochForgetsWhoWasSilentAndWhoWasAsked() {
        client.quorumRepliesByDigest(1, "large");
        client.hedgeEndsAfter(0).sends(1, 1, "a").epochBegins().whatever();

        client.quorumRepliesByDigest(1, "large").nothingElse();
        client.hedgeEndsAfter(0).sends(1, 1, "a").nothingElse();
    }

    @Test
    void aResultInTimeCostsNoProbe() {
        client.waits(5).quorumRepliesByDigest(1, "large");
        completes(client.waits(4).replies(0, 1, "large"));
        assertThat(client.probed()).isEmpty();
    }

    @Test
    void aLostResultIsNotFetchedForACallerThatHasGivenUp() {
        client.waits(5).quorumRepliesByDigest(1, "large");
        client.invokes(12, "b")
                .whatever()
                .invokes(13, "c")
                .whatever()
                .timerFires(-1)
                .whatever();
        client.hedgeEndsAfter(5).sends(0, 3, "c").nothingElse();
    }

    @Test
    void probesThatAnOutageDelayedAreForgotten() {
        client.waits(5).quorumRepliesByDigest(1, "large");
        client.hedgeEndsAfter(5).whatever().hedgeEndsAfter(10).whatever();
        completes(client.replies(2, 1, "large"));
        client.waits(3_000).answersProbe(0).answersProbe(1).waits(20_000);

        client.invokes(12, "b")
                .whatever()
                .waits(5)
                .repliesByDigest(0, 2, "large")
                .repliesByDigest(2, 2, "large")
                .repliesByDigest(3, 2, "large");

        client.hedgeEndsAfter(5).sends(2, 2, "b");
    }
}
