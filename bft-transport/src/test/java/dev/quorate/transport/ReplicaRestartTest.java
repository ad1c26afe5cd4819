package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.Limit;
import dev.quorate.core.Replica;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.FirstCasesInGate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas with stores, which end and start anew. */
class ReplicaRestartTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(Counter::new)
            .limit(Limit.CHECKPOINT_INTERVAL, 4)
            .limit(Limit.WINDOW, 8)
            .manualStart()
            .build();

    private StoreProvider store(int id) {
        return FileStore.in(cluster.folder().storeDirectory(id));
    }

    private Replica start(int id, StoreProvider store) {
        return cluster.start(id, new Counter(), builder -> builder.storage(store));
    }

    private long add(int times) {
        try (BftClient client = cluster.connect(0)) {
            long last = 0;
            for (int i = 0; i < times; i++) {
                last = ByteBuffer.wrap(client.invoke(Counter.add(1)).join()).getLong();
            }
            return last;
        }
    }

    /** With operations above the last checkpoint, and with none at all before one. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4, 11})
    @FirstCasesInGate
    void c2AllStopAndAllReturnAndNothingIsLost(int operations) {
        cluster.startAll();
        assertThat(add(operations)).isEqualTo(operations);
        for (int round = 1; round <= 3; round++) {
            for (int id = 0; id < 4; id++) {
                cluster.stop(id);
            }
            cluster.startAll();
            assertThat(add(1)).isEqualTo(operations + round);
        }
    }

    @Test
    @Tag("long")
    void d4AReplicaWhoseStoreFailsStopsAndGoesOnOnceItIsMended() throws IOException {
        AtomicBoolean broken = new AtomicBoolean();
        StoreProvider breakable = FailingStore.around(store(3), group -> broken.get());
        start(3, breakable);
        cluster.startAll();
        cluster.allowHalts();
        assertThat(add(5)).isEqualTo(5);
        broken.set(true);
        assertThat(add(5)).isEqualTo(10);
        cluster.awaitHalt(3);

        broken.set(false);
        Replica again = start(3, breakable);
        cluster.stop(0);
        assertThat(add(5)).as("3 is needed now").isEqualTo(15);
        assertThat(again.isRunning()).isTrue();
    }

    @Test
    void aStoreIsForOneReplicaAtATimeAndForNoOther() throws IOException {
        Replica first = cluster.start(0);
        assertThatThrownBy(() -> start(1, store(0)))
                .cause()
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.reason()).isEqualTo(StoreException.Reason.IN_USE))
                .hasMessageContaining("directory of its own");
        assertThat(first.isRunning()).isTrue();
        first.close();
        assertThatThrownBy(() -> start(1, store(0)))
                .cause()
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.reason()).isEqualTo(StoreException.Reason.FOREIGN));
        // Nothing of the refused one is left, and nothing was changed.
        cluster.start(0);
    }

    @Test
    void aReplicaThatCannotListenGivesItsStoreBack() throws IOException {
        cluster.start(0);
        StoreProvider other = FileStore.in(cluster.folder().path().resolve("other"), Durability.ASYNC);
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> cluster.folder()
                            .start(
                                    0,
                                    new Counter(),
                                    builder -> builder.storage(other).bootstrap(true)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("cannot listen");
        }
    }
}
