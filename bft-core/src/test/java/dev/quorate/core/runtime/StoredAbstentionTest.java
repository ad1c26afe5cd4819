package dev.quorate.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.driver.TestStore;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.execution.ReplayCheck;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.FileStoreSettings;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which starts find a doubt in the store. */
class StoredAbstentionTest {
    /** Epoch 0, view 0, up to position 256. */
    private static final Bytes SAMPLE = Bytes.fromHex("000000000000000000000000000000000000000000000100");

    private final ConfigAndKeys keys = ConfigAndKeys.pbft(4);

    @TempDir
    private Path directory;

    /** Starts, writes a record, and ends. Returns the cells at the start. */
    private Map<String, Bytes> live(StoreProvider store, boolean crashes) throws IOException {
        ClusterConfig config = keys.config();
        try (ReplicaLifecycle replica = new TestPlatform(TestUsigs.of(1)).open(config, keys.replica(1), store, true)) {
            SequenceNumber at = new SequenceNumber(1);
            Bytes record = keys.replicaSealer(1)
                    .seal(ReplayCheck.voiding(new ReplicaId(1), at))
                    .frame();
            replica.persist(List.of(new Effect.Persist(at, record, false)));
            if (crashes) {
                replica.pretendCrash();
            }
            return replica.takeFirstEvent().metadata();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SYNC", "ASYNC"})
    void aCrashLeavesADoubtThatOutlastsAnOrderlyStop(Durability durability) throws IOException {
        StoreProvider store =
                FileStore.in(directory, new FileStoreSettings(durability, FileStoreSettings.MIN_SEGMENT_BYTES));
        live(store, false);

        assertThat(live(store, true)).doesNotContainKey("doubt").containsEntry("unsynced", Bytes.EMPTY);
        assertThat(live(store, false)).containsEntry("doubt", SAMPLE).containsEntry("unsynced", Bytes.fromHex("01"));
        assertThat(live(store, false)).containsEntry("doubt", SAMPLE);
    }

    @Test
    void aCustomStoreGetsEachRecordToAppendAndLeavesNone() throws IOException {
        TestStore store = new TestStore();
        live(store, true);

        assertThat(store.records()).hasSize(1);
        assertThat(live(store, false)).doesNotContainKeys("doubt", "unsynced");
    }
}
