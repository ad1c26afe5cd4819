package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.simulator.Reduction;
import dev.quorate.simulator.Simulation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WorkloadTest {
    interface Gate {
        long admit(String name);

        void enter();

        @ReadOnly
        default int neverDrawn() {
            return 0;
        }
    }

    static class Guard implements Gate {
        private final StoredQueue<String> admitted = new StoredQueue<>();
        private final Agreed agreed;

        Guard(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public long admit(String name) {
            if (agreed.client().value() != 77) {
                throw new IllegalStateException("not the owner");
            }
            return admitted.add(name);
        }

        @Override
        public void enter() {
            assertThat(admitted.size()).isOne();
            assertThat(agreed.clientName()).isEqualTo(admitted.peek());
        }
    }

    private static Simulation simulation(int owner) {
        return ObjectSimulation.of(
                () -> ObjectService.of(Gate.class, Guard::new),
                Workload.of(Gate.class)
                        .clientNames("ann", "bob")
                        .setUp(as -> assertThat(as.client(owner).admit("bob")).isZero())
                        .calls((as, random) -> as.client(1).enter()));
    }

    @Test
    void theSetUpRunsOnceAndFirstAndCallsComeFromTheirClients() {
        Simulation simulation = simulation(77).inOneJvm().mild().replicas(4).reduced(Reduction.NONE.withOperations(2));
        simulation.requireHolds(1);
        assertThat(simulation.remarks()).isEmpty();
        assertThatThrownBy(() -> simulation(0).requireHolds(1))
                .hasMessageStartingWith("Call 1 of the workload's setUp")
                .hasMessageContaining("not the owner")
                .hasMessageNotContainingAny("the run:", "its own invariants");
    }

    @Test
    @Tag("long")
    void thatHoldsUnderFaults() {
        simulation(77).requireHolds(12);
    }
}
