package dev.quorate.sample.kv.cli.local;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.storage.MemoryStore;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.ports.Ports;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.shared.Connections;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.testing.Patience;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the button "isolate" of {@code kv play} does. */
class WiringTest {
    private static final ReplicaId ISOLATED = new ReplicaId(2);

    @TempDir
    private Path path;

    @Test
    void anIsolatedReplicaHearsClientsOnlyAndCatchesUpLater() throws Exception {
        KvFolder folder = KvFolder.create(path, Protocol.PBFT, Ports.next(4), 1);
        ClusterConfig config = Connections.withTimeout(folder.config(), Patience.LIMIT);
        List<Replica> replicas = new ArrayList<>();
        try (Wiring wiring = new Wiring(folder);
                KvClient kv = KvClient.connect(config, folder.files().clientIdentity(config, 0))) {
            for (int id = 0; id < 4; id++) {
                ClusterConfig own = wiring.folder(id).config();
                replicas.add(Replica.builder()
                        .cluster(own)
                        .identity(wiring.folder(id).files().replicaIdentity(own, id))
                        .service(new KeyValueStore())
                        .storage(owner -> MemoryStore.open())
                        .bootstrap(true)
                        .start());
            }
            awaitIsolated(kv, status -> status.connectedReplicas().size() == 3);

            wiring.isolate(ISOLATED, true);
            awaitIsolated(kv, status -> status.connectedReplicas().isEmpty());
            KvClient.await(kv.put(Bytes.fromHex("01"), Bytes.fromHex("02")), Patience.LIMIT);
            assertThat(StatusProbe.ask(kv.bft(), Patience.LIMIT)
                            .get(ISOLATED)
                            .executed()
                            .value())
                    .isZero();

            wiring.isolate(ISOLATED, false);
            awaitIsolated(kv, status -> status.executed().value() > 0);
        } finally {
            replicas.forEach(Replica::close);
        }
    }

    private static void awaitIsolated(KvClient kv, Predicate<ReplicaStatus> condition) {
        eventually()
                .until(() ->
                        condition.test(StatusProbe.ask(kv.bft(), Patience.LIMIT).get(ISOLATED)));
    }
}
