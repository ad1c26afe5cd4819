package dev.quorate.core.client.read;

import static dev.quorate.core.client.ClientSteps.bytes;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A fast read sees the earlier writes of its session, and none of the later ones. */
class SessionOrderTest {
    private final ClientSteps client = ClientSteps.withDeepPipeline(true);

    /** What the last event sent: "fast get" for a fast read, and "2 get" for request 2. */
    private List<String> sent() {
        return ClientSteps.messagesIn(client.take(), ClientMessage.class).stream()
                .map(message -> message instanceof Request request
                        ? request.id().number() + " "
                                + new String(request.operation().toArray(), US_ASCII)
                        : "fast " + new String(((Read) message).operation().toArray(), US_ASCII))
                .toList();
    }

    private void agreeOn(long read) {
        client.repliesToRead(0, read, 5, "v").repliesToRead(1, read, 5, "v").repliesToRead(2, read, 5, "v");
    }

    private void disagreeOn(long read) {
        client.repliesToRead(0, read, 4, "u").repliesToRead(1, read, 5, "v").repliesToRead(2, read, 6, "w");
    }

    @Test
    void aReadIsOrderedOnlyWhileAWriteIsUnfinished() {
        client.invokes(1, "put").whatever().reads(2, "a");
        assertThat(sent()).containsExactly("2 a");

        client.quorumReplies(1, "ok").whatever().reads(3, "b");
        assertThat(sent()).containsExactly("fast b");
    }

    @Test
    void aWriteThatHasTimedOutIsStillUnfinished() {
        client.invokes(1, "put").whatever().timerFires(-1).whatever().reads(2, "get");

        assertThat(sent()).containsExactly("2 get");
    }

    @Test
    void aWriteWaitsForAllEarlierReadsAndLaterReadsFollowIt() {
        client.reads(1, "a").whatever().reads(2, "b").whatever();
        client.on(new ClientEvent.InvokeAll(
                List.of(new ClientEvent.Invoke(3, bytes("put")), new ClientEvent.Read(4, bytes("c")))));
        assertThat(sent()).isEmpty();
        agreeOn(2);
        assertThat(sent()).isEmpty();

        agreeOn(1);
        assertThat(sent()).containsExactly("1 put", "2 c");
    }

    @Test
    void aReadThatFallsBackIsOrderedBeforeTheWrite() {
        client.reads(1, "get").whatever().invokes(2, "put").whatever();
        disagreeOn(1);

        assertThat(sent()).containsExactly("1 get");

        client.quorumReplies(1, "v"); // A session's first deadline waits for its outstanding requests.
        assertThat(sent()).containsExactly("2 put");
    }

    @Test
    void readsThatFallBackTogetherAreAllOrderedBeforeTheWrite() {
        client.reads(1, "a")
                .whatever()
                .reads(2, "b")
                .whatever()
                .invokes(3, "put")
                .whatever();
        client.epochBegins();

        assertThat(sent()).containsExactly("1 a", "2 b");

        client.quorumReplies(1, "v").whatever().quorumReplies(2, "v");
        assertThat(sent()).containsExactly("3 put");
    }

    @Test
    void aLaterWriteDoesNotWaitForTheResultOfAReadThatHasFallenBack() {
        client.invokes(1, "first").whatever().quorumReplies(1, "ok").whatever();
        client.reads(2, "get").whatever().invokes(3, "put").whatever();
        disagreeOn(1);

        assertThat(ClientSteps.messagesIn(client.take(), Request.class))
                .extracting(Request::operation, Request::deadline)
                .containsExactly(tuple(bytes("get"), 0L), tuple(bytes("put"), ClientSteps.DEADLINE));
    }

    @Test
    void aCancelledReadHoldsUpNoWrite() {
        client.reads(1, "get").whatever().invokes(2, "put").whatever().on(new ClientEvent.Cancel(1));

        assertThat(sent()).containsExactly("1 put");
    }

    @Test
    void aReadExpiresWithTheWriteBeforeItAndBothAreRepeated() {
        client.invokes(1, "put").whatever().reads(2, "get");
        assertThat(ClientSteps.messagesIn(client.take(), Request.class))
                .extracting(Request::deadline)
                .containsExactly(ClientSteps.DEADLINE);
        Result expired = Result.expired(ClientSteps.DEADLINE + 1);

        client.quorumReplies(new RequestId(ClientSteps.SELF, ClientSteps.SESSION, 1), expired);
        assertThat(sent()).isEmpty();
        client.quorumReplies(new RequestId(ClientSteps.SELF, ClientSteps.SESSION, 2), expired);
        assertThat(sent()).containsExactly("3 put", "4 get");
    }

    @Test
    void independentReadsAndWritesDoNotWaitForEachOther() {
        client.invokes(1, "put").whatever().readsIndependently(2, "get");
        assertThat(sent()).containsExactly("fast get");

        client.invokes(3, "put");
        assertThat(sent()).containsExactly("2 put");
    }
}
