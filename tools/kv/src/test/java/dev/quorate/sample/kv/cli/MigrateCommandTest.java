package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.StateMap;
import dev.quorate.junit.ports.Ports;
import dev.quorate.operator.cli.CliException;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import dev.quorate.testing.Patience;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which form a store begins in, and what {@code kv} says about it. */
class MigrateCommandTest {
    @TempDir
    private Path path;

    @Test
    void onlyAFolderWithTheNoteBeginsOnTheMap() throws Exception {
        assertThat(Cli.run("init", path.toString(), "--store-mib", "50000").exitCode())
                .isZero();
        KvFolder folder = new KvFolder(path);
        assertThat(folder.store().isMigrated()).isTrue();
        assertThat(folder.storeBytes()).isEqualTo(50_000L << 20);

        Files.writeString(folder.storeFile(), "maxStoreMib=3");
        assertThat(folder.store().isMigrated()).isFalse();
        Files.writeString(folder.storeFile(), "maxStoreMib=3\ninitialForm=mop");
        assertThatThrownBy(folder::store).isInstanceOf(CliException.class).hasMessageContaining("initialForm");
        Files.delete(folder.storeFile());
        assertThat(folder.store().isMigrated()).isFalse();
    }

    @Test
    void aStepThatAnEarlierReleaseRefusedIsNeverReplayed() throws Exception {
        KvFolder.create(path, Protocol.PBFT, Ports.next(1), 1);
        AtomicLong refusedAt = new AtomicLong();
        MapService earlier = new MapService() {
            @Override
            protected byte[] execute(Operation operation, StateMap state) throws Exception {
                if (OperationFormat.decode(operation.bytes()) instanceof KvOperation.Migrate) {
                    refusedAt.set(operation.sequenceNumber().value());
                    return ResultFormat.encode(new KvResult.Refused(KvResult.Reason.INVALID_OPERATION));
                }
                return new KeyValueStore().execute(operation);
            }
        };
        try (Replica replica = new ClusterFolder(path).start(0, earlier)) {
            Cli.Ended migrate = Cli.run("migrate", path.toString());

            assertThat(migrate.exitCode()).isEqualTo(1);
            assertThat(migrate.err()).contains("upgrade all of them first");
            assertThat(refusedAt).hasPositiveValue();
            Patience.eventually().until(() -> replica.status().stable().value() >= refusedAt.get());
        }
    }

    @Tag("long")
    @Test
    void aReplicaNamesTheCommandUntilItsStoreHasMigrated() throws Exception {
        Files.delete(KvFolder.create(path, Protocol.PBFT, Ports.next(1), 1).storeFile());
        Process replica = Cli.start("replica", path.toString(), "0");
        try {
            assertThat(replica.inputReader().lines().anyMatch(line -> line.contains("kv migrate")))
                    .isTrue();
            assertThat(Cli.run("migrate", path.toString()).exitCode()).isZero();
        } finally {
            replica.toHandle().destroy();
            replica.waitFor();
        }
        assertThat(Cli.startAndStop(path)).doesNotContain("kv migrate");
    }
}
