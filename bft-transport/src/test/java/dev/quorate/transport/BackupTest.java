package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Backup;
import dev.quorate.core.BackupListener;
import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.testing.OldLevels;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Backups of real replicas. */
class BackupTest {
    private static final int KEYS = 8;

    @TempDir
    private Path folder;

    /** Gives the key that an operation names a large value, which depends on the position. */
    private static final class Values extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            byte[] value = new byte[20_000];
            value[0] = (byte) operation.sequenceNumber().value();
            state.put(operation.bytes(), Bytes.wrap(value));
            return new byte[0];
        }
    }

    private static TestCluster open(Protocol protocol) {
        TestCluster cluster = TestCluster.of(Values::new)
                .protocol(protocol)
                .clients(2)
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .limit(Limit.WINDOW, 16)
                .open();
        cluster.change(change -> change.mayBackUp(new ClientId(0), true));
        return cluster;
    }

    private static void write(BftClient client, int keys) {
        for (int key = 0; key < keys; key++) {
            client.invoke(new byte[] {(byte) key}).join();
        }
    }

    /** A listener that does something once, as soon as the state begins to arrive. */
    private static BackupListener meanwhile(Runnable action, List<String> retries) {
        return new BackupListener() {
            private boolean isDone;

            @Override
            public void onProgress(long bytes, long expectedBytes) {
                if (!isDone) {
                    isDone = true;
                    action.run();
                }
            }

            @Override
            public void onRetry(String reason) {
                retries.add(reason);
            }
        };
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @FirstCasesInGate
    void aBackupOutlastsManyCheckpointsAndAReplica(Protocol protocol) throws Exception {
        try (TestCluster cluster = open(protocol)) {
            write(cluster.client(1), KEYS);
            List<String> retries = new ArrayList<>();
            Runnable movingOn = () -> {
                write(cluster.client(1), 3 * KEYS);
                cluster.awaitCaughtUp();
                cluster.kill(0);
            };

            Backup backup = cluster.client(0).backUp(folder.resolve("a"), Map.of(), meanwhile(movingOn, retries));

            assertThat(backup.entries()).isEqualTo(KEYS);
            assertThat(retries).isEmpty();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aBackupStartsOverInTheNextEpoch(Protocol protocol) throws Exception {
        try (TestCluster cluster = open(protocol)) {
            ClusterConfig earlier = cluster.config();
            write(cluster.client(1), KEYS);
            List<String> retries = new ArrayList<>();
            Runnable change = () -> cluster.change(next -> next.mayBackUp(new ClientId(1), true));

            Backup backup = cluster.client(0).backUp(folder.resolve("a"), Map.of(), meanwhile(change, retries));

            assertThat(retries).contains("epoch 1 has ended");
            assertThat(backup.entries()).isEqualTo(KEYS);
            assertThat(backup.config().epoch()).isEqualTo(cluster.config().epoch());
            assertThat(Backup.verify(folder.resolve("a"), earlier).isConfigProven())
                    .isTrue();
        }
    }

    @Test
    void aClientThatClosesDuringABackupDoesNotBlockTheNextOne() throws Exception {
        try (TestCluster cluster = TestCluster.of(Values::new)
                .replicas(1)
                .limit(Limit.CLIENT_TIMEOUT, 600_000)
                .open()) {
            cluster.change(change -> change.mayBackUp(new ClientId(0), true));
            write(cluster.client(0), KEYS);
            BftClient closing = cluster.connect(0);
            BackupListener closes = meanwhile(closing::close, new ArrayList<>());
            assertThatThrownBy(() -> closing.backUp(folder.resolve("a"), Map.of(), closes))
                    .hasFieldOrPropertyWithValue("reason", InvocationException.Reason.CLOSED);

            BackupListener neverRetries = new BackupListener() {
                @Override
                public void onRetry(String reason) {
                    throw new AssertionError(reason);
                }
            };
            assertThat(cluster.client(0)
                            .backUp(folder.resolve("b"), Map.of(), neverRetries)
                            .entries())
                    .isEqualTo(KEYS);
        }
    }

    @Test
    void aServiceWithoutAMapIsBackedUpByAProgram() throws Exception {
        try (TestCluster cluster = TestCluster.of(Counter::new).replicas(1).open()) {
            cluster.client(0).invoke(Counter.add(7)).get();
            cluster.change(change -> change.mayBackUp(new ClientId(0), true));
            Path clusterFile = cluster.folder().configFile();
            Path file = folder.resolve("monday.backup");
            BftClient client = cluster.client(0);

            Backup written = client.backUp(file);
            Backup read = Backup.verify(file, ClusterConfig.load(clusterFile));

            assertThat(read).isEqualTo(written);
            assertThat(read.position().value()).isPositive();
        }
    }

    @Test
    void anOldLevelIsNamedAsTheObstacle() {
        try (TestCluster cluster = OldLevels.open(TestCluster.of(Counter::new).replicas(1), 1)) {
            assertThatThrownBy(() -> cluster.client(0).backUp(folder.resolve("a")))
                    .hasMessageContaining(Versions.FIRST.raiseAdvice());
            assertThat(folder).isEmptyDirectory();
        }
    }
}
