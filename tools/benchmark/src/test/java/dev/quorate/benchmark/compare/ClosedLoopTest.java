package dev.quorate.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ClosedLoopTest {
    private final Map<Bytes, Bytes> entries = new HashMap<>();
    private final Contender store = new Contender() {
        @Override
        public Gauges gauges() {
            return new Gauges(0, 0, 0);
        }

        @Override
        public String name() {
            return "the map";
        }

        @Override
        public List<Member> members() {
            return List.of();
        }

        @Override
        public void awaitReady() {}

        @Override
        public CompletableFuture<Void> put(int connection, byte[] key, byte[] value) {
            entries.put(Bytes.wrap(key), Bytes.wrap(value));
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Optional<Bytes>> get(int connection, byte[] key) {
            return CompletableFuture.completedFuture(Optional.ofNullable(entries.get(Bytes.wrap(key))));
        }

        @Override
        public CompletableFuture<Optional<Bytes>> getLocally(int connection, byte[] key) {
            return get(connection, key);
        }
    };

    @BeforeEach
    void fill() throws InterruptedException {
        new ClosedLoop(store, Call.WRITES).fill();
    }

    private Turn run(Call call) throws IOException, InterruptedException {
        return new ClosedLoop(store, call).run(new Load(1, 64), Duration.ZERO);
    }

    @Test
    void readsFindTheEntriesAfterWrites() throws Exception {
        run(Call.WRITES);

        assertThat(run(Call.ORDERED_READS).callsPerSecond()).isPositive();
    }

    @Test
    void aMissingValueFailsTheTurn() {
        entries.clear();

        assertThatThrownBy(() -> run(Call.ORDERED_READS)).hasMessageContaining("is missing or wrong");
    }

    @Test
    void theValueOfAnotherKeyFailsTheTurn() {
        Bytes first = entries.get(Bytes.wrap(new byte[Long.BYTES]));
        entries.replaceAll((key, value) -> first);

        assertThatThrownBy(() -> run(Call.FAST_READS)).hasMessageContaining("is missing or wrong");
    }
}
