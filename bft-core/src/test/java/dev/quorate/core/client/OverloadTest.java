package dev.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.message.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Retransmission, the congestion window and load shedding. The retransmission timeout is 100 ms, so the target is 25 ms. */
class OverloadTest {
    /** One of these fills the smallest window. */
    private static final String LARGE = "x".repeat(CongestionWindow.MIN_BYTES);

    private final ClientSteps client = ClientSteps.withManyOutstanding();

    /** The numbers of the requests that the last event sent. */
    private List<Long> sent() {
        List<Long> numbers = new ArrayList<>();
        for (ClientEffect effect : client.take()) {
            if (effect instanceof ClientEffect.Send send) {
                numbers.add(((Request) send.message().message()).id().number());
            } else if (effect instanceof ClientEffect.SendToAll send) {
                numbers.add(((Request) send.message().message()).id().number());
            }
        }
        return numbers;
    }

    private ClientSteps answer(long number) {
        return client.replies(1, number, "A").replies(2, number, "A");
    }

    private ClientSteps invokesLarge(int count) {
        return client.invokesAll(1, Collections.nCopies(count, LARGE).toArray(String[]::new));
    }

    /** Answers all requests in flight after that time, and returns how many are in flight then. */
    private int roundTrip(long millis) {
        client.waits(millis).nothingElse();
        client.client()
                .inFlight()
                .forEach(request -> answer(request.message().id().number()).whatever());
        return client.client().inFlight().size();
    }

    @Test
    void withoutAnAnswerARequestGoesToAllAgainAndAgainWithBackOff() {
        client.waits(30).invokes(1, "a").whatever();
        for (long delay : new long[] {100, 200, 400, 800, 800, 800}) {
            client.waits(delay - 1).nothingElse();
            client.waits(1).sendsToAll(1, "a").nothingElse();
        }
    }

    @Test
    void nothingIsSentAgainWhileTheOldestRequestsGetTheirResults() {
        client.invokesAll(1, "a", "b", "c", "d").whatever();
        for (int number = 1; number <= 2; number++) {
            client.waits(99).nothingElse();
            answer(number).whatever();
        }
        client.waits(99).nothingElse();
        client.waits(1).sendsToAll(3, "c").sendsToAll(4, "d").nothingElse();
    }

    @Test
    void neitherLaterResultsNorNewRequestsDelayTheRetransmission() {
        client.invokesAll(1, "a", "b").whatever().waits(99);
        answer(2).whatever();
        client.invokes(3, "c").whatever();
        client.waits(1).sendsToAll(1, "a").sendsToAll(3, "c").nothingElse();
    }

    @Test
    void progressEndsTheBackOff() {
        client.invokesAll(1, "a", "b").whatever().waits(700).whatever();
        answer(1).whatever();
        client.waits(100).sendsToAll(2, "b").nothingElse();
    }

    @Test
    void requestsThatAreAnsweredInTimeStartNoTimers() {
        int before = client.retryTimers();
        for (int number = 1; number <= 20; number++) {
            client.invokes(number, "a").whatever().waits(1);
            answer(number).whatever();
        }
        client.waits(1_000).nothingElse();
        assertThat(client.retryTimers()).isEqualTo(before);
    }

    @Test
    void theWindowDoublesWhileRequestsDoNotQueueHoweverLongTheLinksAre() {
        invokesLarge(40);
        assertThat(sent()).containsExactly(1L);
        assertThat(List.of(roundTrip(90), roundTrip(90), roundTrip(90))).containsExactly(2, 4, 8);
    }

    @Test
    void theWindowStaysAtTheTargetAndHalvesAtMostAboveIt() {
        invokesLarge(40).whatever();
        assertThat(List.of(roundTrip(5), roundTrip(5), roundTrip(5))).containsExactly(2, 4, 8);
        assertThat(List.of(roundTrip(30), roundTrip(95), roundTrip(95), roundTrip(95), roundTrip(95)))
                .containsExactly(8, 4, 2, 1, 1);
    }

    @Test
    void aWindowThatIsNotUsedDoesNotGrow() {
        for (int number = 1; number <= 10; number++) {
            client.invokes(100 + number, LARGE).whatever();
            roundTrip(5);
        }
        invokesLarge(10);
        assertThat(sent()).hasSize(3);
    }

    @Test
    void lostRequestsAreSentAgainInSlowStartAndBeforeNewOnes() {
        invokesLarge(20).whatever();
        roundTrip(5);
        roundTrip(5);
        client.waits(100).sendsToAll(4, LARGE).nothingElse();
        assertThat(client.client().inFlight()).hasSize(1);
        answer(6);
        assertThat(sent()).isEmpty();
        answer(4).sendsToAll(5, LARGE).sendsToAll(7, LARGE);
        assertThat(sent()).isEmpty();
        answer(5);
        assertThat(sent()).containsExactly(8L, 9L);
    }

    @Test
    void aLostPrimaryDoesNotBringAllLargeRequestsToAllAtOnce() {
        invokesLarge(20).whatever();
        roundTrip(5);
        client.loses(0).sendsToAll(2, LARGE).nothingElse();
    }

    @Test
    void aResultJustAfterARetransmissionIsNotTakenForTheLowestLatency() {
        invokesLarge(20).whatever().waits(100).whatever();
        assertThat(List.of(roundTrip(0), roundTrip(90))).containsExactly(2, 4);
    }

    @Test
    void theNextEpochMayHaveLongerLinks() {
        client.invokes(100, "a").whatever();
        roundTrip(1);
        client.epochBegins().whatever();
        invokesLarge(20).whatever();
        assertThat(roundTrip(90)).isEqualTo(2);
    }

    @Test
    void invocationsLeaveALongQueueInGroupsThatShareASignature() {
        client.invokesAll(1, Collections.nCopies(64 + 16 + 2, "a").toArray(String[]::new))
                .whatever();
        List<Integer> groups = new ArrayList<>();
        for (int number = 1; number <= 18; number++) {
            answer(number);
            groups.add(sent().size());
        }
        assertThat(groups.subList(0, 15)).containsOnly(0);
        assertThat(groups.subList(15, 18)).containsExactly(16, 0, 2);
    }

    /** Request 1 fills the window. Invocation 2 has waited for {@code millis} when invocation 3 comes. */
    private void queueAfter(long millis) {
        invokesLarge(2).whatever().waits(millis).whatever();
        client.invokes(3, LARGE).whatever();
    }

    @Test
    void anInvocationThatHasWaitedForHalfItsTimeIsRefusedInFavourOfANewOne() {
        queueAfter(5_001);
        answer(1).stopsTimer(-1).completes(1, "A");
        client.stopsTimer(-2).fails(2, Reason.OVERLOADED).sends(0, 2, LARGE).nothingElse();
        client.timerFires(-2).nothingElse();
    }

    @Test
    void nothingIsRefusedBeforeThat() {
        queueAfter(5_000);
        answer(1).stopsTimer(-1).completes(1, "A").sends(0, 2, LARGE);
    }

    @Test
    void afterThatTheQueueStaysShortUntilItIsEmpty() {
        queueAfter(5_001);
        client.invokesAll(4, LARGE, LARGE, LARGE, LARGE).whatever();
        answer(1).whatever().waits(60);
        answer(2).whatever().waits(41);
        client.invokes(8, LARGE).whatever();
        answer(3).stopsTimer(-4).completes(4, "A");
        client.stopsTimer(-7).fails(7, Reason.OVERLOADED).sends(0, 6, LARGE).nothingElse();

        client.invokes(9, LARGE).whatever().waits(101).whatever();
        client.invokes(10, "new").whatever();
        answer(4).whatever();
        answer(5).stopsTimer(-6).completes(6, "A").sends(0, 7, LARGE);
    }

    /** The cluster answers one request every 40 ms, in the order in which they come, and is offered three. */
    @Test
    void atThreeTimesItsCapacityAClusterGetsNothingTwiceAndAnswersInTime() {
        Deque<Long> inCluster = new ArrayDeque<>();
        List<Long> latencies = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            client.invokesAll(3L * step, LARGE, LARGE, LARGE);
            inCluster.addAll(sent());
            client.waits(40).nothingElse();
            for (ClientEffect effect : answer(inCluster.remove()).take()) {
                if (effect instanceof ClientEffect.Complete complete) {
                    latencies.add(40 * (step + 1 - complete.ticket() / 3));
                } else if (effect instanceof ClientEffect.Send send) {
                    inCluster.add(((Request) send.message().message()).id().number());
                }
            }
            assertThat(inCluster).hasSizeBetween(1, 3);
        }
        assertThat(latencies).hasSize(300).allMatch(millis -> millis < 6_000);
        assertThat(latencies.subList(200, 300)).allMatch(millis -> millis <= 240);
    }

    @Test
    void aBurstIsNotRefusedHoweverLongItTakes() {
        invokesLarge(3).whatever().waits(9_000).whatever();
        answer(1).stopsTimer(-1).completes(1, "A");
        assertThat(sent()).startsWith(2L);
    }
}
