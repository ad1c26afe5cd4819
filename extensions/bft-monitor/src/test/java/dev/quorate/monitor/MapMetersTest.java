package dev.quorate.monitor;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.MapService;
import dev.quorate.core.MapStatistics;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.StateMap;
import dev.quorate.core.storage.FileStore;
import dev.quorate.junit.TestCluster;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What an operator sees of maps that are kept without RocksDB. */
class MapMetersTest {
    private static final int ENTRIES = 10;

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(Notes::new).manualStart().build();

    private final List<MeterRegistry> registries = new ArrayList<>();

    /** Stores each operation under itself. */
    private static final class Notes extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            state.put(operation.bytes(), operation.bytes());
            return new byte[0];
        }
    }

    private void start() {
        registries.clear();
        for (int id = 0; id < 4; id++) {
            MeterRegistry registry = new SimpleMeterRegistry();
            ReplicaMeters meters = new ReplicaMeters(registry);
            Path store = cluster.folder().storeDirectory(id);
            meters.watch(cluster.start(id, new Notes(), builder -> builder.storage(meters.timed(FileStore.in(store)))));
            registries.add(registry);
        }
    }

    private double meter(int replica, String name) {
        return registries
                .get(replica)
                .get(name)
                .meter()
                .measure()
                .iterator()
                .next()
                .getValue();
    }

    @Test
    @Tag("long")
    void mapsSurviveARestartOfAllAndADeletedOneIsFetched() throws Exception {

        start();
        try (BftClient client = cluster.connect(0)) {
            for (byte i = 0; i < ENTRIES; i++) {
                client.invoke(new byte[] {i}).join();
            }
        }
        cluster.stopAll();
        Files.delete(cluster.folder().storeDirectory(3).resolve("map-journal"));

        start();
        eventually().untilAsserted(() -> {
            for (int id = 0; id < 4; id++) {
                assertThat(meter(id, "quorate.map.entries")).isEqualTo(ENTRIES);
                assertThat(meter(id, "quorate.map.bytes")).isEqualTo(2 * ENTRIES);
                assertThat(meter(id, "quorate.map.damages")).isEqualTo(id == 3 ? 1 : 0);
                assertThat(meter(id, "quorate.map.damaged")).isZero();
                assertThat(meter(id, "quorate.state.fetching")).isZero();
            }
            assertThat(meter(3, "quorate.map.fetched.bytes")).isPositive();
            assertThat(IntStream.range(0, 3)
                            .mapToDouble(id -> meter(id, "quorate.map.served.bytes"))
                            .sum())
                    .isPositive();
        });
        try (BftClient client = cluster.connect(0)) {
            eventually()
                    .ignoreExceptions()
                    .until(() -> client.inspect()
                                    .get(new ReplicaId(3))
                                    .get()
                                    .map()
                                    .map(MapStatistics::damages)
                                    .orElse(0L)
                            == 1);
        }
    }
}
