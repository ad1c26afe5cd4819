package dev.quorate.state.rocksdb;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.quorate.core.map.NodeId;
import dev.quorate.core.storage.DiskUse;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StateEngine.Change;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactorTest {
    private static final int MIB = 1 << 20;

    /** What the manual allows beyond twice the map. */
    private static final int SLACK_MIB = 128;

    @TempDir
    Path folder;

    /** The key of a node with a value of 1 MiB. */
    static Bytes key(long position) {
        return Bytes.wrap(ByteBuffer.allocate(1 + NodeId.BYTES)
                .put((byte) 'n')
                .putLong(position)
                .putInt(MIB)
                .array());
    }

    private long mibOnDisk() {
        return DiskUse.of(folder).orElseThrow().usedBytes() / MIB;
    }

    @Test
    void theRoomOfDeletedNodesComesBackWithoutAFurtherWrite() throws Exception {
        RocksProvider provider = new RocksProvider();
        provider.load();
        Bytes value = Bytes.wrap(new byte[MIB]);
        try (StateEngine engine = provider.open(folder.resolve("map"))) {
            for (int position = 0; position < SLACK_MIB; position++) {
                engine.write(List.of(Change.put(key(position), value)), false);
            }
        }
        try (StateEngine engine = provider.open(folder.resolve("map"))) {
            assertThat(mibOnDisk()).isGreaterThanOrEqualTo(SLACK_MIB);

            engine.write(
                    IntStream.range(3, SLACK_MIB)
                            .mapToObj(position -> Change.delete(key(position)))
                            .toList(),
                    false);

            eventually().until(() -> mibOnDisk() < 5);
            assertThat(engine.get(key(2))).contains(value);
        }
    }

    @Test
    void nodesThatAreReplacedInTheWriteBufferCountTowardsTheBound() throws Exception {
        RocksProvider provider = new RocksProvider();
        provider.load();
        Bytes value = Bytes.wrap(new byte[MIB]);
        try (StateEngine engine = provider.open(folder.resolve("map"))) {
            for (int position = 1; position <= 120; position++) {
                engine.write(List.of(Change.put(key(position), value), Change.delete(key(position - 1))), false);
            }
            eventually().until(() -> mibOnDisk() < 20);
        }
    }

    @Test
    void filesThatWaitedForTheirDeletionAtAStopGoAfterTheNextStart() throws Exception {
        RocksProvider provider = new RocksProvider();
        provider.load();
        provider.open(folder.resolve("map")).close();
        Path table = Files.write(folder.resolve("map/current/000002.sst.trash"), new byte[3 * MIB]);
        Path wal = Files.write(folder.resolve("map/current/000003.log.trash"), new byte[3 * MIB]);

        try (StateEngine engine = provider.open(folder.resolve("map"))) {
            eventually().until(() -> Files.notExists(table) && Files.notExists(wal));
            engine.inspect();
        }
    }

    @Test
    void aPathThatRocksDbCannotNameIsRefusedWithTheReason() {
        assumeThat(System.getProperty("sun.jnu.encoding"))
                .as("the encoding of paths")
                .isEqualTo("UTF-8");

        assertThatThrownBy(() -> new RocksProvider().open(folder.resolve(Character.toString(0x1F600))))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("Rename the directory");
    }
}
