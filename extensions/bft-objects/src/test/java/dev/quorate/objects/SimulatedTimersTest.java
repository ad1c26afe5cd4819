package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.simulator.Reduction;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.fault.Feature;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulatedTimersTest {
    interface Contracts {
        void sign();
    }

    private static final class Office implements Contracts {
        private final StoredTimers<String> ticks = new StoredTimers<>(this::tick);
        private final StoredTimers<String> expiries;
        private final StoredTimers<String> unused = new StoredTimers<>(key -> {});
        private final Agreed agreed;

        private Office(Agreed agreed, StoredTimers.Handler<String> onExpiry) {
            this.agreed = agreed;
            this.expiries = new StoredTimers<>(onExpiry);
        }

        @Override
        public void sign() {
            tick("hourly");
            expiries.set("lease", agreed.time().plus(Duration.ofDays(99 * 365)));
        }

        private void tick(String key) {
            ticks.set(key, agreed.time().plus(Duration.ofHours(1)));
        }
    }

    private static Simulation simulation(StoredTimers.Handler<String> onExpiry) {
        return ObjectSimulation.of(Contracts.class, agreed -> new Office(agreed, onExpiry))
                .inOneJvm()
                .mild()
                .replicas(4)
                .without(Feature.values())
                .with(Feature.MAP)
                .reduced(Reduction.NONE.withOperations(2));
    }

    @Test
    void aTimerThatRenewsItselfDoesNotHideADistantOne() {
        Simulation simulation = simulation(key -> {
            throw new AssertionError("wrong");
        });

        assertThatThrownBy(() -> simulation.requireHolds(1))
                .hasMessageContainingAll("fails in the timer Contracts.expiries[\"lease\"]", "wrong");
    }

    @Test
    @Tag("long")
    void handlersThatNeverCompletedAreNamed() {
        Simulation simulation = simulation(key -> {
            throw new IllegalStateException();
        });
        simulation.requireHolds(1);

        assertThat(simulation.remarks())
                .satisfiesExactly(
                        remark -> assertThat(remark)
                                .contains("Contracts.expiries has failed every time", "IllegalStateException"),
                        remark -> assertThat(remark).contains("Contracts.unused never ran"));
    }
}
