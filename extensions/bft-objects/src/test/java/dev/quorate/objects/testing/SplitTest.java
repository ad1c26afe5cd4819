package dev.quorate.objects.testing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.InvocationException;
import dev.quorate.core.Versions;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredMap;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SplitTest {
    interface Stamps {
        int stamp(String key);
    }

    static final class Stamper implements Stamps {
        private final StoredMap<String, Integer> stamps = new StoredMap<>();
        private final int own;

        Stamper(int own) {
            this.own = own;
        }

        @Override
        public int stamp(String key) {
            stamps.put(key, own);
            return key.equals("told") ? own : 0;
        }
    }

    private static void stamp(String key, Integer... ofReplicas) {
        stamp(key, cluster -> {}, ofReplicas);
    }

    /** At level 8, a call returns although its writes differ. */
    private static void stamp(String key, Consumer<TestCluster> then, Integer... ofReplicas) {
        stampAtLevel(8, key, then, ofReplicas);
    }

    private static void stampAtLevel(int level, String key, Consumer<TestCluster> then, Integer... ofReplicas) {
        Iterator<Integer> stamps = List.of(ofReplicas).iterator();
        Supplier<ObjectService> services = () -> {
            int own = stamps.next();
            return ObjectService.of(Stamps.class, () -> new Stamper(own));
        };
        try (TestCluster cluster =
                TestCluster.of(services).versions(new Versions(level, 0)).open()) {
            ObjectClient.of(Stamps.class, cluster.client(0)).stamp(key);
            then.accept(cluster);
        }
    }

    @Test
    void aSplitInTheLastCallFailsTheTest() {
        assertThatThrownBy(() -> stamp("b", 1, 2, 3, 4))
                .hasMessageContainingAll("have diverged", "Stamps.stamp by client 0", "Stamps.stamps[\"b\"]");
    }

    @Test
    @Tag("long")
    void aSplitEndsACallThatWaitsButOneFaultyReplicaIsTolerated() {
        assertThatThrownBy(() -> stamp("told", 1, 2, 3, 4))
                .hasStackTraceContaining("have diverged")
                .matches(e -> ((InvocationException) e).reason() == InvocationException.Reason.CLOSED);
        stamp("told", 1, 1, 2, 1);
    }

    @Test
    @Tag("long")
    void fromLevel9ACallWhoseWritesDifferWaitsToo() {
        assertThatThrownBy(() -> stampAtLevel(9, "b", cluster -> {}, 1, 2, 3, 4))
                .isInstanceOf(InvocationException.class)
                .hasStackTraceContaining("Stamps.stamp by client 0");
    }

    @Test
    @Tag("long")
    void killingTheReplicasHidesNoSplit() {
        assertThatThrownBy(() -> stamp("b", TestCluster::killAll, 1, 2, 3, 4)).hasMessageContaining("have diverged");
    }

    @Test
    @Tag("long")
    void aRestartRepairsASplitOnlyIfTheReplicasAgreeAfterwards() {
        stamp("b", restartWith(5, 5, 5, 5), 1, 2, 3, 4);
        Consumer<TestCluster> restart = cluster -> {
            cluster.killAll();
            cluster.startAll();
        };
        assertThatThrownBy(() -> stamp("b", restart, 1, 2, 3, 4, 1, 2, 3, 4)).hasMessageContaining("have diverged");
    }

    /** A replay that writes other data needs consent. */
    private static Consumer<TestCluster> restartWith(int... stamps) {
        return cluster -> {
            cluster.killAll();
            for (int number = stamps.length - 1; number >= 0; number--) {
                int own = stamps[number];
                cluster.start(
                        number,
                        ObjectService.of(Stamps.class, () -> new Stamper(own)),
                        builder -> builder.acceptChangedResults(true));
            }
            cluster.awaitCaughtUp();
        };
    }
}
