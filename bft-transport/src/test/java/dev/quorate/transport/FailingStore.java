package dev.quorate.transport;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.Snapshot;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreProvider;
import java.util.List;
import java.util.function.Predicate;

/** A store that refuses to append some groups: its replica stops then. */
record FailingStore(ReplicaStore store, Predicate<List<LogEntry>> fails) implements ReplicaStore {
    static StoreProvider around(StoreProvider provider, Predicate<List<LogEntry>> fails) {
        return owner -> {
            OpenedStore opened = provider.open(owner);
            return new OpenedStore(new FailingStore(opened.store(), fails), opened.recovered());
        };
    }

    @Override
    public Durability durability() {
        return store.durability();
    }

    @Override
    public void append(List<LogEntry> group) throws StoreException {
        if (fails.test(group)) {
            throw new StoreException(StoreException.Reason.FAILED, "a test says so");
        }
        store.append(group);
    }

    @Override
    public void keep(Snapshot snapshot) throws StoreException {
        store.keep(snapshot);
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
    public void close() throws StoreException {
        store.close();
    }
}
