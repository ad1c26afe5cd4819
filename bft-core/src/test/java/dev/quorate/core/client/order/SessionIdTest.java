package dev.quorate.core.client.order;

import static dev.quorate.core.client.ClientSteps.SELF;
import static dev.quorate.core.client.ClientSteps.SESSION;
import static dev.quorate.core.message.RequestId.QUESTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.InvocationException;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which id a client's session has. */
class SessionIdTest {
    private static final long HIGHER = SESSION + RequestId.SESSION_STEP;

    @Test
    void theFirstRequestWaitsForTheAnswerOfEnoughReplicas() {
        ClientSteps client = ClientSteps.beforeItsSessionIsOpen();
        client.invokes(1, "a").sendsToAll(QUESTION, "").startsTimer(-1, 10_000).nothingElse();
        client.mayUse(0, HIGHER + RequestId.SESSION_STEP).nothingElse();
        client.retryTimerFires().sendsToAll(QUESTION, "").nothingElse();
        client.quorumAllows(HIGHER).usesSession(HIGHER).sends(0, 1, "a").nothingElse();
    }

    /**
     * The new session has another id even if replicas that are behind would allow the old one: its requests would have the
     * numbers of earlier ones, and get their results.
     */
    @Test
    void aClientWhoseSessionWasEvictedGoesOnWithAnother() {
        ClientSteps client = ClientSteps.ofFourReplicas();
        client.invokes(1, "a").whatever();
        client.invokes(2, "b").whatever();
        client.invokes(3, "c").whatever();
        Result evicted = Result.error(Result.Outcome.SESSION_EVICTED);
        for (int number = 1; number <= 2; number++) {
            client.quorumReplies(new RequestId(SELF, SESSION, number), evicted)
                    .stopsTimer(-number)
                    .completes(number, evicted);
        }
        client.usesSession(HIGHER).sendsToAll(QUESTION, "").nothingElse();
        client.quorumAllows(HIGHER).sends(0, 1, "c").nothingElse();
    }

    /** The client took no answer to its reads any more: each waited for its timer, and was then ordered. */
    @Test
    void fastReadsGoOnWithAnotherSession() {
        ClientSteps client = ClientSteps.withFastReads();
        client.invokes(1, "a").whatever();
        for (int replica = 0; replica < 3; replica++) {
            client.repliesTo(replica, 0, new RequestId(SELF, SESSION, 1), Result.error(Result.Outcome.SESSION_EVICTED))
                    .whatever();
        }
        client.usesSession(HIGHER);
        for (int replica = 0; replica < 3; replica++) {
            client.mayUse(replica, HIGHER).whatever();
        }
        client.reads(2, "get").whatever();
        client.repliesToRead(0, 1, 5, "v").nothingElse();
        client.repliesToRead(1, 1, 5, "v").nothingElse();
        client.repliesToRead(2, 1, 5, "v")
                .stopsReadTimer(1)
                .stopsTimer(-2)
                .completes(2, "v")
                .nothingElse();
    }

    @Test
    void replicasMayDisagreeAboutAUsableId() {
        ClientSteps client = ClientSteps.beforeItsSessionIsOpen();
        client.regains(0).whatever();

        client.mayUse(0, HIGHER).quorumAllows(SESSION).whatever();

        assertThat(client.liars()).isEmpty();
    }

    @Test
    void theResultsOfAnEvictedSessionSayNothingAboutTheNext() {
        ClientSteps client = ClientSteps.ofFourReplicas();
        RequestId second = new RequestId(SELF, SESSION, 2);
        Result evicted = Result.error(Result.Outcome.SESSION_EVICTED);
        client.invokesAll(1, "a", "b").whatever();
        client.quorumReplies(1, "A").whatever();
        client.quorumReplies(second, evicted).whatever();
        client.usesSession(HIGHER).quorumAllows(HIGHER).whatever();

        client.repliesTo(0, 0, new RequestId(SELF, HIGHER, 1), Result.ok(Bytes.EMPTY));

        assertThat(client.liars()).isEmpty();
    }

    @Test
    void asManyInvocationsAreTakenBeforeTheSessionIsOpenAsAfterwards() {
        ClientSteps client = ClientSteps.beforeItsSessionIsOpen();
        int bound = 65 * ClientSteps.MAX_OUTSTANDING;
        for (int ticket = 1; ticket < bound; ticket++) {
            client.invokes(ticket, "a").whatever();
        }

        client.invokes(bound, "a").startsTimer(-bound, 10_000).nothingElse();
        client.invokes(0, "a").fails(0, InvocationException.Reason.OVERLOADED).nothingElse();
    }

    @Test
    void theFirstTwoRepliesAreEnoughToShowTheView() {
        ClientSteps client = ClientSteps.beforeItsSessionIsOpen();
        client.regains(0).whatever();

        client.replies(1, 5, 1, "A").replies(2, 5, 1, "A");

        assertThat(client.client().view()).isEqualTo(new View(5));
    }

    @Test
    void aReadOfAnEvictedSessionIsRepeatedBeforeLaterCalls() {
        ClientSteps client = ClientSteps.ofFourReplicas();
        RequestId first = new RequestId(SELF, SESSION, 1);
        Result evicted = Result.error(Result.Outcome.SESSION_EVICTED);
        client.reads(1, "get").whatever();
        client.quorumReplies(first, evicted);
        client.usesSession(HIGHER).sendsToAll(QUESTION, "").nothingElse();
        client.invokes(2, "put").whatever();

        client.quorumAllows(HIGHER).sends(0, 1, "get").sends(0, 2, "put").nothingElse();
        client.timerFires(-1).fails(1, InvocationException.Reason.TIMEOUT).nothingElse();
    }

    @Test
    void anIdThatWasNeverUsedIsConfirmedBeforeTheFirstRequest() {
        ClientSteps client = ClientSteps.ofFourReplicas().waits(60_000);

        client.invokes(1, "a").sendsToAll(QUESTION, "").startsTimer(-1, 10_000).nothingElse();
        client.quorumAllows(HIGHER).usesSession(HIGHER).sends(0, 1, "a").nothingElse();
    }

    @Test
    void aClosingClientSendsItsLastRequestAndNothingThatWaits() {
        ClientSteps client = ClientSteps.atLevel(Versions.newestLevel());
        client.invokesAll(1, "a", "b", "c").whatever();

        assertThat(ClientSteps.messagesIn(
                        client.on(new ClientEvent.Close(4))
                                .startsTimer(-4, 1000)
                                .take(),
                        Request.class))
                .containsExactly(new Request(new RequestId(SELF, SESSION, 3), Bytes.EMPTY, Request.Kind.CLOSE, 3));
        client.quorumReplies(1, "A").whatever();
        client.quorumReplies(2, "B").stopsTimer(-2).completes(2, "B").nothingElse();
    }

    @Test
    void aClientClosesAtOnceIfItCannotFreeAnything() {
        ClientSteps unused = ClientSteps.atLevel(Versions.newestLevel());
        ClientSteps cutOff = ClientSteps.atLevel(Versions.newestLevel())
                .invokes(1, "a")
                .whatever()
                .loses(1)
                .loses(2);

        for (ClientSteps client : List.of(unused, cutOff)) {
            client.on(new ClientEvent.Close(2))
                    .fails(2, InvocationException.Reason.CLOSED)
                    .nothingElse();
        }
    }

    @Test
    void anUnusedIdIsFreshFor50Milliseconds() {
        ClientSteps.ofFourReplicas()
                .waits(50)
                .invokes(1, "a")
                .startsTimer(-1, 10_000)
                .sends(0, 1, "a");
        ClientSteps.ofFourReplicas().waits(51).invokes(1, "a").sendsToAll(QUESTION, "");
    }

    @Test
    void aBareQuorumIsEnoughToCloseASession() {
        ClientSteps client = ClientSteps.atLevel(Versions.newestLevel())
                .loses(3)
                .invokes(1, "a")
                .whatever();

        assertThat(ClientSteps.messagesIn(client.on(new ClientEvent.Close(2)).take(), Request.class))
                .extracting(Request::kind)
                .containsExactly(Request.Kind.CLOSE);
    }
}
