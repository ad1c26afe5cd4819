package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.junit.TestCluster;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvResult.Done;
import dev.quorate.sample.kv.format.KvOperation.Put;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code kv workload} with a store that is wrong; {@link ClusterTest} runs it with one that is right. */
class WorkloadTest {
    /** Acknowledges every fourth put without doing it. */
    private static final class ForgetfulStore implements ReplicatedService {
        private final KeyValueStore store = new KeyValueStore();

        @Override
        public byte[] execute(Operation operation) throws Exception {
            boolean forgets = OperationFormat.decode(operation.bytes()) instanceof Put
                    && operation.sequenceNumber().value() % 4 == 0;
            return forgets ? ResultFormat.encode(new Done()) : store.execute(operation);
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
    void aStoreThatForgetsIsFoundOut() throws Exception {
        try (TestCluster cluster = TestCluster.of(ForgetfulStore::new).open()) {
            Cli.Ended ended =
                    Cli.run("workload", cluster.folder().path().toString(), "--clients", "2", "--seconds", "60");
            assertThat(ended.exitCode()).as(ended.err()).isEqualTo(1);
            assertThat(ended.err()).contains("kv: not linearizable, after ");
            assertThat(ended.out()).startsWith("No order of these operations explains their results.");
            assertThat(ended.out().lines().skip(1))
                    .hasSizeGreaterThan(1)
                    .allMatch(line -> line.matches(" *[0-9.]+ ms to .* client [01]  (put|get|cas|delete).*: .+"));
        }
    }
}
