package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What replica 1 of four passes on to the primary. */
class ForwardingTest extends TestParts {
    private RequestHandler requests;
    private long lastSession;

    ForwardingTest() {
        use(4, Limits.defaults());
        requests = new RequestHandler(parts, () -> {});
    }

    /** The sessions of the requests that go out when one request of each of so many sessions arrives. */
    private List<Long> arrive(int sessions, int bytes) {
        return sessionsIn(step(() -> IntStream.rangeClosed(1, sessions).forEach(session -> offer(0, session, bytes))));
    }

    private void offer(int client, long session, int bytes) {
        RequestId id = new RequestId(new ClientId(client), session, 1);
        requests.onRequest(keys.clientSealer(client).seal(new Request(id, Bytes.wrap(new byte[bytes]))));
    }

    private static List<Long> sessionsIn(Step step) {
        return step.sent(Request.class).stream()
                .map(request -> request.id().session())
                .toList();
    }

    private List<Long> ticks(int count) {
        List<Long> sessions = new ArrayList<>();
        repeat(
                count,
                () -> sessions.addAll(sessionsIn(step(() -> {
                    parts.pool.tick();
                    parts.forwarding.onTick(false);
                }))));
        return sessions;
    }

    @Test
    void smallRequestsGoOutAtOnce() {
        assertThat(arrive(16, 3_000)).hasSize(16);
    }

    @Test
    void aClientThatFloodsGetsOneSessionsWorthInAnInterval() {
        assertThat(flood(0)).isEqualTo(64);
        assertThat(flood(1)).isEqualTo(64);
        ticks(1);
        assertThat(flood(0)).isEqualTo(64);
    }

    @Test
    void manyClientsShareFourSessionsWorth() {
        use(ConfigAndKeys.of(Protocol.PBFT, 4, 6, Limits.defaults()), new CommonParts());
        requests = new RequestHandler(parts, () -> {});

        assertThat(IntStream.range(0, 6).map(this::flood).sum()).isEqualTo(4 * 64);
    }

    /** The sessions that are shown this replica's view. */
    private static List<Long> toldIn(Step step) {
        return step.of(Effect.SendToClient.class).stream()
                .map(sent -> ((Reply) sent.reply().message()).request())
                .filter(RequestId::isQuestion)
                .map(RequestId::session)
                .toList();
    }

    @Test
    void aPrimaryThatIsReplacedPassesOnSmallRequestsAndShowsTheOtherSessionsTheView() {
        parts.synchronizer.resume(new View(1), true);
        offer(0, 1, 100_000);
        offer(1, 2, 1_000_000);
        offer(2, 3, 3_000);
        parts.synchronizer.resume(new View(2), true);

        Step step = step(bare::enter);

        assertThat(sessionsIn(step)).containsExactly(3L);
        assertThat(toldIn(step)).containsExactly(1L, 2L);
        parts.synchronizer.resume(new View(3), true);
        assertThat(sessionsIn(step(bare::enter))).isEmpty();
    }

    @Test
    void aPrimaryThatIsReplacedPassesOnNoMoreThanASecondsThroughput() {
        parts.synchronizer.resume(new View(1), true);
        Request large = new Request(request(0, 1, 1).message().id(), Bytes.wrap(new byte[3_000]));
        for (int number = 0; number < 128; number++) {
            RequestId id = new RequestId(large.client(), 1, 1L + number);
            requests.onRequest(keys.clientSealer(0).seal(new Request(id, large.operation())));
        }
        parts.synchronizer.resume(new View(2), true);

        Step step = step(bare::enter);

        assertThat(sessionsIn(step)).hasSize((int) (1 + parts.admissions.shortQueueBytes() / large.weight()));
        assertThat(toldIn(step)).containsExactly(1L);
    }

    @Test
    void aBackupShowsItsViewToASessionWhoseRequestItKeeps() {
        assertThat(toldIn(step(() -> offer(0, 7, 1_000_000)))).containsExactly(7L);
    }

    @Test
    void whatCannotBeOrderedYetStaysHere() {
        assertThat(sessionsIn(step(() -> requests.onRequest(request(0, 1, 2))))).isEmpty();
    }

    /** Returns how many of a new session's hundred requests go out. */
    private int flood(int client) {
        lastSession++;
        return sessionsIn(step(() -> IntStream.rangeClosed(1, 100)
                        .forEach(number -> requests.onRequest(request(client, lastSession, number)))))
                .size();
    }

    @Test
    void onAFastLinkOneBurstGoesOutInEachInterval() {
        assertThat(arrive(4, 31_000)).containsExactly(1L);
        assertThat(ticks(5)).containsExactly(1L, 2L, 3L, 4L, 1L);
    }

    @Test
    void whileNothingIsOrderedTheOldestRequestGoesToAllOnceInATenure() {
        assertThat(arrive(1, 10)).hasSize(1);
        List<Integer> shownAt = new ArrayList<>();
        for (int tick = 0; tick <= 60; tick++) {
            if (!step(() -> parts.forwarding.onTick(false))
                    .of(Effect.Broadcast.class)
                    .isEmpty()) {
                shownAt.add(tick);
            }
            parts.pool.tick();
        }
        assertThat(shownAt).containsExactly(30, 60);
    }

    @Test
    void whileOthersAreOrderedAVeryLargeRequestGoesOutOnceInTwentyTimeouts() {
        assertThat(arrive(2, 1_000_000)).isEmpty();
        Runnable ordering = () -> {
            parts.pool.tick();
            parts.forwarding.onTick(true);
        };

        assertThat(sessionsIn(step(() -> repeat(200, ordering)))).isEmpty();
        assertThat(sessionsIn(step(() -> repeat(200, ordering)))).containsExactly(1L);
    }

    @Test
    void aVeryLargeRequestGoesOutAfterATimeoutOfSilence() {
        arrive(1, 1_000_000);

        assertThat(ticks(9)).isEmpty();
        assertThat(ticks(1)).containsExactly(1L);
    }

    @Test
    void aVeryLargeRequestStaysHereWhileAnAnnouncedProposalMayBeOnItsWay() {
        arrive(1, 1_000_000);
        parts.monitor.onProposalAnnounced(1_000_000);

        assertThat(sessionsIn(step(() -> repeat(29, () -> bare.passInterval(false)))))
                .isEmpty();
        assertThat(sessionsIn(step(() -> bare.passInterval(false)))).containsExactly(1L);
    }

    @Test
    void anAnnouncementHoldsNothingBackWhileThePrimaryOrders() {
        parts.monitor.onProposalAnnounced(1_000_000);
        assertThat(arrive(1, 20_000)).isEmpty();

        Step step = step(() -> repeat(5, () -> {
            parts.pool.tick();
            parts.forwarding.onTick(true);
        }));

        assertThat(sessionsIn(step)).containsExactly(1L);
    }

    @Test
    void aLargeRequestGoesToAllOnlyAfterATenureOfSilence() {
        arrive(1, 100_000);
        repeat(10, () -> {
            parts.pool.tick();
            parts.forwarding.onTick(true);
        });

        assertThat(recipientsIn(49)).containsOnly(id(0));
        assertThat(recipientsIn(1)).contains(id(2), id(3));
    }

    private List<ReplicaId> recipientsIn(int ticks) {
        Step step = step(() -> repeat(ticks, () -> {
            parts.pool.tick();
            parts.forwarding.onTick(false);
        }));
        return step.of(Effect.Send.class).stream().map(Effect.Send::to).toList();
    }

    /** Its own votes wait behind that request. */
    @Test
    void aReplicaThatPassesOnAVeryLargeRequestAllowsThePrimaryTheTimeForIt() {
        parts.synchronizer.resume(new View(1), true);
        arrive(1, 1_000_000);
        parts.synchronizer.resume(new View(4), true);
        bare.enter();
        assertThat(parts.monitor.ticksForProposal()).isZero();

        assertThat(ticks(5)).containsExactly(1L);

        assertThat(parts.monitor.ticksForProposal()).isEqualTo(25);
    }

    /** Replica 1 is the third backup after replica 2. */
    @Test
    void backupsTakeTurnsToForwardAVeryLargeRequest() {
        parts.synchronizer.resume(new View(2), true);
        arrive(1, 1_000_000);

        assertThat(ticks(14)).isEmpty();
        assertThat(ticks(1)).containsExactly(1L);
    }

    @Test
    void aPrimaryThatIsReplacedPassesOnNothingBeforeTheNextViewBegins() {
        parts.synchronizer.resume(new View(1), true);
        arrive(1, 1_000);
        parts.synchronizer.resume(new View(2), false);
        assertThat(ticks(5)).isEmpty();

        parts.synchronizer.enter(new View(2));
        assertThat(sessionsIn(step(bare::enter))).containsExactly(1L);
    }

    private void useProbes() {
        use(keys, new CommonParts());
        requests = new RequestHandler(parts, () -> {});
    }

    private void primaryAnswersProbe() {
        parts.readings.onTick();
        parts.inTransit.probe(parts.inTransit::onAnswer);
    }

    @Test
    void smallRequestsAreNotForwardedAgainWhileInTransit() {
        useProbes();
        arrive(2, 10);
        assertThat(ticks(9)).containsExactly(1L, 2L);
        primaryAnswersProbe();
        assertThat(ticks(1)).containsExactly(1L, 2L);
    }

    @Test
    void theBudgetForSmallRequestsLastsForARoundTrip() {
        useProbes();
        flood(0);
        ticks(3);
        assertThat(flood(0)).isZero();
        primaryAnswersProbe();
        ticks(1);
        assertThat(flood(0)).isEqualTo(64);
    }

    @Test
    void aSlowBurstIsFollowedByARestThatSilenceEnds() {
        useProbes();
        assertThat(arrive(2, 20_000)).containsExactly(1L);
        assertThat(ticks(2)).isEmpty();
        primaryAnswersProbe();
        assertThat(ticks(2)).isEmpty();
        assertThat(ticks(1)).hasSize(1);
    }

    @Test
    void aSlowPrimaryGetsSmallRequestsOnlyInBursts() {
        useProbes();
        parts.inTransit.mark(id(0));
        parts.inTransit.probe((peer, name) -> {});
        repeat(2, parts.readings::onTick);
        assertThat(flood(0)).isEqualTo(64);

        parts.readings.onTick();
        assertThat(flood(1)).isZero();
        assertThat(ticks(1)).containsExactly(1L, 2L);
    }

    @Test
    void aLargeRequestIsNotShownAgainWhileInTransit() {
        useProbes();
        arrive(1, 20_000);

        assertThat(copiesToBackups(61)).isEqualTo(2);
        primaryAnswersProbe();
        assertThat(copiesToBackups(30)).isEqualTo(2);
    }

    private long copiesToBackups(int ticks) {
        Runnable tick = () -> {
            parts.forwarding.onTick(false);
            parts.pool.tick();
        };
        return step(() -> repeat(ticks, tick)).of(Effect.Send.class).stream()
                .filter(send -> !send.to().equals(parts.primary()))
                .count();
    }
}
