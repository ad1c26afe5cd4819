package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.Limit;
import dev.quorate.simulator.Reduction;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/** A call that a new cluster would refuse is refused in a unit test. */
class ProductionRulesTest {
    interface Scans {
        void read(int entries);

        byte[] fetch(int bytes);
    }

    static final class Scanner implements Scans {
        private final StoredValue<Long> value = new StoredValue<>();

        @Override
        public void read(int entries) {
            for (int i = 0; i < entries; i++) {
                var _ = value.get();
            }
        }

        @Override
        public byte[] fetch(int bytes) {
            return new byte[bytes];
        }
    }

    private static int limit(Limit limit) {
        return CallRules.newest().limits().get(limit);
    }

    @Test
    void aLocalClientHasTheBudgetAndTheSizeLimits() {
        Scans scans = ObjectClient.of(Scans.class, LocalClient.of(ObjectService.of(Scans.class, Scanner::new)));

        scans.read(1000);
        assertThatThrownBy(() -> scans.read(limit(Limit.MAX_CALL_READS) + 1)).hasMessageContaining("maxCallReads");
        assertThatThrownBy(() -> scans.fetch(limit(Limit.MAX_RESULT_BYTES))).hasMessageContaining("maxResultBytes");
    }

    static final class Observer implements Runnable {
        private final Agreed agreed;
        private final transient Set<Integer> budgets;

        Observer(Agreed agreed, Set<Integer> budgets) {
            this.agreed = agreed;
            this.budgets = budgets;
        }

        @Override
        public void run() {
            budgets.add(agreed.limits().get(Limit.MAX_CALL_READS));
        }
    }

    @Test
    void aSimulationHasTheBudget() {
        Set<Integer> budgets = ConcurrentHashMap.newKeySet();
        ObjectSimulation.of(Runnable.class, (Agreed agreed) -> new Observer(agreed, budgets))
                .inOneJvm()
                .mild()
                .replicas(4)
                .reduced(Reduction.NONE.withOperations(3))
                .requireHolds(1);

        assertThat(budgets).containsExactly(limit(Limit.MAX_CALL_READS));
    }
}
