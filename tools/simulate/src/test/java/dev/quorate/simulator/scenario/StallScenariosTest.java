package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.stall.OverdueTimer;
import dev.quorate.usig.UsigDurability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replica 0 of three in MinBFT tries to stall the others, with valid messages and an honest USIG. The network loses nothing. */
final class StallScenariosTest {
    private static final int K = Limit.CHECKPOINT_INTERVAL.defaultValue();
    private static final int DEFAULT_TIMEOUT = Limit.VIEW_TIMEOUT.defaultValue();

    private final List<OverdueTimer> services = new ArrayList<>();
    private Scenario scenario;
    private PlayedReplica played;
    private MinLiar liar;
    private ScriptedClient client;
    private long position;

    private void start(int viewTimeoutMillis) {
        scenario = Scenario.minbft(3)
                .limit(Limit.VIEW_TIMEOUT, viewTimeoutMillis)
                .played(0)
                .usigs(UsigDurability.LOG)
                .limit(Limit.HISTORY_BYTES, Limit.HISTORY_BYTES.defaultValue())
                .limit(Limit.CLIENT_TIMEOUT, 3_600_000)
                .cores(new CoreFactory() {
                    @Override
                    public ReplicaCore replica(
                            ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
                        services.add(0, new OverdueTimer());
                        return CoreFactory.super.replica(config, identity, services.get(0), usig);
                    }
                })
                .start();
        played = scenario.played(0);
        liar = new MinLiar(scenario, 0);
        client = scenario.client(0);
    }

    @Test
    @Tag("long")
    void v12ACallCompletesThoughARoundTripExceedsTheTimeout() {
        start(DEFAULT_TIMEOUT);
        completeCallOverSlowLinks(600);
    }

    /** Here a round trip exceeds even the longest grace period. */
    @Test
    @Tag("long")
    void v12TheTimeoutGrowsThoughOnlyTheBackupsTimerRunsOutInEachView() {
        start(200);
        completeCallOverSlowLinks(1_000);

        assertThat(scenario.replica(1).viewTimeout()).isGreaterThan(Duration.ofMillis(200));
    }

    /** The liar's own links are fast. */
    private void completeCallOverSlowLinks(long linkMillis) {
        List<MinAccept> heard = new ArrayList<>();
        scenario.lose(Flow.of(MinAccept.class, heard::add).to(0));
        client.invoke("call");
        runMillis(5);

        long left = 0;
        while (isWithinSeconds(60) && !client.isIdle()) {
            setLinkMillis(1);
            for (int replica = 1; replica <= 2; replica++) {
                long view = viewOf(replica);
                if (view % 3 != 0 || replica == 2 || viewOf(2) > view) {
                    liar.wish(replica, view + 1); // In its own view, it resigns to replica 2 first.
                }
                if (view > left && (view % 3 == 3 - replica || (view % 3 == 0 && replica == 2))) {
                    left = view;
                    liar.leaveFor(view); // Starts the backup's timer.
                    liar.tellNews(replica);
                }
            }
            heard.stream()
                    .filter(accept -> accept.view().primary(3).equals(accept.replica()))
                    .forEach(liar::second);
            heard.clear();
            setLinkMillis(linkMillis);
            runMillis(20);
        }

        assertThat(client.results()).as("results in view %d", viewOf(1)).hasSize(1);
    }

    /** The primary orders only markers, and hides them from replica 2. No client complains on a timer's behalf. */
    @ParameterizedTest(name = "a marker in {0} ms")
    @ValueSource(ints = {700, 100})
    @Tag("long")
    void p13ATimerFiresThoughOneBackupFetchesStateAfterState(int periodMillis) {
        start(DEFAULT_TIMEOUT);
        client.invoke("set");
        runMillis(20);
        liar.propose(0, ++position, PlayedReplica.batch(played.received(Request.class)));
        liar.tellNews(1, 2);
        scenario.runUntil(client::isIdle, Scripts.SOON);

        while (isWithinSeconds(20) && services.stream().noneMatch(OverdueTimer::hasFired)) {
            liar.propose(0, position + 1, Batch.MARKER);
            position += K - position % K;
            liar.tellNews(1);
            runMillis(5);
            liar.checkpointsAt(position).stream()
                    .map(Verified::message)
                    .findFirst()
                    .map(vote -> played.seal(
                            new Checkpoint(played.id(), vote.sequenceNumber(), vote.root(), vote.streams())))
                    .ifPresent(played::broadcast);
            runMillis(periodMillis - 5);
        }

        assertThat(services).anyMatch(OverdueTimer::hasFired);
    }

    /** Each correct primary leaves for its view half a timeout before its backup, and is offered a stream that the backup cannot fetch in time. */
    @Test
    @Tag("long")
    void v13ACallCompletesThoughEachPrimaryGetsAHeadStartAndAPaddedStream() {
        start(DEFAULT_TIMEOUT);
        setLinkMillis(1);
        client.invoke("call");
        runMillis(50);

        for (long view = 0; isWithinSeconds(20) && !client.isIdle(); view += 3) {
            orderOnlyStarts(view);
            liar.wish(1, view + 1);
            defeat(view + 1, 1, 2);
            if (!client.isIdle()) {
                defeat(view + 2, 2, 1);
            }
            if (!client.isIdle()) {
                begin(view + 3);
            }
        }

        assertThat(client.results()).as("results in view %d", viewOf(1)).hasSize(1);
    }

    /** A STARTS frees the quota for padding. */
    private void orderOnlyStarts(long view) {
        fillUpToCheckpoint(view);
        List<Signed<Checkpoint>> votes =
                liar.checkpointsAt(position).stream().map(Verified::signed).toList();
        if (votes.size() == 2) {
            liar.propose(
                    view,
                    ++position,
                    Batches.of(played.seal(new MinStarts(played.id(), new StableCertificate(votes)))));
        }
        fillUpToCheckpoint(view);
    }

    private void fillUpToCheckpoint(long view) {
        do {
            liar.propose(view, ++position, Batches.nullBatch());
        } while (position % K != 0);
        liar.tellNews(1, 2);
        runMillis(20);
    }

    /** The primary has left for the view already, and the backup has not. */
    private void defeat(long view, int primary, int backup) {
        runMillis(100);
        liar.pad(9_000);
        for (int open = 1; primary == 1 && open <= Limit.PIPELINE_DEPTH.defaultValue(); open++) {
            liar.propose(view - 1, position + open, Batches.nullBatch()); // These fill its successors' pipelines.
        }
        liar.tellNews(primary);
        runMillis(Math.floorMod(50 - scenario.elapsed().toMillis(), 100)); // Midway between two ticks.
        liar.wish(primary, view);
        liar.wish(backup, view);
        scenario.runFor(Duration.ofNanos(500_000));
        liar.leaveFor(view);
        liar.tellNews(primary);
        scenario.runFor(Duration.ofNanos(4_500_000));

        // Only the backup's timer runs out: the primary gets its second ACCEPT just in time.
        scenario.runFor(scenario.replica(primary).viewTimeout().minusMillis(15));
        liar.accepted(primary, view).map(Verified::message).ifPresent(liar::second);
        for (int i = 0; i < 1000 && viewOf(backup) == view && !client.isIdle(); i++) {
            liar.wish(backup, view + 1);
            runMillis(5);
        }
    }

    private void begin(long view) {
        liar.leaveFor(view);
        liar.say(new MinNewView(
                played.id(), new View(view), new SequenceNumber(position), List.of(played.id(), new ReplicaId(2))));
        liar.tellNews(1, 2);
        runMillis(400);
    }

    private long viewOf(int replica) {
        return scenario.status(replica).view().number();
    }

    private boolean isWithinSeconds(int seconds) {
        return scenario.elapsed().toSeconds() < seconds;
    }

    private void runMillis(int millis) {
        scenario.runFor(Duration.ofMillis(millis));
    }

    private void setLinkMillis(long millis) {
        scenario.network(new LinkConditions(millis * 1_000_000, 0, 0, 1, 0, 0, 0));
    }
}
