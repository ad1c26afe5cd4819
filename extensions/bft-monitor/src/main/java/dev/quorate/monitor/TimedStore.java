package dev.quorate.monitor;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.DeferredLog;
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
import java.util.concurrent.TimeUnit;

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
    public Optional<DeferredLog> deferredLog() {
        return store.deferredLog().map(log -> new TimedLog(log, appends));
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

    /** A sync and the writes before it count as one append. */
    private static final class TimedLog implements DeferredLog {
        private final DeferredLog log;
        private final Timer appends;
        private long writingNanos;

        TimedLog(DeferredLog log, Timer appends) {
            this.log = log;
            this.appends = appends;
        }

        @Override
        public void write(List<LogEntry> group) throws StoreException {
            long begun = System.nanoTime();
            log.write(group);
            writingNanos += System.nanoTime() - begun;
        }

        @Override
        public void sync() throws StoreException {
            long begun = System.nanoTime();
            log.sync();
            appends.record(writingNanos + System.nanoTime() - begun, TimeUnit.NANOSECONDS);
            writingNanos = 0;
        }

        @Override
        public boolean hasCapacity(int records, long bytes) {
            return log.hasCapacity(records, bytes);
        }
    }
}
