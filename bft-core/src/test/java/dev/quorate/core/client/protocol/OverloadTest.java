package dev.quorate.core.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.smr.policy.link.CongestionWindow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Retransmission, the congestion window and load shedding. The retransmission timeout is 100 ms, and so is the target. */
class OverloadTest {
    /** One of these fills the smallest window. */
    private static final String LARGE = "x".repeat(CongestionWindow.MIN_BYTES);

    private final ClientSteps client = ClientSteps.withDeepPipeline(false);

    private final Set<Long> answered = new HashSet<>();

    private List<Long> inFlight() {
        return client.sentSinceTimeout().stream()
                .filter(number -> !answered.contains(number))
                .toList();
    }

    /** The numbers of the requests that the last event sent. */
    private List<Long> sent() {
        return ClientSteps.messagesIn(client.take(), Request.class).stream()
                .map(request -> request.id().number())
                .toList();
    }

    private ClientSteps answer(long number) {
        answered.add(number);
        return client.quorumReplies(number, "A");
    }

    private ClientSteps invokesLarge(int count) {
        return client.invokesAll(1, Collections.nCopies(count, LARGE).toArray(String[]::new));
    }

    /** Answers all requests in flight after that time, and returns how many are in flight then. */
    private int roundTrip(long millis) {
        client.waits(millis).nothingElse();
        inFlight().forEach(request -> answer(request).whatever());
        return inFlight().size();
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
        client.invokes(1, "a").whatever();
        for (int number = 1; number <= 5; number++) {
            client.invokes(number + 1, "a").whatever().waits(99).nothingElse();
            answer(number).whatever();
        }
        client.waits(333).nothingElse(); // Twice the usual time, which has grown to 167 ms.
        client.waits(1).sendsToAll(6, "a").nothingElse();
    }

    /** Otherwise a faulty primary could order one request for each timeout, and the backups would never see the others wait. */
    @Test
    void resultsThatTrickleInDelayTheRetransmissionByOneTimeoutAtMost() {
        client.invokesAll(1, "a", "b", "c", "d").whatever();
        for (int number = 1; number <= 2; number++) {
            client.waits(number == 1 ? 99 : 197).nothingElse();
            answer(number).whatever();
        }
        // The timeout is 296 ms by now, and the requests were sent 296 ms ago.
        client.waits(295).nothingElse();
        client.waits(2).sendsToAll(3, "c").sendsToAll(4, "d").nothingElse();
    }

    @Test
    void theFirstResultsAfterALongOutageCauseNoRetransmission() {
        client.invokesAll(1, "a", "b", "c").whatever().waits(1_400).whatever();
        answer(1).whatever();
        answer(2).whatever();
        client.waits(99).nothingElse();
    }

    /** Replica 3 is connected, but silent. It is the one to send one result in four in full. */
    @Test
    void aReplicaThatWithholdsLargeResultsDoesNotCloseTheWindow() {
        invokesLarge(64);
        Deque<Long> inCluster = new ArrayDeque<>(sent());
        List<Long> withheld = new ArrayList<>();
        while (!inCluster.isEmpty()) {
            long number = inCluster.remove();
            if (client.chosenFor(number) == 3) {
                withheld.add(number);
                client.repliesByDigest(0, number, "A")
                        .repliesByDigest(1, number, "A")
                        .repliesByDigest(2, number, "A");
            } else {
                answer(number);
            }
            inCluster.addAll(sent());
        }
        assertThat(withheld).hasSize(16);

        client.waits(900).nothingElse();
        assertThat(withheld)
                .map(number -> (ClientEffect.Send)
                        client.fires(ClientTimer.Kind.WHOLE, number).take().get(0))
                .extracting(send -> send.to().value())
                .as("those that replied share the work")
                .containsOnly(0, 1, 2);
        withheld.forEach(number -> client.replies(1, number, "A").whatever());
        invokesLarge(64);
        assertThat(sent()).hasSizeGreaterThan(16);
    }

    @Test
    void aRequestWhoseLargeResultIsMissingIsSentAgainInTheNextEpoch() {
        invokesLarge(2).whatever();
        client.quorumRepliesByDigest(1, "A").whatever();
        client.epochBegins().sendsToAll(1, LARGE).nothingElse();
        answer(1);
        assertThat(sent()).containsExactly(2L);
    }

    @Test
    void neitherLaterResultsNorNewRequestsDelayTheRetransmission() {
        client.invokesAll(1, "a", "b").whatever().waits(99);
        answer(2).whatever();
        client.invokes(3, "c").whatever();
        client.waits(1).sendsToAll(1, "a").sendsToAll(3, "c").nothingElse();
    }

    /** Replicas that are still installing the epoch's first state may not answer what the client sends at once. */
    @Test
    void aNewEpochEndsTheBackOff() {
        client.invokes(1, "a").whatever().waits(750).whatever();
        client.epochBegins().sendsToAll(1, "a").nothingElse();
        client.waits(99).nothingElse();
        client.waits(1).sendsToAll(1, "a").nothingElse();
    }

    /** Otherwise a faulty replica that ends epoch after epoch would leave only the copies that replicas may miss. */
    @Test
    void newEpochsDoNotDelayTheRetransmission() {
        client.invokes(1, "a").whatever();
        for (int epoch = 0; epoch < 3; epoch++) {
            client.waits(30).nothingElse();
            client.epochBegins().sendsToAll(1, "a").nothingElse();
        }
        client.waits(9).nothingElse();
        client.waits(1).sendsToAll(1, "a").nothingElse();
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
        assertThat(List.of(roundTrip(360), roundTrip(360), roundTrip(360))).containsExactly(2, 4, 8);
    }

    @Test
    void theWindowStaysAtTheTargetAndHalvesAtMostAboveIt() {
        invokesLarge(60).whatever();
        assertThat(List.of(roundTrip(5), roundTrip(5), roundTrip(5))).containsExactly(2, 4, 8);
        assertThat(List.of(roundTrip(105), roundTrip(380), roundTrip(380), roundTrip(380)))
                .containsExactly(8, 4, 2, 1);
        assertThat(List.of(roundTrip(380), roundTrip(380), roundTrip(380)))
                .as("at the smallest window, the links themselves are slower")
                .containsExactly(2, 4, 8);
    }

    @ParameterizedTest
    @CsvSource({"20, 6", "80, 3"})
    void anUnusedWindowGrowsOnlyToWhatTheMeasuredRateCarriesInTheTarget(long millis, int requests) {
        for (int number = 1; number <= 10; number++) {
            client.invokes(100 + number, LARGE).whatever();
            roundTrip(millis);
        }
        invokesLarge(10);

        assertThat(sent()).hasSize(requests);
    }

    @Test
    void lostRequestsAreSentAgainInSlowStartAndBeforeNewOnes() {
        invokesLarge(20).whatever();
        roundTrip(5);
        roundTrip(5);
        client.waits(900).sendsToAll(4, LARGE).nothingElse();
        assertThat(inFlight()).hasSize(1);
        answer(6);
        assertThat(sent()).isEmpty();
        answer(4).stopsTimer(-4).completes(4, "A").sendsToAll(5, LARGE).sendsToAll(7, LARGE);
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
        invokesLarge(20).whatever().waits(500).sendsToAll(1, LARGE);
        assertThat(List.of(roundTrip(0), roundTrip(360))).containsExactly(2, 4);
    }

    @Test
    void theNextEpochMayHaveLongerLinks() {
        client.invokes(100, "a").whatever();
        roundTrip(1);
        client.epochBegins().whatever();
        invokesLarge(20).whatever();
        assertThat(roundTrip(360)).isEqualTo(2);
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

    /**
     * Request 1 fills the window. Invocations 2 to 4 wait for {@code millis}, and then as many start as the latency allows. After another
     * {@code later}, invocations 5 and 6 make the queue as long as before.
     */
    private void queueAfter(long millis, long later) {
        invokesLarge(4).whatever().waits(millis).whatever();
        answer(1).whatever().waits(later).whatever();
        client.invokesAll(5, LARGE, LARGE).whatever();
    }

    private void invokeSmall(int count) {
        client.invokesAll(1, Collections.nCopies(count, "a").toArray(String[]::new))
                .whatever();
    }

    @Test
    void onlyAsManyCallsStartAsEndWithinAThirdOfTheTimeout() {
        invokeSmall(200);
        assertThat(inFlight()).hasSize(64);

        client.waits(4_000).whatever();
        LongStream.rangeClosed(1, 64).forEach(request -> answer(request).whatever());
        assertThat(inFlight()).hasSizeBetween(40, 64 * 10 / 3 / 4);
    }

    @Test
    void aWindowKeepsFourCallsWhileNoneHasNearlyTimedOut() {
        invokeSmall(1);
        client.waits(4_900).whatever();
        answer(1).whatever();
        client.invokesAll(2, "b", "b", "b", "b", "b").whatever();
        assertThat(inFlight()).containsExactly(2L, 3L, 4L, 5L);
    }

    @Test
    void aWithheldResultTakesNoRoomInTheWindow() {
        client.invokesAll(1, "a", "a", "a", "a").whatever().waits(3_000).whatever();
        for (int number = 1; number <= 4; number++) {
            client.quorumRepliesByDigest(number, "A").whatever();
        }

        client.invokes(5, "b");
        assertThat(sent()).contains(5L);
    }

    @Test
    void noCallStartsBehindALateOne() {
        invokeSmall(1);
        client.waits(3_400).whatever().invokes(2, "b");
        assertThat(sent()).isEmpty();

        answer(1);
        assertThat(sent()).containsExactly(2L);
    }

    @Test
    void aCallThatWasNeverSentTimesOutInAnOutage() {
        invokeSmall(1);
        client.waits(3_400).whatever().invokes(2, "b").whatever();

        client.waits(10_000).whatever().timerFires(-2).fails(2, Reason.TIMEOUT);
    }

    @Test
    void afterAVerySlowCallEvenASmallOneWaitsForItsTurnAndIsRefusedIfThatDoesNotCome() {
        client.showsReservations();
        invokeSmall(1);
        client.waits(5_100).whatever();
        answer(1).whatever().invokes(2, "b");
        assertThat(ClientSteps.messagesIn(client.take(), Request.class))
                .singleElement()
                .matches(question -> Reservation.in(question).isPresent());

        client.waits(10_000).whatever().timerFires(-2).fails(2, Reason.OVERLOADED);
    }

    @Test
    void anInvocationThatWouldMissItsDeadlineIsRefusedInFavourOfANewOne() {
        queueAfter(8_776, 100); // A call takes 100 ms, and the margin is a quarter of that and a second.
        answer(2).stopsTimer(-2).completes(2, "A");
        client.stopsTimer(-3).fails(3, Reason.OVERLOADED);
        client.stopsTimer(-4).fails(4, Reason.OVERLOADED).sends(0, 3, LARGE);
        client.whatever().timerFires(-4).nothingElse();
    }

    @ParameterizedTest
    @CsvSource({"5001, 100", "8775, 100"})
    void anInvocationIsNotRefusedPrematurely(long millis, long later) {
        queueAfter(millis, later);
        assertThat(answer(3).take()).noneMatch(ClientEffect.Fail.class::isInstance);
        assertThat(answer(2).take()).noneMatch(ClientEffect.Fail.class::isInstance);
        assertThat(inFlight()).isNotEmpty();
    }

    /** In two rounds, one call takes 10 ms and another 4 s. Then a queued call has 3 s left. */
    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void aSlowExecutionBesideQuickCallsShedsLaterOnesButASlowDownloadDoesNot(boolean isDownload, boolean sheds) {
        for (int quick = 1; quick <= 3; quick += 2) {
            int slow = quick + 1;
            client.invokesAll(100 + quick, "a", "b").whatever().waits(10);
            answer(quick).whatever();
            if (isDownload) {
                client.quorumRepliesByDigest(slow, "A").whatever();
            }
            client.waits(3_990).whatever();
            IntStream.of(1, 2, 3)
                    .forEach(replica -> client.replies(replica, slow, "A").whatever());
        }
        invokesLarge(10).whatever().waits(7_000).whatever();

        List<ClientEffect> effects = answer(5).take();
        assertThat(effects).anyMatch(ClientEffect.Complete.class::isInstance);
        assertThat(effects.contains(new ClientEffect.Fail(10, Reason.OVERLOADED)))
                .isEqualTo(sheds);
    }

    /** The cluster answers one request every 40 ms, in the order in which they come, and is offered three. */
    @Test
    @Tag("slow")
    void atThreeTimesItsCapacityAClusterGetsNothingTwiceAndAnswersInTime() {
        Deque<Long> inCluster = new ArrayDeque<>();
        List<Long> latencies = new ArrayList<>();
        for (int step = 0; step < 500; step++) {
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
            assertThat(inCluster).hasSizeBetween(1, 5);
        }
        assertThat(latencies).hasSize(500).allMatch(millis -> millis < 9_100);
    }

    /** Every 10 ms, answers the oldest request, and offers an operation every {@code nth} time. Returns the failures. */
    private List<ClientEffect> failuresWhileServing(int steps, int nth) {
        List<ClientEffect> effects = new ArrayList<>();
        for (int step = 0; step < steps; step++) {
            if (step % nth == 0) {
                effects.addAll(client.invokes(10_000 + step, "new").take());
            }
            client.waits(10).whatever();
            inFlight().stream()
                    .findFirst()
                    .ifPresent(oldest -> effects.addAll(answer(oldest).take()));
        }
        assertThat(effects).anyMatch(ClientEffect.Complete.class::isInstance);
        return effects.stream().filter(ClientEffect.Fail.class::isInstance).toList();
    }

    @Test
    void invocationsQueuedDuringAnOutageAreNotRefused() {
        for (int ticket = 1; ticket <= 200; ticket++) {
            client.invokes(ticket, "a").whatever().waits(40).whatever();
        }
        assertThat(failuresWhileServing(300, 4)).isEmpty();
    }

    @Test
    void aLongBurstIsNotRefusedInFavourOfAFewLaterInvocations() {
        client.invokesAll(1, Collections.nCopies(700, "a").toArray(String[]::new))
                .whatever();
        assertThat(failuresWhileServing(750, 20)).isEmpty();
    }

    @Test
    void aBurstOfLargeOperationsMayBeAsLongAsOneOfSmallOnes() {
        ClientEvent.Invoke large = new ClientEvent.Invoke(1, ClientSteps.bytes(LARGE));
        client.on(new ClientEvent.InvokeAll(Collections.nCopies(65 * 64, large)));
        assertThat(client.take()).noneMatch(ClientEffect.Fail.class::isInstance);
        client.invokes(2, "a").fails(2, Reason.OVERLOADED);
    }

    @Test
    void aBurstIsNotRefusedHoweverLongItTakes() {
        invokesLarge(3).whatever().waits(9_000).whatever();
        answer(1).stopsTimer(-1).completes(1, "A");
        assertThat(sent()).startsWith(2L);
    }

    @Test
    void aHostMayRefuseOnlyFromTheFirstRefusalUntilThereIsRoom() {
        client.invokesAll(1, Collections.nCopies(65 * 64, "a").toArray(String[]::new))
                .whatever();
        assertThat(client.client().isRefusing()).isFalse();
        client.invokes(0, "a").fails(0, Reason.OVERLOADED);
        assertThat(client.client().isRefusing()).isTrue();
        answer(1).whatever();
        assertThat(client.client().isRefusing()).isFalse();
    }
}
