package dev.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.message.Request;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a session limits the large answers that it has under way. Its timeout is 10 s. */
class ResultWindowTest {
    private static final String BULK = "r".repeat(100 << 10);

    private final ClientSteps client = ClientSteps.withManyOutstanding().showsReservations();

    private List<Request> sent() {
        return ClientSteps.messagesIn(client.take(), Request.class);
    }

    private void vouchedFor() {
        client.invokes(1, "a").whatever().repliesByDigest(1, 1, BULK).repliesByDigest(2, 1, BULK);
    }

    @Test
    void afterALargeResultCallsStartAsResultsArrive() {
        vouchedFor();
        client.replies(0, 1, BULK).whatever().invokesAll(2, "b", "c", "d", "e", "f");
        assertThat(sent()).hasSize(2);
        client.repliesByDigest(2, 2, BULK).replies(1, 2, BULK);
        assertThat(sent()).extracting(request -> request.id().number()).containsExactly(4L, 5L);
    }

    @Test
    void afterASlowResultTheNextCallNeedsATurnFromMoreThanThePrimary() {
        vouchedFor();
        client.waits(2_501).invokes(2, "b");
        assertThat(sent()).isEmpty();
        client.replies(0, 1, BULK);
        Request question = sent().get(0);
        assertThat(Reservation.in(question).orElseThrow().bytes()).isEqualTo(BULK.length() / 4 / 3);
        client.repliesTo(0, 0, question.id(), Result.ok(Bytes.EMPTY)).nothingElse();
        client.repliesTo(1, 0, question.id(), Result.ok(Bytes.EMPTY)).sends(0, 2, "b");
    }

    @Test
    void aReadThatHadToWaitIsStillFast() {
        ClientSteps reader = ClientSteps.withFastReads();
        reader.reads(1, BULK).whatever().reads(2, "b").startsTimer(-2, 10_000).nothingElse();
        reader.repliesToRead(0, 1, 5, "v").repliesToRead(1, 1, 5, "v").repliesToRead(2, 1, 5, "v");
        reader.stopsReadTimer(1).stopsTimer(-1).completes(1, "v").sendsReadToAll(2, "b");
    }

    @Test
    void fastReadsGoOnOneAtATimeWhileNothingIsOrdered() {
        ClientSteps reader = ClientSteps.withFastReads();
        reader.reads(1, "a").whatever();
        reader.repliesToRead(0, 1, 5, BULK).repliesToRead(1, 1, 5, BULK).repliesToRead(2, 1, 5, BULK);
        reader.whatever().invokesAll(2, "put", "put", "put").whatever();

        reader.reads(5, "b").startsTimer(-5, 10_000).sendsReadToAll(2, "b").whatever();
        reader.reads(6, "c").startsTimer(-6, 10_000).nothingElse();

        reader.repliesToRead(0, 2, 5, "v").repliesToRead(1, 2, 5, "v").repliesToRead(2, 2, 5, "v");
        reader.stopsReadTimer(2).stopsTimer(-5).completes(5, "v").sendsReadToAll(3, "c");
    }
}
