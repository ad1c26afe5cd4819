package dev.quorate.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.StateMap;
import dev.quorate.junit.TestCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The gauges on which the alerts of a USIG's budget rest. */
class BudgetMetersTest {
    private static final class Silent extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            return new byte[0];
        }
    }

    @Test
    void theyShowWhatTheUsigReports() {
        assertThat(gaugesWith(RationedUsigProvider.NAME)).containsExactly(-7.0, 5000.0);
    }

    @Test
    void withoutABudgetNoAlertCanFire() {
        assertThat(gaugesWith("ed25519")).containsExactly(Double.NaN, Double.NaN);
    }

    private static List<Double> gaugesWith(String usig) {
        try (TestCluster cluster = TestCluster.of(Silent::new)
                .choices(old -> new ClusterFolder.Choices(Protocol.MINBFT, old.limits(), false, usig, Map.of()))
                .manualStart()
                .open()) {
            MeterRegistry registry = new SimpleMeterRegistry();
            new ReplicaMeters(registry).watch(cluster.start(0));
            return List.of(
                    registry.get("quorate.usig.budget.uis").gauge().value(),
                    registry.get("quorate.usig.burst.uis").gauge().value());
        }
    }
}
