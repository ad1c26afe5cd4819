package dev.quorate.sample.usig;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaListener;
import dev.quorate.core.View;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * MinBFT with default limits, on USIGs that are slow and do not say so. Only the clients are more patient. Isolated, because
 * the load of other tests could cause a view change.
 */
@Isolated
@Tag("long")
class SlowUsigTest {
    private static final int DELAY_MILLIS = 200;
    private static final int OPEN_REQUESTS = 1024;
    /** An epoch ends at a checkpoint, which takes one marker. The rest is for the starts and the next view. */
    private static final int UIS_TO_END_AN_EPOCH = 16;

    private final Queue<View> viewChanges = new ConcurrentLinkedQueue<>();
    private TestCluster cluster;
    private long sum;

    static TestClusterBuilder slowCluster(int delayMillis) {
        Map<String, String> settings = Map.of(SlowUsigProvider.DELAY, Integer.toString(delayMillis));
        return TestCluster.of(Counter::new)
                .choices(old -> new Choices(Protocol.MINBFT, old.limits(), false, SlowUsigProvider.NAME, settings));
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void manyOpenRequestsFillTheBatchesAndCauseNoViewChange() {
        open(DELAY_MILLIS);
        int rounds = 8;
        int perSession = cluster.config().limits().get(Limit.REQUESTS_PER_SESSION);
        List<BftClient> sessions = new ArrayList<>();
        for (int i = 0; i < OPEN_REQUESTS / perSession; i++) {
            sessions.add(cluster.connect(i % 4));
        }
        long start = System.nanoTime();
        List<CompletableFuture<byte[]>> chains = new ArrayList<>();
        for (int i = 0; i < OPEN_REQUESTS; i++) {
            chains.add(addInTurn(sessions.get(i / perSession), rounds));
        }
        chains.forEach(CompletableFuture::join);
        sum = (long) OPEN_REQUESTS * rounds;
        report(sum + " requests, " + sum * 1_000_000_000 / (System.nanoTime() - start) + " a second", start, mostUis());
        assertThat(viewChanges).isEmpty();
        assertThat(sum / mostUis()).as("requests for each UI").isGreaterThanOrEqualTo(100);
        add(1);
    }

    /** A new view must not cost a UI for each position since the checkpoint. */
    @ParameterizedTest
    @ValueSource(ints = {2, 60})
    void aKilledPrimaryIsReplacedWithFewUis(int positions) {
        open(DELAY_MILLIS);
        add(positions);
        cluster.awaitCaughtUp();
        int primary = cluster.primary();
        assertThat(cluster.replica(primary).status().stable().value()).isZero();
        int before = mostUis();
        long start = System.nanoTime();
        cluster.kill(primary);
        add(1);
        report("a new primary after " + positions + " positions", start, mostUis() - before);
        assertThat(cluster.primary()).isNotEqualTo(primary);
        assertThat(viewChanges.stream().distinct()).hasSize(1);
        assertThat(mostUis() - before).as("UIs").isLessThanOrEqualTo(10);
    }

    @Test
    void aReplicaThatLostItsStoreRejoins() throws Exception {
        open(DELAY_MILLIS);
        add(3);
        cluster.kill(2);
        LocalCluster.delete(cluster.folder().storeDirectory(2));
        int before = mostUis();
        long start = System.nanoTime();
        cluster.start(2);
        cluster.awaitCaughtUp();
        add(1);
        report("a rejoin", start, mostUis() - before);
        assertThat(mostUis() - before).as("UIs").isLessThanOrEqualTo(UIS_TO_END_AN_EPOCH);
        cluster.kill(1);
        add(2); // Not without the vote of replica 2.
    }

    @Test
    void aChangeNeedsNoViewChangeButTheRotationOfTheFirstPrimary() {
        open(DELAY_MILLIS);
        add(3);
        int before = mostUis();
        long start = System.nanoTime();
        cluster.change(change -> change.limit(Limit.MAX_BATCH_REQUESTS, 500));
        add(1);
        report("a change", start, mostUis() - before);
        add(2);
        assertThat(mostUis() - before).as("UIs").isLessThanOrEqualTo(UIS_TO_END_AN_EPOCH);
        assertThat(cluster.primary()).isEqualTo(1);
        assertThat(viewChanges).isSubsetOf(new View(1));
    }

    @Test
    void anIdleClusterMakesNoUi() {
        open(DELAY_MILLIS);
        add(2);
        cluster.awaitCaughtUp();
        // Each replica needs one UI for each batch: the new cluster's first TIME request, and the two calls.
        // The wait spans several idle statuses and view timeouts.
        cluster.await("the last votes", () -> uis().stream().allMatch(calls -> calls >= 3));
        Patience.eventually().during(Duration.ofSeconds(5)).until(() -> uis().equals(List.of(3, 3, 3)));
        assertThat(cluster.replica(0).status().executed().value()).isEqualTo(3);
        assertThat(viewChanges).isEmpty();
    }

    @Test
    void aSlowPrimaryAmongFastReplicasIsReplacedOnce() {
        open(0);
        brake(0).addDelay(DELAY_MILLIS);
        while (viewChanges.isEmpty()) {
            add(1);
        }
        add(40);
        assertThat(viewChanges).containsOnly(new View(1));
    }

    /** The fast replicas measure only their own USIGs, so they have to learn from the timeouts. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void oneSlowReplicaAndOneFastGoOnWhenTheOtherDies(int slow) {
        // A trial would rightly replace a slow primary.
        open(slow == 0 ? slowCluster(0).limit(Limit.PRIMARY_TRIAL_SECONDS, 0) : slowCluster(0));
        brake(slow).addDelay(DELAY_MILLIS);
        add(40);
        assertThat(viewChanges).isEmpty();
        int before = brake(slow).calls();
        long start = System.nanoTime();
        cluster.kill(slow == 0 ? 1 : 0);
        add(3);
        report("going on with the slow replica " + slow, start, brake(slow).calls() - before);
    }

    @Test
    void aUiThatTakesLongerThanTheViewTimeoutWorksFromTheStart() {
        open(1500);
        long start = System.nanoTime();
        add(2);
        report("two requests at 1500 ms, views " + viewChanges, start, mostUis());
        viewChanges.clear();
        add(3);
        assertThat(viewChanges).as("view changes once the time is known").isEmpty();
    }

    @Test
    void aPrimaryWhoseUsigHangsIsReplaced() {
        open(DELAY_MILLIS);
        add(2);
        brake(0).block();
        long start = System.nanoTime();
        add(1);
        report("replacing a primary whose USIG hangs", start, mostUis() - 3);
        assertThat(cluster.primary()).isEqualTo(1);
        brake(0).release();
        cluster.kill(2);
        add(2); // Not without the vote of replica 0, whose stream now has a late PREPARE.
    }

    private void open(int delayMillis) {
        open(slowCluster(delayMillis));
    }

    private void open(TestClusterBuilder plan) {
        ReplicaListener listener = new ReplicaListener() {
            @Override
            public void viewChangeStarted(View target) {
                viewChanges.add(target);
            }
        };
        cluster = plan.eachReplica((builder, number) -> builder.listener(listener))
                .open();
    }

    /** One request after the other, so that each takes a position. */
    private void add(int requests) {
        for (int i = 0; i < requests; i++) {
            assertThat(Counter.sum(cluster.client(0).invoke(Counter.add(1)).join()))
                    .isEqualTo(++sum);
        }
    }

    private static CompletableFuture<byte[]> addInTurn(BftClient session, int requests) {
        CompletableFuture<byte[]> first = session.invoke(Counter.add(1));
        return requests == 1 ? first : first.thenComposeAsync(result -> addInTurn(session, requests - 1));
    }

    private Brake brake(int replica) {
        return Brake.of(cluster.folder().usigDirectory(replica));
    }

    private List<Integer> uis() {
        return List.of(brake(0).calls(), brake(1).calls(), brake(2).calls());
    }

    private int mostUis() {
        return uis().stream().max(Integer::compare).orElseThrow();
    }

    private static void report(String what, long startNanos, int uis) {
        System.out.printf("slow USIG: %s: %d ms, %d UIs%n", what, (System.nanoTime() - startNanos) / 1_000_000, uis);
    }
}
