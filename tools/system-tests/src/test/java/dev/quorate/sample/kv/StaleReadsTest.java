package dev.quorate.sample.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReadResult;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.ports.Ports;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.sample.kv.workload.Workload;
import dev.quorate.testing.LocalEffectsOnly;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads and writes on real processes, while the primary lies about what it reads. */
@Tag("long")
class StaleReadsTest {
    /** Executes like the store, but answers each read as it did the first time, with the stamp that the correct replicas give. */
    @LocalEffectsOnly
    private static final class Liar extends MapService {
        private final KeyValueStore store = KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES);
        private final Map<Bytes, byte[]> firstAnswers = new HashMap<>();
        private final AtomicInteger lies = new AtomicInteger();

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            return store.execute(operation, state);
        }

        @Override
        protected ReadResult read(Operation operation, StateMap state) throws FormatException {
            ReadResult truth = store.read(operation, state);
            byte[] first = firstAnswers.computeIfAbsent(operation.bytes(), _ -> truth.value());
            lies.addAndGet(Arrays.equals(first, truth.value()) ? 0 : 1);
            return new ReadResult(first, truth.lastChanged());
        }

        @Override
        public Map<String, String> declarations(int version) {
            return store.declarations(version);
        }

        @Override
        protected StateView freezeFields() {
            return store.freezeFields();
        }

        @Override
        protected void restoreFields(SnapshotReader in) throws IOException {
            store.restoreFields(in);
        }
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 4", "MINBFT, 3"})
    void historiesAreLinearizable(Protocol protocol, int replicas) throws Exception {
        LocalCluster.Plan plan = LocalCluster.Plan.of(protocol, replicas, 4, ReplicaProcess.QUICK_START);
        Liar liar = new Liar();
        List<KvClient> clients = new ArrayList<>();
        try (LocalCluster cluster = LocalCluster.create(
                "kv-stale-",
                plan.with(plan.choices().withFastReads(true)),
                Stream.generate(Ports::next).limit(replicas).toList())) {
            cluster.folder().describeNewStore((int) (KvLimits.DEFAULT_STORE_BYTES >> 20));
            ClusterFolder folder = cluster.folder().files();
            for (int id = 1; id < replicas; id++) {
                cluster.start(new ReplicaId(id));
            }
            try (Replica faulty = folder.start(0, liar)) {
                for (int id = 0; id < plan.clients(); id++) {
                    clients.add(new KvClient(folder.connect(id)));
                }
                cluster.awaitReady(clients.get(0).bft());
                try (Workload workload = new Workload(clients, 3, Patience.LIMIT, new Random(1))) {
                    while (liar.lies.get() < 100) {
                        assertThat(workload.run().violation()).isEmpty();
                    }
                }
                assertThat(faulty.status().stable().value())
                        .as("the liar has kept up")
                        .isPositive();
            }
        } finally {
            clients.forEach(KvClient::close);
        }
    }
}
