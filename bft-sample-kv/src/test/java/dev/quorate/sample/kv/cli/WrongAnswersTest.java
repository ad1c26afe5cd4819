package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.testing.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WrongAnswersTest {
    /** So that the faulty replica's answer is there before the client has enough others. */
    private static final int HONEST_MILLIS = 500;

    private static final int FAULTY = 2;

    @TempDir
    private Path temporary;

    /** A store that takes its time, and perhaps answers nonsense. */
    private record Store(KeyValueStore store, boolean isFaulty) implements ReplicatedService {
        @Override
        public byte[] execute(Operation operation) {
            byte[] result = store.execute(operation);
            if (isFaulty) {
                return new byte[] {42};
            }
            try {
                Thread.sleep(HONEST_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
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
        KvFolder.create(path, Protocol.PBFT, Ports.next(4), 1);
        List<Replica> replicas = new ArrayList<>();
        try {
            for (int id = 0; id < 4; id++) {
                replicas.add(new ClusterFolder(path).start(id, new Store(new KeyValueStore(), id == FAULTY)));
            }
            eventually()
                    .until(() ->
                            replicas.get(FAULTY).status().connectedReplicas().size() == 3);
            Cli.Ended put = Cli.run("put", path.toString(), "key", "value");
            assertThat(put.exitCode()).as(put.err()).isZero();
            assertThat(put.err())
                    .startsWith("kv: warning: replica " + FAULTY + " gave a wrong answer")
                    .hasLineCount(1);
        } finally {
            replicas.forEach(Replica::close);
        }
    }
}
