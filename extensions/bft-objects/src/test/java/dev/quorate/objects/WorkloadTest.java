package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.simulator.Reduction;
import dev.quorate.simulator.Simulation;
import java.time.Instant;
import java.util.Random;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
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
                .hasMessageContainingAll("Call 1 of the workload's setUp", "not the owner");
    }

    @Test
    @Tag("long")
    void thatHoldsUnderFaults() {
        simulation(77).requireHolds(12);
    }

    static final class Late implements LongSupplier {
        @Override
        public long getAsLong() {
            return Stream.of(Instant.MAX).filter(Late::isOver).count();
        }

        private static boolean isOver(Instant deadline) {
            return Instant.now().isAfter(deadline);
        }
    }

    static final class LateHandler implements Runnable {
        private final StoredTimers<Long> timers = new StoredTimers<>(this::fire);

        @Override
        public void run() {}

        private void fire(Long key) {
            timers.set(key, Instant.ofEpochMilli(System.currentTimeMillis()));
        }
    }

    record Ticket(UUID id) {
        Ticket {
            id = id == null ? UUID.randomUUID() : id;
        }
    }

    record Measured(Agreed agreed) implements LongSupplier {
        @Override
        public long getAsLong() {
            log();
            return new Ticket(new UUID(0, new Random(agreed.random().nextLong()).nextLong()))
                    .id()
                    .getLeastSignificantBits();
        }

        @LocalEffectsOnly
        private static void log() {
            System.getLogger("test").log(System.Logger.Level.TRACE, () -> "at " + Instant.now());
        }
    }

    @Test
    void codeThatReadsTheClockIsNamedUnlessItIsMarked() {
        assertThatThrownBy(() -> ObjectSimulation.of(LongSupplier.class, Late::new))
                .hasMessageContainingAll("Late.getAsLong -> Late.isOver -> Instant.now", "@LocalEffectsOnly");
        assertThatThrownBy(() -> ObjectSimulation.of(Runnable.class, LateHandler::new))
                .hasMessageContaining("LateHandler.fire -> System.currentTimeMillis");
        ObjectSimulation.of(LongSupplier.class, Measured::new);
    }

    static final class Logging implements Runnable {
        @Override
        public void run() {
            System.getLogger("test").log(System.Logger.Level.TRACE, () -> "at " + Instant.now());
        }
    }

    static class Timing implements Runnable {
        transient long spentMillis;

        @Override
        public void run() {
            long start = System.currentTimeMillis();
            spentMillis += System.currentTimeMillis() - start;
        }
    }

    static final class TimingAndLate extends Timing {
        boolean tooLate() {
            return Late.isOver(Instant.MAX);
        }
    }

    @Test
    void aClockThatMayServeALogOrAMetricIsOnlyNamedInAWarning() {
        assertThat(ObjectSimulation.of(Runnable.class, Logging::new).remarks())
                .anyMatch(remark -> remark.matches("Logging.run -> .*Instant.now reads .*"));
        assertThat(ObjectSimulation.of(Runnable.class, Timing::new).remarks())
                .anyMatch(remark -> remark.startsWith("Timing.run -> System.currentTimeMillis"));
        assertThatThrownBy(() -> ObjectSimulation.of(Runnable.class, TimingAndLate::new))
                .hasMessageStartingWith("TimingAndLate.tooLate");
    }
}
