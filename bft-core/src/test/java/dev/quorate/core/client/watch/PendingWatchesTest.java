package dev.quorate.core.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limits;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.protocol.ClientProtocol;
import dev.quorate.core.message.AnswerPart;
import dev.quorate.core.message.HeldAnswer;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.message.WatchReply.Report;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What a client believes about a watch, and what it sends. The watch has the ticket 1, and begins after position 10. */
class PendingWatchesTest {
    private static final ClientId SELF = new ClientId(0);
    private static final KeyRange RANGE = KeyRange.withPrefix(Bytes.EMPTY);
    private static final WatchReply.Refusal NO = new WatchReply.Refusal(Bytes.fromHex("01"));

    private ConfigAndKeys cluster;
    private ClientProtocol client;

    /** What the last event has sent, such as "HOLD 10 to all". */
    private final List<String> sent = new ArrayList<>();

    private final List<ClientEffect> outcomes = new ArrayList<>();

    /** The timers of watch 1 that run. */
    private final Set<ClientTimer.Kind> timers = EnumSet.noneOf(ClientTimer.Kind.class);

    private RequestId probe;
    private long now;

    private void answersProbe(int replica) {
        Reply reply = new Reply(new ReplicaId(replica), View.ZERO, probe, Result.ok(Bytes.EMPTY));
        on(new ClientEvent.ReplyReceived(cluster.replicaSealer(replica).seal(reply)));
    }

    @Test
    void aLargeReportIsNotAskedForAgainWhileTheOthersAreInTransit() {
        openPbft();
        reports(0, 10, 12, new Change(at(12), key(1), Optional.of(Bytes.wrap(new byte[20_000]))));
        retries(1);
        assertThat(sent).isEmpty();
        watch(2);
        assertThat(sent).containsExactly("HOLD 10 to 0");
    }

    private void offers(int replica) {
        HeldAnswer name = new HeldAnswer(MessageType.WATCH_REPLY, new RequestId(SELF, 7, 1), Digest.sha256(), 5_000);
        client.handle(
                new ClientEvent.PartReceived(
                        cluster.replicaSealer(replica).seal(AnswerPart.offer(new ReplicaId(replica), name))),
                0);
    }

    @Test
    void aWatchNeitherTimesOutNorAsksAgainWhileItsReportsAreDownloaded() {
        open(Protocol.MINBFT, 3, false);
        reports(0, 10, 12, change(12, 1));
        offers(1);
        offers(2);
        retries(30);
        assertThat(outcomes).isEmpty();
        assertThat(sent).isEmpty();
    }

    @Test
    void aLiarThatOffersAgainAndAgainCannotKeepACallOpenInAnOutage() {
        open(Protocol.MINBFT, 3, false);
        reports(0, 10, 12, change(12, 1));
        on(new ClientEvent.Disconnected(new ReplicaId(0)));
        on(new ClientEvent.Disconnected(new ReplicaId(1)));
        fires(ClientTimer.Kind.WATCH_END);
        ReplicaId liar = new ReplicaId(2);
        HeldAnswer name = new HeldAnswer(MessageType.WATCH_REPLY, new RequestId(SELF, 7, 1), Digest.sha256(), 5_000);
        while (now < Duration.ofMinutes(2).toNanos()) {
            on(new ClientEvent.PartReceived(cluster.replicaSealer(2).seal(AnswerPart.withdrawal(liar, name))));
            on(new ClientEvent.PartReceived(cluster.replicaSealer(2).seal(AnswerPart.offer(liar, name))));
            now += Duration.ofMillis(500).toNanos();
            retries(1);
        }
        assertThat(outcomes).hasSize(1);
    }

    @Test
    void aDownloadPostponesAGapForHalfTheTimeout() {
        open(Protocol.MINBFT, 3, false);
        reports(0, 10, 12, change(12, 1));
        reports(1, 12, 12);
        offers(2);
        retries(10);
        assertThat(outcomes).isEmpty();
        retries(1);
        assertThat(outcomes).containsExactly(gap(12));
    }

    private void open(Protocol protocol, int replicas, boolean fastReads) {
        cluster = ConfigAndKeys.of(protocol, replicas, 1, Limits.defaults(), fastReads);
        client = new ClientProtocol(cluster.config(), SELF, 7, cluster.clientSealer(0));
        watch(1);
    }

    private void openPbft() {
        open(Protocol.PBFT, 4, false);
    }

    @Test
    void theLongestHistoryOnWhichTwoAgreeCounts() {
        openPbft();
        assertThat(sent).containsExactly("HOLD 10 to all");
        reports(0, 10, 20, change(12, 1), change(15, 1), change(19, 1));
        assertThat(outcomes).isEmpty();
        reports(1, 10, 17, change(12, 1), change(15, 1));
        assertThat(outcomes).containsExactly(told(17, change(12, 1), change(15, 1)));
    }

    @Test
    void aPositionFarBeyondAQuorumIsOfAnotherClusterAndAGap() {
        openPbft();
        SequenceNumber foreign = at(1L << 41);

        on(new ClientEvent.Watch(1, RANGE, Optional.of(foreign), Duration.ofHours(1)));
        Report behind = new Report(foreign, List.of(), foreign, at(20));
        answers(0, behind);
        answers(1, behind);
        assertThat(outcomes).isEmpty();

        answers(2, behind);
        assertThat(outcomes).containsExactly(gap(20));
    }

    @Test
    void aLiarCanNeitherHideNorAlterNorInventAChange() {
        openPbft();
        reports(0, 10, 20, change(12, 1), change(12, 2));
        reports(3, 10, 20, change(12, 1));
        reports(3, 10, 20, change(12, 2));
        reports(3, 10, 20, change(12, 1), new Change(at(12), key(2), Optional.of(key(9))));
        reports(3, 10, 20, change(12, 1), change(12, 2), change(12, 3));
        reports(3, 10, 99);
        assertThat(outcomes).isEmpty();

        reports(1, 10, 12, change(12, 1), change(12, 2));
        assertThat(outcomes).containsExactly(told(12, change(12, 1), change(12, 2)));
    }

    @Test
    void aReplicaWithAShortHistoryIsAWitnessOnlyOfWhatFollowsIt() {
        openPbft();
        reports(0, 10, 20, change(20, 1));
        reports(1, 15, 20, change(20, 1));
        assertThat(outcomes).isEmpty();

        reports(2, 10, 15);
        reports(1, 15, 20, change(20, 1));
        assertThat(outcomes).containsExactly(told(20, change(20, 1)));
    }

    @Test
    void withFastReadsAChangeCountsOnceAQuorumHasExecutedIt() {
        open(Protocol.PBFT, 4, true);
        reports(0, 10, 12, change(12, 1));
        reports(1, 10, 12, change(12, 1));
        reports(2, 10, 11);
        assertThat(outcomes).isEmpty();

        reports(2, 12, 12);
        assertThat(outcomes).containsExactly(told(12, change(12, 1)));
    }

    @Test
    void anIdleWatchAdvancesAndIsRenewed() {
        openPbft();
        reports(0, 10, 30);
        reports(1, 10, 31);
        reports(3, 10, 999);
        retries(4);
        assertThat(sent).isEmpty();
        answersProbe(2);
        assertThat(sent).containsExactly("HOLD 31 to 2");
        reports(2, 31, 31);
        retries(1);
        assertThat(sent).containsExactly("HOLD 31 to all");

        on(new ClientEvent.Connected(new ReplicaId(0)));
        assertThat(sent).containsExactly("HOLD 31 to 0");
        assertThat(outcomes).isEmpty();
    }

    @Test
    void aLiarAloneCausesNoGapHoweverSlowTheOthersAre() {
        openPbft();
        reports(3, 99, 99);
        reports(0, 10, 12, change(12, 1));
        retries(19);
        assertThat(outcomes).isEmpty();
        retries(1);
        assertThat(outcomes).containsExactly(new ClientEffect.Fail(1, Reason.TIMEOUT));
    }

    @Test
    void aGapThatAllReportIsToldAtOnceAndALiarCannotChooseItsPosition() {
        openPbft();
        reports(3, 999, 999);
        reports(0, 50, 50);
        reports(1, 51, 51);
        assertThat(outcomes).isEmpty();
        reports(2, 49, 49);
        assertThat(outcomes).containsExactly(gap(51));
        assertThat(sent).containsExactly("CANCEL 10 to all");
    }

    @Test
    void oneWitnessOneRestartAndOneSilentReplicaEndInAGap() {
        open(Protocol.MINBFT, 3, false);
        answers(0, new Report(at(10), List.of(change(12, 1)), at(12), at(50)));
        reports(1, 50, 50);
        retries(1);
        assertThat(sent).containsExactly("HOLD 10 to 0", "HOLD 10 to 1");
        assertThat(outcomes).isEmpty();
        retries(1);
        assertThat(outcomes).containsExactly(gap(50));
    }

    @Test
    void aWatchThatStillAdvancesIsNotStuck() {
        open(Protocol.MINBFT, 3, false);
        reports(2, 999, 999);
        for (int position = 20; position < 50; position++) {
            reports(0, 10, position + 1);
            reports(1, 10, position);
            answers(1, new WatchReply.Overloaded());
            retries(1);
        }
        assertThat(outcomes).isEmpty();
    }

    @Test
    void aShortWaitDoesNotHideAGap() {
        open(Protocol.MINBFT, 3, false);
        fires(ClientTimer.Kind.WATCH_END);
        reports(0, 10, 50);
        reports(1, 50, 50);
        retries(2);
        assertThat(outcomes).containsExactly(gap(50));
    }

    @Test
    void theEndOfTheWaitBringsThePositionUpToDate() {
        openPbft();
        List.of(0, 1, 2).forEach(replica -> reports(replica, 10, 11));
        fires(ClientTimer.Kind.WATCH_END);
        assertThat(sent).containsExactly("POLL 11 to all");
        List.of(0, 1, 2).forEach(replica -> reports(replica, 11, 40));
        assertThat(outcomes).containsExactly(told(40));
    }

    @Test
    void theWaitEndsEvenIfNobodyAnswers() {
        openPbft();
        fires(ClientTimer.Kind.WATCH_END);
        retries(1);
        assertThat(outcomes).containsExactly(told(10));
    }

    @Test
    void afterLateAnswersOneWatchOfThatRangeWaitsForItsOwn() {
        openPbft();
        reports(0, 10, 10);
        endsUnanswered();
        List.of(1, 2).forEach(replica -> reports(replica, 10, 10));

        on(new ClientEvent.Watch(2, KeyRange.withPrefix(key(1)), Optional.of(at(10)), Duration.ZERO));
        on(new ClientEvent.Watch(3, RANGE, Optional.of(at(9)), Duration.ZERO));
        on(new ClientEvent.CancelWatch(3));
        watch(1);
        fires(ClientTimer.Kind.WATCH_END);
        retries(5);
        assertThat(outcomes).isEmpty();
        List.of(0, 1, 2).forEach(replica -> reports(replica, 10, 20));
        assertThat(outcomes).containsExactly(told(20));

        outcomes.clear();
        watch(1);
        endsUnanswered();
    }

    @Test
    void tooFewLateAnswersDoNotProlongTheNextWatch() {
        openPbft();
        endsUnanswered();
        List.of(0, 3, 3).forEach(replica -> reports(replica, 10, 10));

        watch(1);
        endsUnanswered();
    }

    @Test
    void aLiarThatTakesItsReportBackDoesNotProlongTheWait() {
        openPbft();
        endsUnanswered();
        List.of(0, 1, 3).forEach(replica -> reports(replica, 10, 10));

        watch(1);
        fires(ClientTimer.Kind.WATCH_END);
        List.of(0, 1).forEach(replica -> reports(replica, 10, 20));
        reports(3, 10, 20, change(15, 9));
        answers(3, NO);
        retries(1);
        assertThat(outcomes).containsExactly(told(20));
    }

    private void endsUnanswered() {
        fires(ClientTimer.Kind.WATCH_END);
        retries(1);
        assertThat(outcomes).containsExactly(told(10));
        outcomes.clear();
    }

    @Test
    void aFirstPositionIsOneThatACorrectReplicaHasExecuted() {
        openPbft();
        on(new ClientEvent.CancelWatch(1));
        assertThat(sent).containsExactly("CANCEL 10 to all");
        on(new ClientEvent.Watch(1, RANGE, Optional.empty(), Duration.ZERO));
        reports(3, 999, 999);
        reports(0, 20, 20);
        reports(1, 21, 21);
        assertThat(outcomes).containsExactly(told(21));
    }

    @Test
    void aRefusalCountsOnlyIfNoQuorumIsLeftToAllowTheWatch() {
        openPbft();
        answers(3, new WatchReply.Refusal(Bytes.EMPTY));
        answers(0, NO);
        assertThat(outcomes).isEmpty();
        answers(1, NO);
        assertThat(outcomes).containsExactly(new ClientEffect.Complete(1, Result.refused(NO.reason())));
    }

    @Test
    void tooManyWatchesAreRefusedAtOnce() {
        openPbft();
        for (int ticket = 2; ticket <= Watch.MAX_PER_SESSION + 1; ticket++) {
            watch(ticket);
        }
        List.of(0, 1, 2).forEach(replica -> answers(replica, new WatchReply.Overloaded()));
        assertThat(outcomes)
                .containsExactly(
                        new ClientEffect.Fail(Watch.MAX_PER_SESSION + 1, Reason.OVERLOADED),
                        new ClientEffect.Fail(1, Reason.OVERLOADED));
    }

    @Test
    void reportsOfAnEarlierEpochDoNotCount() {
        openPbft();
        reports(0, 10, 12, change(12, 1));
        on(new ClientEvent.EpochBegan(cluster.config(), cluster.clientSealer(0)));
        assertThat(sent).containsExactly("HOLD 10 to all");
        reports(1, 10, 12, change(12, 1));
        assertThat(outcomes).isEmpty();
    }

    @Test
    void reportMemoryIsBoundedPerReplicaAndFavoursTheOldestWatches() {
        openPbft();
        Change large = new Change(at(12), key(1), Optional.of(Bytes.wrap(new byte[1 << 20])));
        Report report = new Report(at(10), List.of(large), at(12), at(12));
        for (int ticket = 8; ticket > 1; ticket--) {
            watch(ticket);
            answers(0, ticket, report);
        }
        answers(0, 1, report);

        answers(1, 8, report);
        assertThat(outcomes).isEmpty();
        answers(1, 1, report);
        assertThat(outcomes).containsExactly(told(12, large));
    }

    @Test
    void aPollAsksTheQuietOnesAgainIfAnotherHasReportedAChange() {
        openPbft();
        fires(ClientTimer.Kind.WATCH_END);
        reports(0, 10, 20);
        reports(0, 10, 20);
        reports(1, 10, 20);
        assertThat(timers).containsExactlyInAnyOrder(ClientTimer.Kind.WATCH);
        reports(2, 10, 22, change(22, 1));
        assertThat(timers).contains(ClientTimer.Kind.WATCH_HEDGE);

        fires(ClientTimer.Kind.WATCH_HEDGE);
        assertThat(sent).containsExactly("POLL 20 to 0", "POLL 20 to 1");
        assertThat(outcomes).isEmpty();
    }

    @Test
    void aPollEndsWithoutAChangeThatOnlyOneReplicaKnows() {
        openPbft();
        fires(ClientTimer.Kind.WATCH_END);
        reports(3, 10, 22, change(22, 1));
        List.of(0, 1, 2).forEach(replica -> reports(replica, 10, 20));
        assertThat(outcomes).isEmpty();

        fires(ClientTimer.Kind.WATCH_HEDGE);
        assertThat(outcomes).containsExactly(told(20));
        assertThat(sent).isEmpty();
    }

    @Test
    void aWatchThatEndsLeavesNoTimerAndIgnoresLateEvents() {
        openPbft();
        assertThat(timers).containsExactlyInAnyOrder(ClientTimer.Kind.WATCH, ClientTimer.Kind.WATCH_END);
        fires(ClientTimer.Kind.WATCH_END);
        List.of(0, 1).forEach(replica -> reports(replica, 10, 11));
        reports(2, 10, 12, change(12, 1));
        reports(1, 10, 12, change(12, 1));
        assertThat(timers).isEmpty();

        List.of(ClientTimer.Kind.WATCH, ClientTimer.Kind.WATCH_HEDGE).forEach(this::fires);
        assertThat(outcomes).containsExactly(told(12, change(12, 1)));

        watch(1);
        on(new ClientEvent.CancelWatch(1));
        assertThat(timers).isEmpty();
    }

    @Test
    void refusalsOfAnEarlierEpochDoNotCount() {
        openPbft();
        List.of(0, 1).forEach(replica -> answers(replica, NO));
        on(new ClientEvent.EpochBegan(cluster.config(), cluster.clientSealer(0)));
        answers(2, NO);
        assertThat(outcomes).isEmpty();
    }

    @Test
    void theReasonOfARefusalNeedsAWitness() {
        openPbft();
        answers(0, new WatchReply.Refusal(Bytes.EMPTY));
        List.of(1, 2).forEach(replica -> answers(replica, NO));
        assertThat(outcomes).containsExactly(new ClientEffect.Complete(1, Result.refused(NO.reason())));
    }

    @Test
    void reportsForAnotherSessionDoNotCount() {
        openPbft();
        reports(0, 10, 12, change(12, 1));
        Report same = new Report(at(10), List.of(change(12, 1)), at(12), at(12));
        WatchReply reply = new WatchReply(new ReplicaId(1), new RequestId(SELF, 8, 1), same);
        on(new ClientEvent.WatchReplyReceived(cluster.replicaSealer(1).seal(reply)));
        assertThat(outcomes).isEmpty();
    }

    private void fires(ClientTimer.Kind kind) {
        timers.remove(kind);
        on(new ClientEvent.TimerFired(new ClientTimer(kind, 1)));
    }

    /** Each ticket has another range, so that none shares a watch. */
    private void watch(long ticket) {
        KeyRange range = ticket == 1 ? RANGE : new KeyRange(Bytes.wrap(new byte[(int) ticket]), Optional.empty());
        on(new ClientEvent.Watch(ticket, range, Optional.of(at(10)), Duration.ofHours(1)));
    }

    private void reports(int replica, long since, long position, Change... changes) {
        answers(replica, new Report(at(since), List.of(changes), at(position), at(position)));
    }

    private void answers(int replica, WatchReply.Content content) {
        answers(replica, 1, content);
    }

    private void answers(int replica, long ticket, WatchReply.Content content) {
        WatchReply reply = new WatchReply(new ReplicaId(replica), new RequestId(SELF, 7, ticket), content);
        on(new ClientEvent.WatchReplyReceived(cluster.replicaSealer(replica).seal(reply)));
    }

    private void retries(int count) {
        for (int i = 0; i < count; i++) {
            fires(ClientTimer.Kind.WATCH);
        }
    }

    private void on(ClientEvent event) {
        sent.clear();
        for (ClientEffect effect : client.handle(event, now)) {
            if (effect instanceof ClientEffect.Send send && send.message().message() instanceof Watch watch) {
                sent.add(watch.kind() + " " + watch.after().value() + " to "
                        + send.to().value());
            } else if (effect instanceof ClientEffect.SendToAll send
                    && send.message().message() instanceof Watch watch) {
                sent.add(watch.kind() + " " + watch.after().value() + " to all");
            } else if (effect instanceof ClientEffect.Send send
                    && send.message().message() instanceof Request question) {
                probe = question.id();
            } else if (effect instanceof ClientEffect.StartTimer start
                    && start.timer().number() == 1) {
                timers.add(start.timer().kind());
            } else if (effect instanceof ClientEffect.StopTimer stop) {
                timers.remove(stop.timer().kind());
            } else if (effect instanceof ClientEffect.Watched
                    || effect instanceof ClientEffect.Complete
                    || effect instanceof ClientEffect.Fail) {
                outcomes.add(effect);
            }
        }
    }

    private static ClientEffect told(long position, Change... changes) {
        return new ClientEffect.Watched(1, new MapChanges(List.of(changes), at(position), false));
    }

    private static ClientEffect gap(long position) {
        return new ClientEffect.Watched(1, new MapChanges(List.of(), at(position), true));
    }

    private static Change change(long at, int key) {
        return new Change(at(at), key(key), Optional.empty());
    }

    private static Bytes key(int number) {
        return Bytes.wrap(new byte[] {(byte) number});
    }

    private static SequenceNumber at(long value) {
        return new SequenceNumber(value);
    }
}
