package dev.quorate.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyValueCallsTest {
    private final Map<Bytes, Bytes> entries = new ConcurrentHashMap<>();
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
            return CompletableFuture.runAsync(() -> entries.put(Bytes.wrap(key), Bytes.wrap(value)));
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
        new KeyValueCalls(store, Call.WRITES).fill();
    }

    private void run(Call call) throws InterruptedException {
        new KeyValueCalls(store, call).repeat(new Load(1, 64), 64);
    }

    @Test
    void readsFindTheEntriesAfterWrites() throws Exception {
        run(Call.WRITES);
        run(Call.HOT_50);

        assertThatNoException().isThrownBy(() -> run(Call.ORDERED_READS));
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
