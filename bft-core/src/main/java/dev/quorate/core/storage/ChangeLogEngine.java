package dev.quorate.core.storage;

import dev.quorate.core.storage.StoreException.Reason;
import dev.quorate.core.storage.disk.Disk;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An engine that holds its records on the heap, and appends each write to a {@link ChangeLog}. It uses nothing but the store's
 * {@link Disk}, and is deterministic.
 */
final class ChangeLogEngine implements StateEngine {
    private static final Logger LOG = LoggerFactory.getLogger(FileStore.class);

    private final Disk disk;
    /** The change log is rewritten when it exceeds twice the live records by this much. */
    private final long slackBytes;

    private final MemoryEngine memory = new MemoryEngine();
    private ChangeLog changeLog;
    private StoreException failure;
    private volatile boolean closed;

    private ChangeLogEngine(Disk disk, long slackBytes) {
        this.disk = disk;
        this.slackBytes = slackBytes;
    }

    static StateEngine open(Disk disk, FileStoreSettings settings) throws IOException {
        ChangeLogEngine engine = new ChangeLogEngine(disk, settings.segmentBytes());
        engine.recover();
        return engine;
    }

    private void recover() throws IOException {
        disk.delete(Layout.NEXT_CHANGE_LOG);
        // The last process may have renamed a change log and ended before the new name was durable.
        disk.syncNames();
        List<String> names = disk.list();
        if (names.contains(Layout.OLD_CHANGE_LOG)) {
            ChangeLogReader.salvage(disk, Layout.OLD_CHANGE_LOG, memory);
            memory.setAside();
        }
        if (!names.contains(Layout.CHANGE_LOG)) {
            rewrite();
            return;
        }
        ChangeLogReader.Result result = ChangeLogReader.replay(disk, memory);
        if (result.isDamaged()) {
            LOG.warn(
                    "{} in {} is corrupt, and was set aside. The map will be rebuilt. Check this machine's disk",
                    Layout.CHANGE_LOG,
                    disk);
            ChangeLogReader.salvage(disk, Layout.CHANGE_LOG, memory);
            moveAside();
        } else if (result.cleanHead().isPresent()) {
            changeLog = ChangeLog.open(disk, result.cleanHead().get());
        } else {
            // Syncing the tail would not do: after a failed sync, it may be in the system's cache only, and marked as
            // written.
            rewrite();
        }
    }

    @Override
    public Optional<Bytes> get(Bytes key) throws StoreException {
        checkOpen();
        return memory.get(key);
    }

    @Override
    public void write(List<Change> changes, boolean sync) throws StoreException {
        attempt(() -> {
            changeLog.append(changes);
            if (sync) {
                changeLog.sync();
                disk.requirePresent(Layout.CHANGE_LOG);
            }
            memory.write(changes, sync);
            if (changeLog.bytes() > 2 * memory.bytes(ChangeLog.OVERHEAD_BYTES) + slackBytes) {
                rewrite();
            }
        });
    }

    @Override
    public void setAside() throws StoreException {
        attempt(() -> {
            changeLog.sync();
            disk.requirePresent(Layout.CHANGE_LOG);
            moveAside();
        });
    }

    @Override
    public void inspect() throws StoreException {
        attempt(() -> disk.requirePresent(Layout.CHANGE_LOG));
    }

    private void moveAside() throws IOException {
        closeJournal();
        if (!disk.list().contains(Layout.OLD_CHANGE_LOG)) {
            disk.rename(Layout.CHANGE_LOG, Layout.OLD_CHANGE_LOG);
            disk.syncNames();
        }
        memory.setAside();
        rewrite();
    }

    /** Replaces the change log with one that holds just the live records. */
    private void rewrite() throws IOException {
        closeJournal();
        changeLog = ChangeLog.create(disk, memory.records());
    }

    private void closeJournal() throws IOException {
        ChangeLog old = changeLog;
        changeLog = null;
        if (old != null) {
            old.close();
        }
    }

    @Override
    public Optional<Bytes> salvage(Bytes key) {
        return closed ? Optional.empty() : memory.salvage(key);
    }

    @Override
    public void dropSalvage() throws StoreException {
        attempt(() -> {
            memory.dropSalvage();
            if (disk.list().contains(Layout.OLD_CHANGE_LOG)) {
                disk.delete(Layout.OLD_CHANGE_LOG);
                disk.syncNames();
            }
        });
    }

    @Override
    public void close() throws StoreException {
        if (closed) {
            return;
        }
        closed = true;
        try (ChangeLog last = changeLog) {
            if (failure == null) {
                disk.requirePresent(Layout.CHANGE_LOG);
                last.finish();
            }
        } catch (IOException e) {
            throw FileStore.failed(disk, e);
        }
    }

    /** An action that throws may be half done, so nothing is written after it. */
    private void attempt(FileStore.Attempt action) throws StoreException {
        checkOpen();
        if (failure != null) {
            throw new StoreException(Reason.FAILED, failure.getMessage(), failure);
        }
        try {
            action.run();
        } catch (IOException e) {
            failure = FileStore.failed(disk, e);
            throw failure;
        } catch (RuntimeException | Error e) {
            failure = FileStore.failed(disk, null);
            throw e;
        }
    }

    private void checkOpen() throws StoreException {
        if (closed) {
            throw new StoreException(Reason.CLOSED, "the map in " + disk + " is closed");
        }
    }
}
