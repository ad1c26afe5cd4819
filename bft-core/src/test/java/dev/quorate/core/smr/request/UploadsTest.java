package dev.quorate.core.smr.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.Credit;
import dev.quorate.core.message.FetchAnswer;
import dev.quorate.core.message.HeldAnswer;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a replica sends of large answers. The floor is 100 KB a tick, and the client's timeout 100 ticks. */
class UploadsTest {
    private static final ReplicaId SELF = new ReplicaId(1);
    private static final int MB = 1_000_000;
    private static final int PART = 16 << 10;
    private static final Sealer SEALER =
            ConfigAndKeys.of(Protocol.PBFT, 4, 1, Limits.defaults()).replicaSealer(1);

    private final Effects effects = new Effects();
    private final Uploads uploads = new Uploads(SELF, Limits.defaults(), SEALER, effects);
    private long number;

    private List<Message> sent() {
        return effects.take().stream()
                .<Message>map(effect -> ((Effect.SendToClient) effect).sent().message())
                .toList();
    }

    private List<AnswerPart> parts() {
        return sent().stream().map(AnswerPart.class::cast).toList();
    }

    private void grant(int client, int bytes) {
        uploads.onCredit(
                new RequestId(new ClientId(client), 7 + RequestId.SESSION_STEP, RequestId.QUESTION), new Credit(bytes));
    }

    private Reply answer(int client, int bytes) {
        Reply reply = new Reply(
                SELF,
                View.ZERO,
                new RequestId(new ClientId(client), 7, ++number),
                Result.ok(Bytes.wrap(new byte[bytes])));
        uploads.send(reply.request(), reply);
        return reply;
    }

    private HeldAnswer offer(int client, int bytes) {
        grant(client, 0);
        answer(client, bytes);
        return parts().get(0).answer();
    }

    private boolean isServed(HeldAnswer name) {
        uploads.onFetch(new FetchAnswer(name, 0, Math.min(PART, name.bytes()), 0));
        return !parts().get(0).content().isEmpty();
    }

    private HeldAnswer awaitSlot(int client, int millisLeft) {
        HeldAnswer name = offer(client, MB / 2);
        uploads.onFetch(new FetchAnswer(name, 0, PART, millisLeft));
        assertThat(sent()).isEmpty();
        return name;
    }

    private List<Integer> clientsServedIn(int ticks) {
        IntStream.range(0, ticks).forEach(tick -> uploads.onTick());
        return parts().stream()
                .map(part -> part.answer().call().client().value())
                .toList();
    }

    @Test
    void aSessionOfAnEarlierReleaseGetsEverythingWhole() {
        Reply reply = answer(0, MB);
        assertThat(sent()).containsExactly(reply);
    }

    @Test
    void largeAnswersBeyondTheCreditAreOfferedAndSmallOnesPassThem() {
        grant(0, 64 << 10);
        IntStream.of(40_000, 40_000, 25_000, 1_000).forEach(bytes -> answer(0, bytes));
        assertThat(sent())
                .extracting(Message::type)
                .containsExactly(MessageType.REPLY, MessageType.ANSWER_PART, MessageType.REPLY, MessageType.REPLY);
    }

    @Test
    void aResultIsSentUnaskedOnlyOnceWhateverTheCredit() {
        grant(0, 64 << 10);
        Reply reply = answer(0, 20_000);
        grant(0, 64 << 10);

        uploads.send(reply.request(), reply);

        assertThat(sent()).extracting(Message::type).containsExactly(MessageType.REPLY, MessageType.ANSWER_PART);
    }

    @Test
    void theNextEpochKnowsTheCreditAndWhatWasSent() {
        grant(0, 64 << 10);
        Reply reply = answer(0, 20_000);
        Uploads next = new Uploads(SELF, Limits.defaults(), SEALER, effects);
        uploads.carryover().forEach(next::inherit);

        assertThat(next.carryover()).isEqualTo(uploads.carryover());
        next.send(reply.request(), reply);
        assertThat(sent()).extracting(Message::type).containsExactly(MessageType.REPLY, MessageType.ANSWER_PART);
    }

    @Test
    void aPartIsThatRangeOfTheFrame() {
        grant(0, 0);
        Bytes frame = SEALER.seal(answer(0, 5_000)).frame();
        HeldAnswer name = parts().get(0).answer();
        uploads.onFetch(new FetchAnswer(name, 20, 30, 0));
        assertThat(sent())
                .containsExactly(new AnswerPart(SELF, name, 20, frame.first(50).last(30)));
    }

    @Test
    void noOtherClientCanFetchAnAnswer() {
        HeldAnswer name = offer(0, 5_000);
        assertThat(isServed(
                        new HeldAnswer(name.type(), new RequestId(new ClientId(1), 7, 1), name.digest(), name.bytes())))
                .isFalse();
        assertThat(isServed(name)).isTrue();
    }

    @Test
    void anAnswerIsSentAtMostTwice() {
        HeldAnswer name = offer(0, 5_000);
        assertThat(List.of(isServed(name), isServed(name), isServed(name))).containsExactly(true, true, false);
    }

    @Test
    void anAnswerIsDroppedWhenItIsReleasedOrUnusedForTheTimeout() {
        HeldAnswer released = offer(0, 5_000);
        HeldAnswer unused = offer(0, 5_000);
        HeldAnswer used = offer(0, 5_000);
        uploads.onFetch(FetchAnswer.release(released));
        assertThat(isServed(released)).isFalse();

        assertThat(clientsServedIn(101)).isEmpty();
        assertThat(isServed(used)).isTrue();
        uploads.onTick();
        assertThat(List.of(isServed(unused), isServed(used))).containsExactly(false, true);
    }

    @Test
    void whenMemoryIsFullTheClientThatHasMostLosesItsNewest() {
        List<HeldAnswer> hoard = IntStream.range(0, Uploads.HELD_BYTES / MB)
                .mapToObj(i -> offer(1, MB))
                .toList();
        answer(1, MB);
        assertThat(sent()).isEmpty();

        grant(0, 0);
        answer(0, MB);
        List<AnswerPart> parts = parts();
        assertThat(parts.get(0)).isEqualTo(AnswerPart.withdrawal(SELF, hoard.get(hoard.size() - 1)));
        assertThat(isServed(parts.get(1).answer())).isTrue();

        IntStream.range(1, hoard.size() / 2).forEach(i -> answer(0, MB));
        assertThat(parts()).filteredOn(AnswerPart::isOffer).hasSize(hoard.size() / 2 - 1);
        answer(0, MB);
        assertThat(sent()).as("the clients would only swap their shares").isEmpty();
    }

    @Test
    void slowTransfersTakeTurnsAndOthersDoNotWaitForThem() {
        HeldAnswer first = awaitSlot(0, 10_000);
        IntStream.range(1, 8).forEach(client -> awaitSlot(client, 10_000));
        assertThat(clientsServedIn(2)).containsExactly(0, 1, 2, 3, 4, 5);
        assertThat(isServed(offer(8, MB))).isTrue();

        uploads.onFetch(FetchAnswer.release(first));
        assertThat(clientsServedIn(1)).containsExactly(6);
    }

    @Test
    void aTransferWithoutEnoughTimeLeftGetsOnlyAnIdleLink() {
        awaitSlot(0, 500);
        HeldAnswer timely = awaitSlot(1, 10_000);
        assertThat(clientsServedIn(1)).containsExactly(1);

        uploads.onFetch(FetchAnswer.release(timely));
        assertThat(clientsServedIn(1)).containsExactly(0);
    }

    @Test
    void aClientThatHoardsSlotsGetsHalfLosesThemAndGoesLast() {
        IntStream.range(0, 6).forEach(i -> awaitSlot(0, 10_000));
        assertThat(clientsServedIn(1)).containsExactly(0, 0);
        IntStream.range(1, 7).forEach(client -> awaitSlot(client, 10_000));

        assertThat(clientsServedIn(10)).containsExactly(1, 2, 3, 4, 5);
        assertThat(clientsServedIn(35)).containsExactly(6, 0);
        assertThat(clientsServedIn(15)).containsOnly(0);
    }

    @Test
    void aClientThatFetchesSingleBytesDoesNotKeepOthersFromAnIdleLink() {
        List<HeldAnswer> hoard = List.of(awaitSlot(0, 10_000), awaitSlot(0, 10_000));
        assertThat(clientsServedIn(1)).containsExactly(0, 0);
        awaitSlot(1, 6_000);
        boolean isServed = false;
        for (int second = 0; second < 6; second++) {
            hoard.forEach(name -> uploads.onFetch(new FetchAnswer(name, 0, 1, 10_000)));
            isServed |= clientsServedIn(10).contains(1);
        }
        assertThat(isServed).isTrue();
    }

    @Test
    void aHeldAnswerIsOfferedAgainWhenMemoryIsFull() {
        grant(0, 0);
        Reply first = answer(0, MB);
        IntStream.range(1, Uploads.HELD_BYTES / MB).forEach(i -> answer(0, MB));
        AnswerPart lost = parts().get(0);
        uploads.send(first.request(), first);
        assertThat(sent()).containsExactly(lost);
    }

    @Test
    void answersThatADeadSessionLeftMakeWayForItsSuccessor() {
        IntStream.range(0, Uploads.HELD_BYTES / MB).forEach(i -> offer(0, MB));
        clientsServedIn(20);
        RequestId call = new RequestId(new ClientId(0), 8, 1);
        uploads.onCredit(call, Credit.FIRST);
        Reply reply = new Reply(SELF, View.ZERO, call, Result.ok(Bytes.wrap(new byte[MB])));
        uploads.send(call, reply);
        assertThat(sent()).as("the other session may be alive for four retries").isEmpty();

        uploads.onTick();
        uploads.send(call, reply);
        assertThat(parts()).anyMatch(AnswerPart::isOffer);
    }

    @Test
    void twoClientsThatStallDoNotKeepAThirdFromAnIdleLink() {
        IntStream.range(0, 16).forEach(i -> uploads.onFetch(new FetchAnswer(offer(i % 2, MB), 0, 1, 3_600_000)));
        clientsServedIn(1);
        uploads.onFetch(new FetchAnswer(offer(2, MB), 0, PART, 8_000));
        assertThat(clientsServedIn(70)).contains(2);
    }

    @Test
    void aSlotServesTheFetchOfAClientThatStartedOver() {
        HeldAnswer name = offer(0, MB);
        uploads.onFetch(new FetchAnswer(name, 4 * PART, PART, 9_000));
        uploads.onFetch(new FetchAnswer(name, 0, PART, 9_000));
        uploads.onTick();
        assertThat(parts()).extracting(AnswerPart::offset).contains(0);
    }

    @Test
    void aResultThatIsBeingFetchedIsNotAlsoSentUnasked() {
        grant(0, 0);
        Reply reply = answer(0, 40_000);
        grant(0, 64 << 10);
        assertThat(isServed(parts().get(0).answer())).isTrue();

        uploads.send(reply.request(), reply);

        assertThat(sent()).extracting(Message::type).containsExactly(MessageType.ANSWER_PART);
    }

    @Test
    void tinySlotsOfOneClientDoNotUseUpTheSix() {
        IntStream.range(0, 6).forEach(i -> uploads.onFetch(new FetchAnswer(offer(0, 3_000), 0, 1, 10_000)));
        clientsServedIn(1);
        IntStream.range(1, 6).forEach(client -> awaitSlot(client, 10_000));
        assertThat(clientsServedIn(2)).containsExactly(1, 2, 3, 4, 5);
    }

    @Test
    void theLargestResultIsHeldEvenIfItExceedsTheUsualBound() {
        int bytes = Uploads.HELD_BYTES + 1;
        Uploads roomy = new Uploads(
                SELF,
                Limits.defaults().with(Limit.MAX_RESULT_BYTES, bytes).with(Limit.KEPT_RESULT_BYTES, 2 * bytes),
                SEALER,
                effects);
        RequestId call = new RequestId(new ClientId(0), 7, 1);
        roomy.onCredit(call, Credit.FIRST);

        roomy.send(call, new Reply(SELF, View.ZERO, call, Result.ok(Bytes.wrap(new byte[bytes]))));

        assertThat(parts()).singleElement().matches(AnswerPart::isOffer);
    }

    @Test
    void aClientHasCreditsOnlyForItsLatestSessions() {
        int kept = 2 * Limits.defaults().get(Limit.SESSIONS_PER_CLIENT);
        IntStream.rangeClosed(1, kept + 1)
                .forEach(session ->
                        uploads.onCredit(new RequestId(new ClientId(0), session, RequestId.QUESTION), Credit.FIRST));

        assertThat(uploads.carryover())
                .extracting(Carryover.Credit::session)
                .hasSize(kept)
                .doesNotContain(1L);
    }
}
