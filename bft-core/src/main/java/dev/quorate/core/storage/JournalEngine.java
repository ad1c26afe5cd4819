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
 * An engine that holds its records on the heap, and appends each write to a {@link Journal}. It uses nothing but the store's
 * {@link Disk}, and is deterministic.
 */
final class JournalEngine implements StateEngine {
    private static final Logger LOG = LoggerFactory.getLogger(FileStore.class);

    private final Disk disk;
    /** The journal is rewritten when it exceeds twice the live records by this much. */
    private final long slackBytes;

    private final MemoryEngine memory = new MemoryEngine();
    private Journal journal;
    private StoreException failure;
    private volatile boolean closed;

    private JournalEngine(Disk disk, long slackBytes) {
        this.disk = disk;
        this.slackBytes = slackBytes;
    }

    static StateEngine open(Disk disk, FileStoreSettings settings) throws IOException {
        JournalEngine engine = new JournalEngine(disk, settings.segmentBytes());
        engine.recover();
        return engine;
    }

    private void recover() throws IOException {
        disk.delete(Layout.NEXT_JOURNAL);
        // The last process may have renamed a journal and ended before the new name was durable.
        disk.syncNames();
        List<String> names = disk.list();
        if (names.contains(Layout.OLD_JOURNAL)) {
            JournalReader.salvage(disk, Layout.OLD_JOURNAL, memory);
            memory.setAside();
        }
        if (!names.contains(Layout.JOURNAL)) {
            rewrite();
            return;
        }
        JournalReader.Result result = JournalReader.replay(disk, memory);
        if (result.isDamaged()) {
            LOG.warn("{} in {} is corrupt, and was set aside. The map will be rebuilt", Layout.JOURNAL, disk);
            JournalReader.salvage(disk, Layout.JOURNAL, memory);
            moveAside();
        } else if (result.cleanHead().isPresent()) {
            journal = Journal.open(disk, result.cleanHead().get());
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
            journal.append(changes);
            if (sync) {
                journal.sync();
                disk.requirePresent(Layout.JOURNAL);
            }
            memory.write(changes, sync);
            if (journal.bytes() > 2 * memory.bytes(Journal.OVERHEAD_BYTES) + slackBytes) {
                rewrite();
            }
        });
    }

    @Override
    public void setAside() throws StoreException {
        attempt(() -> {
            journal.sync();
            disk.requirePresent(Layout.JOURNAL);
            moveAside();
        });
    }

    @Override
    public void inspect() throws StoreException {
        attempt(() -> disk.requirePresent(Layout.JOURNAL));
    }

    private void moveAside() throws IOException {
        closeJournal();
        if (!disk.list().contains(Layout.OLD_JOURNAL)) {
            disk.rename(Layout.JOURNAL, Layout.OLD_JOURNAL);
            disk.syncNames();
        }
        memory.setAside();
        rewrite();
    }

    /** Replaces the journal with one that holds just the live records. */
    private void rewrite() throws IOException {
        closeJournal();
        journal = Journal.create(disk, memory.records());
    }

    private void closeJournal() throws IOException {
        Journal old = journal;
        journal = null;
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
            if (disk.list().contains(Layout.OLD_JOURNAL)) {
                disk.delete(Layout.OLD_JOURNAL);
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
        try (Journal last = journal) {
            if (failure == null) {
                disk.requirePresent(Layout.JOURNAL);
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
