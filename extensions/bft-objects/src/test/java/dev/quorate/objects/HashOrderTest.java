package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.Limit;
import dev.quorate.junit.TestCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A method that returns nothing, and whose writes depend on the order of a hash table, is acknowledged only if a quorum agrees. */
class HashOrderTest {
    private static final List<Integer> TICKETS = List.of(1, 16);

    public interface Raffle {
        void draw(List<Integer> tickets, boolean isStored);

        @ReadOnly
        int winner();
    }

    /** The table's capacity stands for whatever makes hash order differ between JVMs. */
    static final class FirstInTable implements Raffle {
        private final transient int capacity;
        private final StoredValue<Integer> stored = new StoredValue<>();
        private int plain;

        FirstInTable(int capacity) {
            this.capacity = capacity;
        }

        @Override
        public void draw(List<Integer> tickets, boolean isStored) {
            Map<Integer, Boolean> table = new HashMap<>(capacity);
            tickets.forEach(ticket -> table.put(ticket, true));
            int first = table.keySet().iterator().next();
            if (isStored) {
                stored.set(first);
            } else {
                plain = first;
            }
        }

        @Override
        public int winner() {
            return stored.get().orElse(plain);
        }
    }

    private static ObjectService service(int capacity) {
        return ObjectService.of(Raffle.class, () -> new FirstInTable(capacity));
    }

    private static void withCapacities(List<Integer> capacities, int timeoutMillis, Consumer<BftClient> calls) {
        try (TestCluster cluster = TestCluster.of(() -> service(16))
                .replicas(4)
                .limit(Limit.CLIENT_TIMEOUT, timeoutMillis)
                .manualStart()
                .open()) {
            cluster.allowSplits();
            for (int number = 0; number < capacities.size(); number++) {
                cluster.start(number, service(capacities.get(number)));
            }
            calls.accept(cluster.client(0));
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void neitherTheCallNorItsRetryNorALookupSucceedsIfTheReplicasAreSplit(boolean isStored) {
        withCapacities(List.of(16, 16, 64, 64), 3_000, client -> {
            CallKey key = new CallKey("draw");
            Raffle raffle = ObjectClient.of(Raffle.class, key.on(client));

            assertThatThrownBy(() -> raffle.draw(TICKETS, isStored)).hasMessageContaining("disagree");
            assertThatThrownBy(() -> raffle.draw(TICKETS, isStored)).hasMessageContaining("disagree");
            assertThatThrownBy(key.outcome(client)::join).hasMessageContaining("disagree");
        });
    }

    @Test
    void aQuorumDecides() {
        withCapacities(List.of(16, 64, 64, 64), 120_000, client -> {
            Raffle raffle = ObjectClient.of(Raffle.class, client);
            raffle.draw(TICKETS, true);

            assertThat(raffle.winner()).isEqualTo(1);
        });
    }
}
