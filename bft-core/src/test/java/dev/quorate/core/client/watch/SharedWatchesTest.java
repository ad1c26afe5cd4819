package dev.quorate.core.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.link.CallTimes;
import dev.quorate.core.client.protocol.ClientProtocol;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Several calls that watch one range. All replicas answer alike, to the last WATCH. */
class SharedWatchesTest {
    private static final KeyRange RANGE = KeyRange.withPrefix(Bytes.EMPTY);
    private static final Bytes KEY = Bytes.fromHex("01");
    private static final Duration WAIT = Duration.ofHours(1);

    private final ConfigAndKeys cluster = ConfigAndKeys.of(Protocol.PBFT, 4, 1, Limits.defaults(), false);
    private final ClientProtocol client =
            new ClientProtocol(cluster.config(), new ClientId(0), 7, cluster.clientSealer(0));
    private final List<String> sent = new ArrayList<>();
    private final List<ClientEffect> outcomes = new ArrayList<>();
    private final Set<Long> timedWaits = new TreeSet<>();
    private Watch last;
    private long nanos;

    @Test
    void eachCallGetsThePartOfOneAnswerThatFollowsItsPosition() {
        watch(1, 10);
        watch(2, 12);
        watch(3, 15);
        watch(4, 30);
        hasSent("HOLD 10");
        report(20, change(12), change(15));
        hasEnded(told(1, 20, change(12), change(15)), told(2, 20, change(15)));
        hasSent("HOLD 20", "HOLD 30");
    }

    @Test
    void anEarlierOrForeignPositionOrAnotherRangeGetsItsOwnWatch() {
        share(10, change(12));
        watch(3, 12);
        watch(4, 9);
        watch(5, 1L << 41);
        on(new ClientEvent.Watch(6, KeyRange.key(KEY), Optional.of(at(10)), WAIT));
        hasSent("HOLD 12", "HOLD 9", "HOLD " + (1L << 41), "HOLD 10");
        hasEnded();
    }

    @Test
    void aCallThatDoesNotWaitAlwaysAsksTheReplicas() {
        share(10, change(12));
        watch(3, 12);
        on(new ClientEvent.Watch(4, RANGE, Optional.of(at(10)), Duration.ZERO));
        on(new ClientEvent.Watch(5, RANGE, Optional.of(at(12)), Duration.ZERO));
        on(new ClientEvent.Watch(6, RANGE, Optional.empty(), Duration.ZERO));
        hasSent("HOLD 12", "POLL 10", "POLL 12", "POSITION 0");
        report(40);
        hasEnded(told(6, 40));

        watch(7, 5);
        hasSent("HOLD 5"); // A position says nothing about the changes before it.
    }

    @Test
    void aWatcherThatComesBackWithinASecondCostsNothing() {
        share(10, change(12));
        share(12, change(15));
        share(16, change(19));
        watch(3, 11);
        hasEnded(told(3, 15, change(12), change(15)));
        hasSent();

        nanos += RecentChanges.LIFETIME.toNanos();
        watch(4, 11);
        hasSent("HOLD 11");
    }

    @Test
    void nothingIsKeptForALoneWatcherOrFromAnEarlierEpoch() {
        share(10, change(12));
        on(new ClientEvent.EpochBegan(cluster.config(), cluster.clientSealer(0)));
        watch(3, 10);
        report(12, change(12));
        watch(4, 10);
        hasSent("HOLD 10", "HOLD 10");
    }

    @Test
    void keptAnswersAreBoundedAndReturnedInParts() {
        RecentChanges recent = new RecentChanges(new CallTimes());
        Optional<Bytes> value = Optional.of(Bytes.wrap(new byte[RecentChanges.MAX_BYTES / 4]));
        for (int i = 1; i <= 4; i++) {
            recent.add(RANGE, at(i - 1), new MapChanges(List.of(new Change(at(i), KEY, value)), at(i), false));
        }
        assertThat(recent.after(RANGE, at(0)).position()).isEqualTo(at(0));
        assertThat(recent.after(RANGE, at(1)).position()).isEqualTo(at(2));

        for (int i = 0; i < RecentChanges.MAX_ANSWERS; i++) {
            recent.add(KeyRange.key(KEY), at(0), new MapChanges(List.of(), at(1), false));
        }
        assertThat(recent.has(RANGE)).isFalse();
    }

    @Test
    void theEndOfOneWaitAdvancesTheOtherCalls() {
        List.of(1, 2, 3).forEach(ticket -> watch(ticket, 10));
        waitEnds(2);
        waitEnds(3);
        report(40);
        hasEnded(told(2, 40), told(3, 40));
        assertThat(timedWaits).containsExactly(1L);

        watch(4, 10);
        hasSent("HOLD 10", "POLL 10", "HOLD 40");
        report(41, change(41));
        hasEnded(told(1, 41, change(41)), told(4, 41, change(41)));
        assertThat(timedWaits).isEmpty();
    }

    @Test
    void aShortWaitAdvancesBesideAWatcherThatIsBehind() {
        watch(1, 10);
        watch(2, 30);
        waitEnds(2);
        report(12, change(12));
        hasSent("HOLD 10", "POLL 10", "POLL 30");
        report(40);
        hasEnded(told(1, 12, change(12)), told(2, 40));
    }

    @Test
    void aWatchIsCancelledWithItsLastCall() {
        watch(1, 10);
        watch(2, 10);
        on(new ClientEvent.CancelWatch(1));
        hasSent("HOLD 10");
        on(new ClientEvent.CancelWatch(2));
        hasSent("CANCEL 10");
        assertThat(last.id().number()).isEqualTo(1);
        assertThat(timedWaits).isEmpty();
        hasEnded();
    }

    @Test
    void aGapDoesNotSpreadToALaterPosition() {
        watch(1, 10);
        watch(2, 45);
        answer(new WatchReply.Report(at(40), List.of(), at(50), at(50)));
        hasEnded(new ClientEffect.Watched(1, new MapChanges(List.of(), at(50), true)));
        hasSent("HOLD 10", "CANCEL 10", "HOLD 45");
    }

    @Test
    void aRefusalCountsOnlyForCallsThatPrecedeTheWatch() {
        share(10, change(12));
        List.of(3, 4, 5).forEach(ticket -> watch(ticket, 12));
        Result refused = Result.refused(KEY);
        answer(new WatchReply.Refusal(KEY));
        hasEnded(new ClientEffect.Complete(3, refused));
        answer(new WatchReply.Refusal(KEY));
        hasEnded(new ClientEffect.Complete(4, refused), new ClientEffect.Complete(5, refused));

        watch(6, 10);
        hasEnded();
    }

    @Test
    void aCallThatJoinedFailsOnlyInAWatchOfItsOwn() {
        watch(1, 10);
        watch(2, 11);
        answer(new WatchReply.Overloaded());
        hasEnded(new ClientEffect.Fail(1, Reason.OVERLOADED));
        answer(new WatchReply.Overloaded());
        hasEnded(new ClientEffect.Fail(2, Reason.OVERLOADED));
    }

    /** Two calls get a change from one watch. */
    private void share(long after, Change change) {
        long position = change.position().value();
        watch(100 * after, after);
        watch(100 * after + 1, after);
        report(position, change);
        hasSent("HOLD " + after);
        hasEnded(told(100 * after, position, change), told(100 * after + 1, position, change));
    }

    private void watch(long ticket, long after) {
        on(new ClientEvent.Watch(ticket, RANGE, Optional.of(at(after)), WAIT));
    }

    private void waitEnds(long ticket) {
        on(new ClientEvent.TimerFired(new ClientTimer(ClientTimer.Kind.WATCH_END, ticket)));
    }

    private void report(long position, Change... changes) {
        answer(new WatchReply.Report(last.after(), List.of(changes), at(position), at(position)));
    }

    private void answer(WatchReply.Content content) {
        Watch asked = last;
        for (int replica = 0; replica < cluster.config().n(); replica++) {
            WatchReply reply = new WatchReply(new ReplicaId(replica), asked.id(), content);
            on(new ClientEvent.WatchReplyReceived(cluster.replicaSealer(replica).seal(reply)));
        }
    }

    private void on(ClientEvent event) {
        for (ClientEffect effect : client.handle(event, nanos)) {
            if (effect instanceof ClientEffect.SendToAll send && send.message().message() instanceof Watch watch) {
                sent.add(watch.kind() + " " + watch.after().value());
                last = watch;
            } else if (effect instanceof ClientEffect.StartTimer start
                    && start.delay().equals(WAIT)) {
                timedWaits.add(start.timer().number());
            } else if (effect instanceof ClientEffect.StopTimer stop
                    && stop.timer().kind() == ClientTimer.Kind.WATCH_END) {
                timedWaits.remove(stop.timer().number());
            } else if (effect instanceof ClientEffect.Watched
                    || effect instanceof ClientEffect.Complete
                    || effect instanceof ClientEffect.Fail) {
                outcomes.add(effect);
            }
        }
    }

    private void hasSent(String... watches) {
        assertThat(sent).containsExactly(watches);
        sent.clear();
    }

    private void hasEnded(ClientEffect... expected) {
        assertThat(outcomes).containsExactly(expected);
        outcomes.clear();
    }

    private static ClientEffect told(long ticket, long position, Change... changes) {
        return new ClientEffect.Watched(ticket, new MapChanges(List.of(changes), at(position), false));
    }

    private static Change change(long position) {
        return new Change(at(position), KEY, Optional.empty());
    }

    private static SequenceNumber at(long value) {
        return new SequenceNumber(value);
    }

    @Test
    void aCallThatHasJustJoinedDoesNotTimeOut() {
        ClientEvent retry = new ClientEvent.TimerFired(new ClientTimer(ClientTimer.Kind.WATCH, 1));
        watch(1, 10);
        for (int i = 1; i < 20; i++) {
            on(retry);
        }
        hasEnded();
        watch(2, 10);
        on(retry);
        hasEnded(new ClientEffect.Fail(1, Reason.TIMEOUT));
    }

    @Test
    void positionQueriesQueueBesideAllTheWatchesThatAClientMayHave() {
        int inFlight = cluster.config().limits().get(Limit.REQUESTS_PER_SESSION);
        LongStream.rangeClosed(1, inFlight + 2).forEach(this::query);
        assertThat(sent).hasSize(inFlight);
        LongStream.rangeClosed(1, Watch.MAX_PER_SESSION).forEach(i -> watch(10_000 + i, 10));
        hasEnded();
        sent.clear();

        on(new ClientEvent.CancelWatch(inFlight + 1));
        on(new ClientEvent.CancelWatch(1));
        hasSent("CANCEL 0", "POSITION 0");
        report(40);
        hasEnded(told(inFlight + 2, 40));
        query(20_000);
        hasSent("POSITION 0");
    }

    @Test
    void theQueueOfPositionQueriesIsBoundedInLengthAndTime() {
        int inFlight = cluster.config().limits().get(Limit.REQUESTS_PER_SESSION);
        int most = inFlight + PositionQueries.MAX_WAITING;
        LongStream.rangeClosed(1, most + 1).forEach(this::query);
        hasEnded(new ClientEffect.Fail(most + 1, Reason.OVERLOADED));

        on(new ClientEvent.CancelWatch(1));
        waitEnds(inFlight + 1);
        waitEnds(most);
        hasEnded(new ClientEffect.Fail(inFlight + 1, Reason.TIMEOUT), new ClientEffect.Fail(most, Reason.TIMEOUT));
    }

    private void query(long ticket) {
        on(new ClientEvent.Watch(ticket, RANGE, Optional.empty(), Duration.ZERO));
    }
}
