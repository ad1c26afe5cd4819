package dev.quorate.core.client.order;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.link.Links;
import dev.quorate.core.client.link.Question;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a session reserves turns for bulk. Its retry is 100 ms, so a call is slow after 200 ms. */
class AdmissionTest {
    private static final String BULK = "x".repeat(Links.BULK_BYTES + 1);

    private final ClientSteps client = ClientSteps.withManyOutstanding().showsReservations();

    private static RequestId id(long number) {
        return new RequestId(ClientSteps.SELF, ClientSteps.SESSION, number);
    }

    private ClientSteps answers(int replica, long view, Question question) {
        return client.repliesTo(replica, view, question.beside(id(1)), Result.ok(Bytes.EMPTY));
    }

    private ClientSteps admits(int replica) {
        return answers(replica, 0, Question.ADMISSION);
    }

    private ClientSteps repeatsAfter(long millis) {
        return client.waits(millis).on(new ClientEvent.TimerFired(new ClientTimer(ClientTimer.Kind.ADMISSION, 0)));
    }

    private void executes(long number) {
        client.quorumReplies(number, "A").whatever();
    }

    private static List<String> sent(ClientSteps step) {
        return ClientSteps.messagesIn(step.take(), Request.class).stream()
                .map(request -> request.id().isQuestion()
                        ? Reservation.in(request)
                                .map(wish -> "reserve " + wish.request().number())
                                .orElse("ask")
                        : "send " + request.id().number())
                .toList();
    }

    /** The session has made a small call, and its second one waits for a turn. */
    @BeforeEach
    void reserve() {
        assertThat(sent(client.invokes(1, BULK.substring(1)))).containsExactly("send 1");
        executes(1);
        assertThat(sent(client.invokes(2, BULK))).containsExactly("reserve 2");
    }

    @Test
    void twoBackupsAdmitButOneDoesNot() {
        admits(3).nothingElse();
        admits(3).nothingElse();
        answers(0, 0, Question.REPETITION).nothingElse();
        admits(1).sends(0, 2, BULK);
    }

    @Test
    void aNewPrimaryAdmitsOnceAnotherReplicaConfirmsItsView() {
        assertThat(sent(answers(1, 1, Question.ADMISSION))).containsExactly("ask");
        answers(2, 1, Question.VIEW).sends(1, 2, BULK);
    }

    @Test
    void oneReplicaThatShowsALaterViewMakesTheSessionAskAllButOnlyOnceInARetry() {
        admits(0).sends(0, 2, BULK);

        assertThat(sent(answers(0, 1, Question.PROBE))).containsExactly("ask");
        assertThat(sent(answers(0, 5, Question.PROBE))).isEmpty();
        assertThat(sent(answers(2, 1, Question.VIEW))).containsExactly("reserve 2");
    }

    @ParameterizedTest
    @CsvSource({"200, 799, send 3", "201, 0, reserve 3", "0, 800, reserve 3"})
    void aTurnEndsWithASlowCallOrAPause(long callMillis, long pauseMillis, String next) {
        admits(0).sends(0, 2, BULK).waits(callMillis).whatever();
        executes(2);
        admits(1).nothingElse();
        admits(2).nothingElse();

        assertThat(sent(client.waits(pauseMillis).invokes(3, BULK))).containsExactly(next);
    }

    @Test
    void aReservationIsRepeatedByItsTimerOnANewChannelAndInANewEpoch() {
        assertThat(sent(client.invokes(3, BULK))).isEmpty();
        assertThat(sent(repeatsAfter(100))).containsExactly("reserve 2");
        assertThat(sent(client.regains(2))).containsExactly("reserve 2");
        assertThat(sent(client.epochBegins())).containsExactly("reserve 2");
    }

    @Test
    void aPrimaryThatIsInALaterViewDoesNotAdmit() {
        assertThat(sent(answers(0, 1, Question.ADMISSION))).containsExactly("ask");
        answers(1, 1, Question.ADMISSION).sends(1, 2, BULK);
    }

    @Test
    void anAnswerOfTheLastEpochDoesNotCount() {
        admits(3).nothingElse().epochBegins().whatever();
        admits(2).nothingElse();
    }

    @Test
    void aRepeatedReservationComesWithoutAComplaint() {
        assertThat(ClientSteps.messagesIn(repeatsAfter(9_000).take(), Complaint.class))
                .isEmpty();
    }

    @Test
    void aScarceTurnIsNotSpentOnACallThatWouldExpire() {
        client.waits(7_501).invokes(3, BULK + "y").whatever();
        admits(0).stopsTimer(-2).fails(2, Reason.OVERLOADED).sends(0, 2, BULK + "y");
    }

    @Test
    void afterAnOutageNothingIsShed() {
        client.waits(9_000).regains(0).whatever();
        admits(0).sends(0, 2, BULK);
    }

    @Test
    void aSmallCallStartsWhenTheBulkBeforeItExpires() {
        client.waits(6_000).whatever().invokes(3, "a").whatever();
        client.timerFires(-2).fails(2, Reason.TIMEOUT).sends(0, 2, "a");
    }

    @Test
    void evenAFewKibAreRepeatedOnlyToAReplicaThatAsksForThemAndOnlyOnce() {
        String operation = "x".repeat(2_049);
        client.on(new ClientEvent.Cancel(2)).whatever().invokes(3, operation).whatever();

        assertThat(sent(client.waits(100))).hasSize(4).containsOnly("reserve 2");
        answers(3, 0, Question.REPETITION).sends(3, 2, operation).nothingElse();
        answers(3, 0, Question.REPETITION).nothingElse();
    }

    @Test
    void theAnswerToAStaleReservationTriggersNoRetransmission() {
        admits(0).whatever().waits(200).whatever();
        answers(3, 0, Question.REPETITION).sends(3, 2, BULK);
        assertThat(sent(client.waits(400))).contains("reserve 2");

        answers(3, 0, Question.REPETITION).nothingElse();
        answers(3, 0, Question.NEXT_REPETITION).sends(3, 2, BULK);
    }

    /** Replicas would not answer a reservation for request 4, which they are about to execute. */
    @Test
    void lostRepliesAreAskedForWhileLaterRequestsAreUnderWay() {
        admits(0).whatever().invokesAll(3, BULK, BULK).whatever();
        executes(3);

        assertThat(sent(client.waits(200))).containsOnly("reserve 2");
    }

    @Test
    void idleTimeAfterAnUnansweredReservationDoesNotCountAsWaiting() {
        client.timerFires(-2).whatever();
        repeatsAfter(100).nothingElse();

        client.waits(60_000).invokes(3, BULK).whatever();

        assertThat(sent(client.reviewsIfDue()))
                .as("a late call would cause a probe")
                .isEmpty();
    }
}
