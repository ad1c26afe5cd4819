package dev.quorate.core.client.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.client.link.Links;
import dev.quorate.core.client.link.Question;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a client complains. Its retry is 100 ms, so a small call may take 50 ms, and the grace is 200 ms. */
class ComplaintsTest {
    /** Needs a turn, and may take 100 ms. */
    private static final String BULK = "a".repeat(Links.BULK_BYTES + 1);

    private ClientSteps client = ClientSteps.withManyOutstanding();
    private final List<Complaint> complaints = new ArrayList<>();
    /** The complaints, and the comparisons of primaries that travel in the same message type. */
    private final List<Complaint> reports = new ArrayList<>();

    private final List<Request> probes = new ArrayList<>();

    /** How long three replicas take to answer a probe, and the view that they name. */
    private int roundTripMillis = 1;

    private int view;
    private Request unanswered;
    private int probeAge;
    private long lastNumber;

    /** How long the signer takes for a probe. */
    private int signatureMillis;

    private final List<ClientEffect> effects = new ArrayList<>();

    private void note(ClientSteps step) {
        List<ClientEffect> taken = step.take();
        effects.addAll(taken);
        List<Complaint> sent = ClientSteps.messagesIn(taken, Complaint.class);
        reports.addAll(sent);
        sent.stream().filter(report -> !report.isComparison()).forEach(complaints::add);
        for (Request request : ClientSteps.messagesIn(taken, Request.class)) {
            if (request.id().isQuestion() && Reservation.in(request).isEmpty() && !request.equals(unanswered)) {
                probes.add(request);
                unanswered = request;
                probeAge = -signatureMillis;
            }
        }
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i++) {
            note(client.waits(1));
            if (unanswered != null && ++probeAge >= roundTripMillis) {
                Request probe = unanswered;
                unanswered = null;
                for (int replica = 1; replica < 4; replica++) {
                    note(client.repliesTo(replica, view, probe.id(), Result.ok(Bytes.EMPTY)));
                }
            }
            note(client.reviewsIfDue());
        }
    }

    /** Makes {@code together} calls, which all take {@code millis}. */
    private void call(int together, String operation, int millis) {
        for (int i = 1; i <= together; i++) {
            note(client.invokes(lastNumber + i, operation));
        }
        pass(millis);
        for (int i = 1; i <= together; i++) {
            lastNumber++;
            note(client.replies(1, lastNumber, "A"));
            note(client.replies(2, lastNumber, "A"));
            note(client.replies(3, lastNumber, "A"));
        }
    }

    private void calls(int count, int millis) {
        for (int i = 0; i < count; i++) {
            call(1, "a", millis);
        }
    }

    @Test
    void quickCallsAreComparedButCauseNoComplaint() {
        calls(20, 50);
        assertThat(reports).isNotEmpty().allMatch(Complaint::isComparison);
    }

    @Test
    void aClientComplainsWhileItsCallsAreSlowOnAverage() {
        calls(7, 80);
        assertThat(complaints).isEmpty();

        calls(5, 80);
        assertThat(complaints).isNotEmpty().allMatch(complaint -> complaint.lateMillis() == 80 - 50 - 4);

        calls(5, 40);
        complaints.clear();
        calls(20, 40);
        assertThat(complaints).isEmpty();
    }

    @Test
    void aCallThatNeverEndsIsComplainedOfOnceInEachRetry() {
        note(client.invokes(1, "a"));

        pass(601);

        assertThat(complaints).extracting(Complaint::lateMillis).containsExactly(247L, 347L, 447L, 547L);
    }

    /** A replica grants the turn of the next request. */
    private void admits(int replica) {
        RequestId next = new RequestId(ClientSteps.SELF, ClientSteps.SESSION, lastNumber + 1);
        note(client.repliesTo(replica, view, Question.ADMISSION.beside(next), Result.ok(Bytes.EMPTY)));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void theWaitForATurnCountsInAComplaintAlsoAcrossEpochs(boolean endsEpoch, boolean getsTurn) {
        calls(1, 0); // A session that has made no call would confirm its id after the wait.
        note(client.showsReservations().invokes(2, BULK));
        pass(250);
        if (endsEpoch) {
            note(client.epochBegins());
        }
        if (getsTurn) {
            IntStream.of(0, 1).forEach(this::admits);
        }

        pass(351);

        assertThat(complaints).extracting(Complaint::lateMillis).containsExactly(297L, 397L, 497L);
        assertThat(complaints).allMatch(complaint -> complaint.bytes() >= BULK.length());
    }

    /** A new session has to order a request for the time. Its first call then waits for its turn. */
    private void firstCallAwaitsItsTurn() {
        client = ClientSteps.beforeItsSessionIsOpen().showsReservations();
        client.invokes(1, BULK).whatever();
        RequestId question = new RequestId(ClientSteps.SELF, ClientSteps.SESSION, RequestId.QUESTION);
        byte[] idWithoutTime =
                ByteBuffer.allocate(Long.BYTES).putLong(ClientSteps.SESSION).array();
        client.quorumReplies(question, Result.ok(Bytes.wrap(idWithoutTime)));
        assertThat(ClientSteps.messagesIn(client.take(), Request.class))
                .extracting(Request::kind)
                .containsExactly(Request.Kind.TIME);

        RequestId time = new RequestId(ClientSteps.SELF, ClientSteps.SESSION, ++lastNumber);
        IntStream.of(1, 2, 3)
                .forEach(
                        replica -> note(client.repliesTo(replica, 0, time, Result.expired(ClientSteps.AGREED_MILLIS))));
    }

    @Test
    void theLatencyOfAFirstCallOmitsItsWaitForATurnAlsoAfterARequestForTheTime() {
        firstCallAwaitsItsTurn();
        pass(280);
        admits(0);
        pass(90);
        IntStream.of(1, 2, 3).forEach(replica -> note(client.replies(replica, 2, "A")));
        pass(300);

        assertThat(effects).anyMatch(ClientEffect.Complete.class::isInstance);
        assertThat(complaints).isEmpty();
    }

    /** Otherwise a faulty primary could starve new sessions. */
    @Test
    void aSessionsFirstCallIsComplainedOfWhileItsTurnDoesNotCome() {
        firstCallAwaitsItsTurn();
        pass(601);

        assertThat(complaints).extracting(Complaint::lateMillis).containsExactly(297L, 397L, 497L);
    }

    @Test
    void theWaitForATurnCountsInAComparison() {
        client.showsReservations();
        calls(1, 0);
        while (lastNumber < 6) {
            note(client.invokes(lastNumber + 1, BULK));
            pass(60);
            admits(0);
            pass(1);
            lastNumber++;
            IntStream.of(1, 2, 3).forEach(replica -> note(client.replies(replica, lastNumber, "A")));
            pass(800); // The turn ends.
        }

        assertThat(reports).extracting(Complaint::callMillis).last().isEqualTo(61L);
    }

    @ParameterizedTest
    @CsvSource({"1", "32"})
    void onePauseIsForgivenHoweverManyCallsItDelays(int together) {
        call(together, "a", 190);
        calls(20, 10);

        assertThat(complaints).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"135, false", "800, true"})
    void theRoundTripAllowsForASlowSigner(int millis, boolean complains) {
        signatureMillis = 125;
        calls(40, millis); // More probes than they have ids.

        assertThat(complaints.isEmpty()).isEqualTo(!complains);
    }

    /** A signer's outage blocks the client's thread, so no timer fires meanwhile. */
    @ParameterizedTest
    @CsvSource({"a, true", "a, false", "bulk, false"})
    void aPauseOfTheClientIsNotBlamedOnThePrimary(String operation, boolean repliesPrecedeTimer) {
        calls(1, 0);
        note(client.showsReservations().invokes(++lastNumber, operation.equals("bulk") ? BULK : operation));
        note(client.waits(3000));
        pass(repliesPrecedeTimer ? 0 : 10);
        admits(0);
        IntStream.of(1, 2, 3).forEach(replica -> note(client.replies(replica, lastNumber, "A")));
        pass(300);

        assertThat(complaints).isEmpty();
    }

    @Test
    void aClientThatPausesAgainAndAgainStillComplains() {
        note(client.invokes(1, "a"));
        for (int pause = 0; pause < 2; pause++) {
            note(client.waits(1000));
            pass(2);
        }

        assertThat(complaints).isNotEmpty();
    }

    @Test
    void theFirstSlowCallAfterQuickOnesAddsToTheDebt() {
        calls(100, 5);
        pass(200);

        calls(5, 99);
        pass(100);

        assertThat(complaints).extracting(Complaint::lateMillis).contains(99L - 50 - 4);
    }

    @Test
    void quickCallsAreNoCreditForLaterSlowOnes() {
        calls(100, 5);

        call(1, "a", 400);

        assertThat(complaints).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"640, false", "800, true"})
    void aCallMayTakeFourRoundTripsLonger(int millis, boolean complains) {
        roundTripMillis = 150;

        calls(6, millis);

        assertThat(complaints.isEmpty()).isEqualTo(!complains);
    }

    @Test
    void aRoundTripExpires() {
        roundTripMillis = 150;
        calls(3, 600);
        roundTripMillis = 1;

        calls(3, 600);

        assertThat(complaints).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({"140, false", "250, true"})
    void aLargeCallMayTakeLonger(int millis, boolean complains) {
        for (int i = 0; i < 8; i++) {
            call(1, "a".repeat(32 << 10), millis);
        }

        assertThat(complaints.isEmpty()).isEqualTo(!complains);
    }

    @Test
    void aLargeRequestFollowsTheNewPrimaryThatAProbeReveals() {
        note(client.invokes(1, "a".repeat(32 << 10)));
        view = 1;
        effects.clear();

        pass(250);

        assertThat(effects)
                .filteredOn(ClientEffect.Send.class::isInstance)
                .singleElement()
                .matches(effect -> ((ClientEffect.Send) effect).to().value() == 1);
    }

    @Test
    void aRequestFollowsTheNewPrimaryOnceAndAsSoonAsAResultRevealsIt() {
        note(client.invokes(1, "a"));
        note(client.invokes(2, "b".repeat(32 << 10)));
        view = 1;
        RequestId first = new RequestId(ClientSteps.SELF, ClientSteps.SESSION, 1);
        effects.clear();
        IntStream.of(1, 2).forEach(replica -> note(client.repliesTo(replica, view, first, Result.ok(Bytes.EMPTY))));
        assertThat(effects).filteredOn(ClientEffect.Send.class::isInstance).hasSize(1);

        pass(250);

        assertThat(effects).filteredOn(ClientEffect.Send.class::isInstance).hasSize(1);
    }

    @Test
    void aFaultyReplyDoesNotKeepARequestFromTheNewPrimary() {
        note(client.invokes(1, "a"));
        note(client.invokes(2, "b".repeat(32 << 10)));
        view = 1;
        effects.clear();
        note(client.replies(1, view, 1, "A"));
        note(client.replies(0, view, 2, "forged"));
        note(client.replies(2, view, 1, "A"));

        pass(250);

        assertThat(ClientSteps.messagesIn(effects, Request.class))
                .extracting(request -> request.id().number())
                .contains(2L);
    }

    @Test
    void aLateRequestFollowsEachNewPrimary() {
        note(client.invokes(1, "a".repeat(64 << 10)));
        view = 1;
        pass(350);
        view = 2;
        effects.clear();

        pass(100);

        assertThat(effects).filteredOn(ClientEffect.Send.class::isInstance).hasSize(1);
    }

    @Test
    void theRetransmissionTimerFollowsSlowCallsUntilTheEstimateExpires() {
        calls(20, 300);
        effects.clear();
        call(1, "a", 300);
        assertThat(ClientSteps.messagesIn(effects, Request.class))
                .filteredOn(request -> !request.id().isQuestion())
                .hasSize(1);

        pass(5_001);

        client.invokes(99, "b").whatever().waits(100).sendsToAll(22, "b");
    }

    @ParameterizedTest
    @CsvSource({"1500, 1, 1601, 10", "1, 1, 3800, 0", "1, 4, 3800, 0"})
    void anOutageDelaysLaterRetransmissionsNoLongerThanTheBackOff(
            int roundTrip, int together, int outage, int quickCalls) {
        roundTripMillis = roundTrip;
        call(together, "a", outage);
        roundTripMillis = 1;
        calls(quickCalls, 1);
        note(client.invokes(99, "b"));
        effects.clear();

        pass(799);
        assertThat(ClientSteps.messagesIn(effects, Request.class))
                .allMatch(request -> request.id().isQuestion());
        pass(1);
        assertThat(ClientSteps.messagesIn(effects, Request.class))
                .anyMatch(request -> !request.id().isQuestion());
    }

    @ParameterizedTest
    @CsvSource({"380, 950", "480, 1200"})
    void callsOverLinksThatHaveBecomeLongAreSentOnce(int roundTrip, int millis) {
        calls(5, 5);
        roundTripMillis = roundTrip;
        calls(10, millis);
        effects.clear();

        calls(10, millis);

        assertThat(ClientSteps.messagesIn(effects, Request.class).stream()
                        .filter(request -> !request.id().isQuestion())
                        .count())
                .isEqualTo(10);
    }

    @Test
    void callsThatTheLinksExplainAreNotCompared() {
        calls(200, 4);
        call(1, "a", 45);
        calls(200, 4);

        assertThat(reports).isEmpty();
    }

    @Test
    void aSessionComparesEachPrimaryWithTheLastOne() {
        calls(39, 10);
        assertThat(reports).isEmpty();
        calls(20, 10);
        assertThat(reports)
                .isNotEmpty()
                .allMatch(one -> one.lateMillis() == 6 && one.callMillis() == 10 && one.earlierMillis() == 0);

        view = 1;
        calls(20, 10);
        reports.clear();
        calls(50, 20);
        assertThat(reports).isEmpty();

        calls(20, 45);
        assertThat(reports.get(reports.size() - 1))
                .extracting(Complaint::lateMillis, Complaint::callMillis, Complaint::earlierMillis)
                .containsExactly(25L, 45L, 10L);
    }

    @Test
    void aComplaintDoesNotTakeThePlaceOfAComparison() {
        calls(10, 150);
        reports.clear();
        calls(2, 150);

        assertThat(reports).extracting(Complaint::isComparison).contains(true, false);
    }

    /** Each stall spans two reviews, of which the first sees only quick calls. */
    @Test
    void aPrimaryThatStallsBetweenBurstsIsCompared() {
        calls(97, 1);
        for (int burst = 0; burst < 20; burst++) {
            calls(6, 1);
            call(1, "a", 194);
        }

        assertThat(reports).as("7 calls in the time of 200").isNotEmpty();
    }

    @Test
    void disksThatSlowDownForGoodCostOnePrimaryAtMost() {
        calls(1000, 5);
        calls(20, 40);
        view = 1;
        calls(10, 40);
        reports.clear();
        calls(30, 40);

        assertThat(reports).isEmpty();
    }

    @Test
    void aShortInterruptionDoesNotEraseThePredecessor() {
        calls(100, 6);
        view = 1;
        calls(30, 45);
        view = 2;
        calls(5, 45);
        view = 5;
        call(1, "a", 160); // Its probe reveals the view.
        reports.clear();
        calls(30, 45);

        assertThat(reports.get(reports.size() - 1).earlierMillis()).isPositive();
    }

    @Test
    void complaintsBecomeRarerAsTheWaitGrows() {
        note(client.invokes(1, "a"));

        pass(2_601);

        assertThat(complaints)
                .extracting(Complaint::lateMillis)
                .endsWith(747L, 947L, 1147L, 1447L, 1747L, 2147L, 2547L);
    }
}
