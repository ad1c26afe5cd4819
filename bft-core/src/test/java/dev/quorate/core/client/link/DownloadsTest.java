package dev.quorate.core.client.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.Credit;
import dev.quorate.core.message.FetchAnswer;
import dev.quorate.core.message.HeldAnswer;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.policy.link.CongestionWindow;
import dev.quorate.core.smr.request.Uploads;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a session fetches the answers that replicas offer. Replica 0 is chosen for request 1, a retry is 100 ms, and the timeout 10 s. */
class DownloadsTest {
    private static final String LARGE = "r".repeat(200_000);
    private static final RequestId FIRST = new RequestId(ClientSteps.SELF, ClientSteps.SESSION, 1);

    private ClientSteps client =
            ClientSteps.withManyOutstanding().invokes(1, "a").whatever();
    private final Map<HeldAnswer, Bytes> frames = new HashMap<>();

    private ClientSteps receive(AnswerPart part) {
        return client.on(new ClientEvent.PartReceived(
                client.cluster().replicaSealer(part.replica().value()).seal(part)));
    }

    private List<FetchAnswer> fetches() {
        return ClientSteps.messagesIn(client.take(), FetchAnswer.class);
    }

    private List<FetchAnswer> offer(int replica, MessageType type, RequestId call, int bytes) {
        byte[] frame = new byte[bytes];
        new Random(replica).nextBytes(frame);
        HeldAnswer name = new HeldAnswer(type, call, Digest.sha256(frame), bytes);
        frames.put(name, Bytes.wrap(frame));
        receive(AnswerPart.offer(new ReplicaId(replica), name));
        return fetches();
    }

    private List<FetchAnswer> offer(int replica, int bytes) {
        return offer(replica, MessageType.REPLY, FIRST, bytes);
    }

    private ClientSteps serve(int replica, FetchAnswer fetch) {
        Bytes content = frames.get(fetch.answer())
                .first(fetch.offset() + fetch.length())
                .last(fetch.length());
        return receive(new AnswerPart(new ReplicaId(replica), fetch.answer(), fetch.offset(), content));
    }

    private List<FetchAnswer> fetchesAfter(long millis) {
        client.waits(millis).whatever().fires(ClientTimer.Kind.DOWNLOADS, 0);
        return fetches();
    }

    @Test
    void partsAreAssembledInAnyOrderAndCountOnce() {
        List<FetchAnswer> asked = offer(0, 40_000);
        HeldAnswer name = asked.get(0).answer();
        IntStream.of(2, 0, 0).forEach(part -> serve(0, asked.get(part)).nothingElse());
        serve(1, asked.get(1)).nothingElse();

        List<ClientEffect> effects = serve(0, asked.get(1)).take();
        assertThat(ClientSteps.messagesIn(effects, FetchAnswer.class)).containsExactly(FetchAnswer.release(name));
        assertThat(effects).endsWith(new ClientEffect.Downloaded(new ReplicaId(0), frames.get(name)));
    }

    @Test
    void onlyAWindowIsInFlightAndNothingMoreIsFetchedAfterTheDeadline() {
        List<FetchAnswer> asked = offer(0, 200_000);
        assertThat(asked.stream().mapToInt(FetchAnswer::length).sum()).isEqualTo(CongestionWindow.MIN_BYTES);

        client.timerFires(-1).whatever();
        serve(0, asked.get(0)).nothingElse();
        assertThat(fetchesAfter(10))
                .containsExactly(FetchAnswer.release(asked.get(0).answer()));
    }

    @Test
    void offersThatAreUnwantedOrTooLargeAreReleased() {
        assertThat(offer(0, MessageType.READ_REPLY, FIRST, 5_000))
                .extracting(FetchAnswer::length)
                .containsExactly(0);
        assertThat(offer(0, 3 << 20)).extracting(FetchAnswer::length).containsExactly(0);
        assertThat(offer(0, 5_000)).extracting(FetchAnswer::length).containsExactly(5_000);
        assertThat(offer(0, 6_000)).extracting(FetchAnswer::length).containsExactly(0);
    }

    @Test
    void aSecondCopyIsFetchedOnlyOnceTheFirstIsLate() {
        offer(0, 5_000);
        assertThat(offer(1, 5_001)).isEmpty();
        assertThat(fetchesAfter(10)).extracting(FetchAnswer::length).containsExactly(5_001);
    }

    @Test
    void aFetchIsRepeatedOnlyIfAProbeOvertakesIt() {
        List<FetchAnswer> asked = offer(0, 20_000);
        serve(0, asked.get(1));
        assertThat(fetchesAfter(1_000)).isEmpty();

        client.answersProbe(0);
        assertThat(fetchesAfter(10)).containsExactly(asked.get(0));
    }

    @ParameterizedTest
    @CsvSource({"500, 0", "700, 9300"})
    void aTransferAsksForASlotOnlyIfItsDeadlineIsAtRisk(long millisForAPart, int millisLeft) {
        FetchAnswer first = offer(0, 200_000).get(0);
        client.waits(millisForAPart).whatever();
        serve(0, first);
        assertThat(fetches()).extracting(FetchAnswer::millisLeft).containsOnly(millisLeft);
    }

    @Test
    void aTransferThatAwaitsItsSlotSendsOneFetchAndLetsOneOtherWaitBesideIt() {
        stall(0);
        client.invokesAll(2, "b", "c", "d").whatever();
        assertThat(List.of(2, 3, 4))
                .map(number -> offer(
                                0,
                                MessageType.REPLY,
                                new RequestId(ClientSteps.SELF, ClientSteps.SESSION, number),
                                100_000)
                        .size())
                .containsExactly(1, 1, 0);
    }

    @Test
    void theDigestBehindAnOfferIsNoFailureButAWithdrawalIs() {
        client.waits(20);
        HeldAnswer name = offer(0, 200_000).get(0).answer();
        client.repliesByDigest(0, 1, LARGE)
                .repliesByDigest(1, 1, LARGE)
                .repliesByDigest(2, 1, LARGE)
                .nothingElse();

        receive(AnswerPart.withdrawal(new ReplicaId(0), name)).whatever();
        client.fires(ClientTimer.Kind.WHOLE, 1).sends(1, 1, "a");
    }

    @Test
    void aFastReadWaitsForItsOfferedResult() {
        client = ClientSteps.withFastReads().reads(1, "a").whatever();
        offer(0, MessageType.READ_REPLY, FIRST, 200_000);
        Answer digest = Answer.byDigest(Result.ok(ClientSteps.bytes(LARGE)));
        IntStream.range(0, 4)
                .forEach(replica -> client.repliesToRead(replica, 1, 5, digest).nothingElse());

        client.repliesToRead(0, 1, 5, LARGE).stopsReadTimer(1).stopsTimer(-1).completes(1, LARGE);
    }

    @ParameterizedTest
    @CsvSource({"199, 65536", "200, 0"})
    void aUsedCreditIsRenewedOnlyWhileAnswersAreQuick(long millis, int credit) {
        client.waits(millis).whatever().replies(1, 1, "r".repeat(40_000));
        assertThat(client.creditOf(1)).isEqualTo(new Credit(credit));
    }

    @Test
    void aReplicaGetsACreditWhenItConnects() {
        assertThat(client.regains(3).creditOf(3)).isEqualTo(Credit.FIRST);
    }

    /** A replica delivers an answer of one part to another call in so many milliseconds. Returns the fetch. */
    private FetchAnswer measure(int replica, long number, long millis) {
        client.invokes(number, "b").whatever();
        RequestId call = new RequestId(ClientSteps.SELF, ClientSteps.SESSION, number);
        FetchAnswer fetch = offer(replica, MessageType.REPLY, call, 16_000).get(0);
        client.waits(millis).whatever();
        serve(replica, fetch).whatever();
        return fetch;
    }

    private void withdraw(int replica, HeldAnswer name) {
        receive(AnswerPart.withdrawal(new ReplicaId(replica), name)).whatever();
    }

    @Test
    void aReplicaThatKeepsOfferingDoesNotHoldBackAnotherCopy() {
        measure(0, 2, 10);
        HeldAnswer bait = offer(3, 1).get(0).answer();
        boolean isFetched = !offer(0, 200_000).isEmpty();
        for (int i = 0; i < 99 && !isFetched; i++) {
            isFetched =
                    fetchesAfter(100).stream().anyMatch(fetch -> !fetch.answer().equals(bait));
            withdraw(3, bait);
            offer(3, 1);
        }
        assertThat(isFetched).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"REPLY, WHOLE", "READ_REPLY, READ"})
    void aReplicaThatKeepsStartingOverIsNotWaitedFor(MessageType type, ClientTimer.Kind timer) {
        client = ClientSteps.withFastReads();
        measure(1, 1, 20);
        measure(2, 2, 20);
        for (int replica = 0; replica < 4; replica++) {
            client.replies(replica, 2, "b").whatever();
        }
        if (type == MessageType.READ_REPLY) {
            IntStream.range(0, 4)
                    .forEach(replica -> client.replies(replica, 1, "b").whatever());
            client.reads(3, "a").whatever();
        }
        FetchAnswer first = offer(0, type, FIRST, 20_000).get(0);
        Answer digest = Answer.byDigest(Result.ok(ClientSteps.bytes(LARGE)));
        for (int replica = 0; replica < 4; replica++) {
            if (type == MessageType.REPLY) {
                client.repliesByDigest(replica, 1, LARGE).nothingElse();
            } else {
                client.repliesToRead(replica, 1, 5, digest).nothingElse();
            }
        }
        boolean asksAnother = false;
        for (int i = 0; i < 490 && !asksAnother; i++) {
            serve(0, first).whatever();
            asksAnother = sendsRequest(client.fires(timer, 1));
            asksAnother |= sendsRequest(client.waits(20));
            withdraw(0, first.answer());
            first = offer(0, type, FIRST, 300_000).get(0);
        }
        assertThat(asksAnother).isTrue();
    }

    private static boolean sendsRequest(ClientSteps steps) {
        return !ClientSteps.messagesIn(steps.take(), Request.class).isEmpty();
    }

    /** A part takes so long that the transfer is at risk. */
    private void stall(int replica) {
        FetchAnswer first = offer(replica, 200_000).get(0);
        client.waits(700).whatever();
        serve(replica, first).whatever();
        withdraw(replica, first.answer());
        client.quorumReplies(1, "a").whatever();
    }

    @Test
    void quickAnswersOfOnePartEndTheWaitForSlots() {
        stall(0);
        IntStream.range(2, 30).forEach(number -> measure(0, number, 1));
        assertThat(measure(0, 30, 1).millisLeft()).isZero();
    }

    @Test
    void oneSlowReplicaDoesNotMakeOtherLinksWaitForSlots() {
        stall(3);
        assertThat(measure(0, 2, 1).millisLeft()).isZero();
    }

    @Test
    void aSessionsFirstLargeFastReadIsNotOrderedWhileItArrives() {
        client = ClientSteps.withFastReads().reads(1, "a").whatever().waits(20);
        List<FetchAnswer> asked = offer(0, MessageType.READ_REPLY, FIRST, 70_000);
        Answer digest = Answer.byDigest(Result.ok(ClientSteps.bytes(LARGE)));
        IntStream.range(0, 4).forEach(replica -> client.repliesToRead(replica, 1, 5, digest));
        client.waits(20);
        asked.forEach(fetch -> serve(0, fetch).whatever());
        assertThat(sendsRequest(client.readTimerFires(1))).isFalse();
    }

    @Test
    void aFetchForASlotIsRepeatedBeforeTheReplicaTakesItsSessionForDead() {
        stall(0);
        client.invokes(2, "b").whatever();
        RequestId call = new RequestId(ClientSteps.SELF, ClientSteps.SESSION, 2);
        FetchAnswer lost = offer(0, MessageType.REPLY, call, 100_000).get(0);
        fetchesAfter(300);
        client.answersProbe(0);
        assertThat(fetchesAfter(90)).contains(lost);
    }

    @Test
    void oneQuickPartFromARivalDoesNotDiscardWhatHasArrived() {
        List<FetchAnswer> asked = offer(0, 200_000);
        client.waits(700).whatever();
        asked.forEach(fetch -> serve(0, fetch).whatever());
        client.waits(10).whatever();
        FetchAnswer bait = offer(3, 17_000).get(0);
        serve(3, bait).whatever();
        assertThat(fetchesAfter(10))
                .doesNotContain(FetchAnswer.release(asked.get(0).answer()));
    }

    @Test
    void hopelessFetchesThatAwaitSlotsDoNotHoldBackAFreshCall() {
        stall(0);
        client.invokesAll(2, "b", "c").whatever();
        for (int number = 2; number < 4; number++) {
            offer(0, MessageType.REPLY, new RequestId(ClientSteps.SELF, ClientSteps.SESSION, number), 100_000);
            client.quorumRepliesByDigest(number, "x").whatever();
        }
        fetchesAfter(7_000);
        client.invokes(4, "d").whatever();
        assertThat(offer(0, MessageType.REPLY, new RequestId(ClientSteps.SELF, ClientSteps.SESSION, 4), 5_000))
                .extracting(FetchAnswer::length)
                .containsExactly(5_000);
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aCopyThatAwaitsItsSlotIsReleasedOnceAnotherArrives(boolean arrives) {
        stall(0);
        client.invokes(2, "b").whatever();
        RequestId call = new RequestId(ClientSteps.SELF, ClientSteps.SESSION, 2);
        HeldAnswer waiting = offer(0, MessageType.REPLY, call, 100_000).get(0).answer();
        FetchAnswer rival = offer(1, MessageType.REPLY, call, 100_000).get(0);
        if (arrives) {
            serve(1, rival).whatever();
        }
        assertThat(fetchesAfter(1).contains(FetchAnswer.release(waiting))).isEqualTo(arrives);
    }

    /** The credits that a replica gets in the question for an id when it connects. It must get no other. */
    private List<Credit> creditsInQuestionTo(int replica) {
        List<Request> sent = ClientSteps.messagesIn(client.regains(replica).take(), Request.class);
        assertThat(client.creditOf(replica)).isNull();
        return sent.stream().flatMap(request -> Credit.in(request).stream()).toList();
    }

    @Test
    void noFurtherCreditIsSentUntilTheSessionIdQueryIsAnswered() {
        client = ClientSteps.beforeItsSessionIsOpen();
        assertThat(creditsInQuestionTo(0)).containsExactly(Credit.FIRST);
        assertThat(creditsInQuestionTo(1)).containsExactly(Credit.FIRST);

        client.retryTimerFires().whatever().loses(0).whatever();
        assertThat(creditsInQuestionTo(0)).containsExactly(Credit.FIRST);

        client.epochBegins().whatever().loses(1).whatever();
        assertThat(creditsInQuestionTo(1)).containsExactly(Credit.FIRST);
    }

    @Test
    void aReplicaThatHasForgottenItsCreditIsToldAgainAfterALargeAnswer() {
        client.waits(200).whatever().replies(1, 1, LARGE).whatever();
        assertThat(client.creditOf(1)).isEqualTo(new Credit(0));
        assertThat(client.replies(1, 1, LARGE).creditOf(1)).isEqualTo(new Credit(0));
    }

    /** Three 20 kB watch answers a second, on a link that carries two. */
    @Test
    void watchReportsStopQueueingOnASlowLink() {
        client = ClientSteps.withManyOutstanding();
        Sealer sealer = client.cluster().replicaSealer(1);
        Effects effects = new Effects();
        Uploads uploads =
                new Uploads(new ReplicaId(1), client.cluster().config().limits(), sealer, effects);
        uploads.onCredit(FIRST, Credit.FIRST);
        Deque<WatchReply> link = new ArrayDeque<>();

        for (int second = 0; second < 40; second++) {
            for (int i = 1; i <= 3; i++) {
                WatchReply reply = largeReportForNewWatch(3 * second + i);
                uploads.send(reply.watch(), reply);
                if (((Effect.SendToClient) effects.take().get(0)).sent().message() instanceof WatchReply whole) {
                    link.add(whole);
                }
            }
            for (int i = 0; i < 2 && !link.isEmpty(); i++) {
                client.waits(500)
                        .whatever()
                        .on(new ClientEvent.WatchReplyReceived(sealer.seal(link.remove())))
                        .whatever();
                Optional.ofNullable(client.creditOf(1)).ifPresent(credit -> uploads.onCredit(FIRST, credit));
            }
        }

        assertThat(link.size() * 20_000).isLessThan(128 << 10);
    }

    private WatchReply largeReportForNewWatch(int ticket) {
        Bytes key = ClientSteps.bytes("k" + ticket);
        SequenceNumber after = new SequenceNumber(10);
        client.on(new ClientEvent.Watch(ticket, KeyRange.key(key), Optional.of(after), Duration.ofHours(1)));
        RequestId id = ClientSteps.messagesIn(client.take(), Watch.class).get(0).id();
        MapChanges.Change change = new MapChanges.Change(after.next(), key, Optional.of(Bytes.wrap(new byte[20_000])));
        return new WatchReply(
                new ReplicaId(1), id, new WatchReply.Report(after, List.of(change), after.next(), after.next()));
    }
}
