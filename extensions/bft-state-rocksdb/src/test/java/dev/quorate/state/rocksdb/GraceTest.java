package dev.quorate.state.rocksdb;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.storage.StateEngine.Change;
import dev.quorate.crypto.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.SstFileManager;
import org.rocksdb.WriteOptions;

/** When a compaction that is due begins. The test decides how much space is free, and when the compactor's wait for a pause ends. */
class GraceTest {
    private static final int MIB = 1 << 20;
    private static final long GIB = 1 << 30;
    private static final int BEYOND_SLACK_MIB = 120;

    @TempDir
    Path folder;

    private final AtomicInteger looks = new AtomicInteger();
    private volatile long freeBytes = 100 * GIB;
    private volatile Thread compaction;

    private Tuning tuning;
    private SstFileManager deleter;
    private Options options;
    private RocksDB db;
    private Compactor compactor;

    @BeforeEach
    void open() throws Exception {
        new RocksProvider().load();
        tuning = new Tuning();
        deleter = Tuning.deleter();
        options = tuning.options().setSstFileManager(deleter).setCreateIfMissing(true);
        db = RocksDB.open(options, folder.toString());
        compactor = new Compactor(db, deleter, folder, this::lookAtDisk, Long.MAX_VALUE);
        compactor.start();
    }

    @AfterEach
    void close() throws Exception {
        compactor.close();
        db.close();
        options.close();
        deleter.close();
        tuning.close();
    }

    private long lookAtDisk() {
        if (Thread.currentThread().getName().equals("quorate-compaction")) {
            compaction = Thread.currentThread();
            looks.incrementAndGet();
        }
        return freeBytes;
    }

    /** Leaves two live nodes, and so much garbage in tables. */
    private void leaveGarbage(int mib) throws Exception {
        Bytes value = Bytes.wrap(new byte[MIB]);
        try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
                FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
            for (int position = 0; position < mib + 2; position++) {
                db.put(unlogged, CompactorTest.key(position).toArray(), value.unsafeArray());
                compactor.onWritten(List.of(Change.put(CompactorTest.key(position), value)));
            }
            db.flush(waiting);
            List<Bytes> keys =
                    IntStream.range(0, mib).mapToObj(CompactorTest::key).toList();
            for (Bytes key : keys) {
                db.delete(unlogged, key.toArray());
            }
            compactor.onWritten(keys.stream().map(Change::delete).toList());
        }
    }

    /** Whether the compactor waits after so many looks at the disk. If not, its thread has ended. */
    private boolean waitsAfter(int count) {
        eventually()
                .until(() -> looks.get() >= count
                        && (!compaction.isAlive() || compaction.getState() == Thread.State.TIMED_WAITING));
        return compaction.isAlive();
    }

    private void endWait() {
        Compactor waiting = compactor;
        synchronized (waiting) {
            waiting.notifyAll();
        }
    }

    private long mibInTables() throws Exception {
        return db.getLongProperty("rocksdb.live-sst-files-size") / MIB;
    }

    @Test
    void garbageStaysWhileWritesGoOnAndGoesWhenTheyPause() throws Exception {
        leaveGarbage(BEYOND_SLACK_MIB);
        assertThat(waitsAfter(1)).isTrue();

        compactor.onWritten(List.of());
        endWait();
        assertThat(waitsAfter(2)).isTrue();
        assertThat(mibInTables()).isGreaterThan(BEYOND_SLACK_MIB);

        endWait();
        compaction.join();
        assertThat(mibInTables()).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void garbageBeyondTheGraceGoesAtOnce() throws Exception {
        leaveGarbage(BEYOND_SLACK_MIB + 400);

        assertThat(waitsAfter(1)).isFalse();
        assertThat(mibInTables()).isEqualTo(2);
    }

    @Test
    void withoutAGibToSpareThereIsNoGrace() throws Exception {
        freeBytes = GIB;
        leaveGarbage(BEYOND_SLACK_MIB);

        assertThat(waitsAfter(1)).isFalse();
        assertThat(mibInTables()).isEqualTo(2);
    }

    @Test
    void noCompactionBeginsOnADiskThatHasFilledUpDuringTheWait() throws Exception {
        leaveGarbage(BEYOND_SLACK_MIB);
        assertThat(waitsAfter(1)).isTrue();

        freeBytes = MIB;
        endWait();
        compaction.join();
        assertThat(mibInTables()).isGreaterThan(BEYOND_SLACK_MIB);

        freeBytes = 100 * GIB;
        compactor.onWritten(List.of());
        eventually().until(() -> compaction.getState() == Thread.State.TIMED_WAITING); // Closing ends this wait.
    }

    @Test
    void filesAreDeletedSlowlyOnlyWhileACopyOfAllTablesFits() throws Exception {
        assertThat(deleter.getDeleteRateBytesPerSecond()).isPositive();

        freeBytes = GIB - 1;
        compactor.onWritten(List.of());

        assertThat(deleter.getDeleteRateBytesPerSecond()).isZero();
    }
}
