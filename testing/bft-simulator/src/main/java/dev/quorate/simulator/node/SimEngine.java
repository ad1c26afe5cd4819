package dev.quorate.simulator.node;

import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.disk.SimulatedDisk;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Stands between a replica's map and production's engine, across the restarts of one machine. It knows which records exist and
 * which of them the disk has synced, and it can damage them.
 */
final class SimEngine implements StateEngine {
    private final SimulatedDisk disk;

    /** Has the keys of all records. A loss of power may undo a deletion, so keys go only when the engine is opened. */
    private final NavigableSet<Bytes> keys = new TreeSet<>();

    /** The records that were created since the engine last had the disk sync. Looked up only, never iterated over. */
    private final Set<Bytes> unsynced = new HashSet<>();

    /** Null while the process is down. */
    private StateEngine engine;

    /** Whether it reports corrupt files, as RocksDB does, until it is set aside. */
    private boolean isCorrupt;

    private long writes;

    SimEngine(SimulatedDisk disk) {
        this.disk = disk;
    }

    /** A process has opened the engine. */
    void open(StateEngine opened) {
        engine = opened;
        keys.removeIf(key -> peek(key).isEmpty());
        unsynced.clear();
        writes++;
    }

    /** The process has ended. */
    void forget() {
        engine = null;
    }

    boolean isOpen() {
        return engine != null;
    }

    /** Grows with every change of the records. */
    long writes() {
        return writes;
    }

    /** The keys of the present records, in their order. */
    List<Bytes> keys() {
        return keys.stream().filter(key -> peek(key).isPresent()).toList();
    }

    /** A record as it is stored. */
    Optional<Bytes> peek(Bytes key) {
        try {
            return engine.get(key);
        } catch (StoreException e) {
            throw new IllegalStateException("an open engine on the heap cannot be read", e);
        }
    }

    /** Whether a loss of power might take this record. */
    boolean isUnsynced(Bytes key) {
        return unsynced.contains(key);
    }

    /** From now on every read and write reports corrupt files. */
    void corrupt() {
        isCorrupt = true;
        writes++;
    }

    boolean isCorrupt() {
        return isCorrupt;
    }

    /** Changes records behind the replica's back. */
    void tamper(List<Change> changes) throws StoreException {
        writes++;
        engine.write(changes, false);
    }

    private void requireSound() throws StoreException {
        if (isCorrupt) {
            throw new StoreException(StoreException.Reason.DAMAGED, "the engine has found its files corrupt");
        }
    }

    @Override
    public Optional<Bytes> get(Bytes key) throws StoreException {
        requireSound();
        return engine.get(key);
    }

    @Override
    public void write(List<Change> changes, boolean sync) throws StoreException {
        requireSound();
        for (Change change : changes) {
            if (change.value().isPresent() && peek(change.key()).isEmpty()) {
                keys.add(change.key());
                unsynced.add(change.key());
            }
        }
        writes++;
        long syncs = disk.syncs();
        engine.write(changes, sync);
        if (disk.syncs() > syncs) {
            unsynced.clear();
        }
    }

    @Override
    public void setAside() throws StoreException {
        writes++;
        engine.setAside();
        isCorrupt = false;
    }

    @Override
    public Optional<Bytes> salvage(Bytes key) {
        return engine.salvage(key);
    }

    @Override
    public void inspect() throws StoreException {
        engine.inspect();
    }

    @Override
    public void dropSalvage() throws StoreException {
        engine.dropSalvage();
    }

    @Override
    public void close() throws StoreException {
        engine.close();
    }
}
