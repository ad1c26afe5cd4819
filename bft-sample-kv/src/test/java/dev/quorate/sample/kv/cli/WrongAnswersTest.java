package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.testing.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WrongAnswersTest {
    private static final int FAULTY = 2;

    @TempDir
    private Path temporary;

    /** A store that answers nonsense, or else answers only after the faulty one has. */
    private record Store(KeyValueStore store, boolean isFaulty, Map<SequenceNumber, CountDownLatch> lies)
            implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) throws InterruptedException {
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
    void aReplicaThatLiesOnlyToClientsIsNamed() throws Exception {
        Path path = temporary.resolve("cluster");
        ClusterFolder folder = LocalCluster.create(path, Protocol.PBFT, 4, 1);
        Map<SequenceNumber, CountDownLatch> lies = new ConcurrentHashMap<>();
        List<Replica> replicas = new ArrayList<>();
        try {
            for (int id = 0; id < 4; id++) {
                replicas.add(folder.start(id, new Store(new KeyValueStore(), id == FAULTY, lies)));
            }
            eventually()
                    .until(() ->
                            replicas.get(FAULTY).status().connectedReplicas().size() == 3);
            // The command ends with the second correct answer, which can still overtake the wrong one on its way.
            Cli.Ended put = eventually()
                    .until(
                            () -> Cli.run("put", path.toString(), "key", "value"),
                            ended -> !ended.err().isEmpty());
            assertThat(put.exitCode()).as(put.err()).isZero();
            assertThat(put.err())
                    .startsWith("kv: warning: replica " + FAULTY + " gave a wrong answer")
                    .hasLineCount(1);
        } finally {
            replicas.forEach(Replica::close);
        }
    }
}
