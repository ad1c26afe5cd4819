package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.junit.TestCluster;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.testing.LocalEffectsOnly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class WrongAnswersTest {
    private static final int FAULTY = 2;

    /** A store that answers nonsense, or else answers only after the faulty one has. */
    @LocalEffectsOnly
    private record Store(KeyValueStore store, boolean isFaulty, Map<SequenceNumber, CountDownLatch> lies)
            implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) throws Exception {
            byte[] result = store.execute(operation);
            CountDownLatch lie = lies.computeIfAbsent(operation.sequenceNumber(), number -> new CountDownLatch(1));
            if (isFaulty) {
                lie.countDown();
                return new byte[] {42};
            }
            lie.await();
            return result;
        }

        @Override
        public void snapshot(SnapshotWriter out) throws IOException {
            store.snapshot(out);
        }

        @Override
        public void restore(SnapshotReader in) throws IOException {
            store.restore(in);
        }
    }

    @Test
    @Tag("long")
    void aReplicaThatLiesOnlyToClientsIsNamed() throws Exception {

        Map<SequenceNumber, CountDownLatch> lies = new ConcurrentHashMap<>();
        try (TestCluster cluster = TestCluster.of(() -> new Store(new KeyValueStore(), false, lies))
                .manualStart()
                .open()) {
            cluster.start(FAULTY, new Store(new KeyValueStore(), true, lies));
            cluster.startAll();
            Path path = cluster.folder().path();
            // The command ends with the second correct answer, which can still overtake the wrong one on its way.
            Cli.Ended put = eventually()
                    .until(
                            () -> Cli.run("put", path.toString(), "key", "value"),
                            ended -> !ended.err().isEmpty());
            assertThat(put.exitCode()).as(put.err()).isZero();
            assertThat(put.err())
                    .startsWith("kv: warning: replica " + FAULTY + " gave a wrong answer")
                    .hasLineCount(1);
        }
    }
}
