package dev.quorate.monitor;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.DiskUse;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.Snapshot;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.Optional;

/** A store that takes the time of what a replica waits for. */
record TimedStore(ReplicaStore store, Timer appends, Timer checkpoints) implements ReplicaStore {
    @Override
    public Durability durability() {
        return store.durability();
    }

    @Override
    public void append(List<LogEntry> group) throws StoreException {
        Timer.Sample begun = Timer.start();
        store.append(group);
        begun.stop(appends);
    }

    @Override
    public void keep(Snapshot snapshot) throws StoreException {
        Timer.Sample begun = Timer.start();
        store.keep(snapshot);
        begun.stop(checkpoints);
    }

    @Override
    public void discardBelow(SequenceNumber stable) throws StoreException {
        store.discardBelow(stable);
    }

    @Override
    public void startOver() throws StoreException {
        store.startOver();
    }

    @Override
    public void endRejoin() throws StoreException {
        store.endRejoin();
    }

    @Override
    public StateEngine openEngine() throws StoreException {
        return store.openEngine();
    }

    @Override
    public Optional<DiskUse> inspect() throws StoreException {
        return store.inspect();
    }

    @Override
    public void close() throws StoreException {
        store.close();
    }
}
