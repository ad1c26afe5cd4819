package dev.quorate.core.pbft;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.driver.TestStore;
import dev.quorate.core.storage.DeferredLog;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.Recovered;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.Snapshot;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/** A {@link TestStore} with a {@link DeferredLog}. It crashes at random, and then loses an unsynced end of its log. */
final class CrashingStore implements StoreProvider, ReplicaStore, DeferredLog {
    /** A breach of the store's contract, which a test has to notice. */
    enum Defect {
        NONE,
        DROPS_ABSTENTION_RANGE,
        SKIPS_SYNCS
    }

    /** Ends the replica's run. */
    static final class Crash extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final Random random;
    private final Defect defect;
    private final TestStore disk = new TestStore();
    private final List<Runnable> unsynced = new ArrayList<>();
    private boolean mayCrash;

    CrashingStore(Random random, Defect defect) {
        this.random = random;
        this.defect = defect;
    }

    void beginCrashing() {
        mayCrash = true;
    }

    /** Crashes once in {@code odds} calls. */
    void maybeCrash(int odds) {
        if (mayCrash && random.nextInt(odds) == 0) {
            throw new Crash();
        }
    }

    /** Keeps a prefix of the unsynced writes, and returns whether any was lost. */
    boolean losePower() {
        int kept = random.nextBoolean() ? 0 : random.nextInt(unsynced.size() + 1);
        boolean loses = kept < unsynced.size();
        unsynced.subList(kept, unsynced.size()).clear();
        flush();
        return loses;
    }

    void loseLog() {
        disk.damageLog();
    }

    private void flush() {
        unsynced.forEach(Runnable::run);
        unsynced.clear();
    }

    @Override
    public OpenedStore open(StoreOwner owner) {
        Recovered found = disk.open(owner).recovered();
        SortedMap<String, Bytes> cells = new TreeMap<>(found.cells());
        if (defect == Defect.DROPS_ABSTENTION_RANGE) {
            cells.remove(AbstentionRange.CELL);
        }
        return new OpenedStore(
                this, new Recovered(found.condition(), found.records(), cells, found.snapshots(), found.findings()));
    }

    @Override
    public void write(List<LogEntry> group) {
        group.forEach(entry -> unsynced.add(() -> disk.append(List.of(entry))));
        maybeCrash(40);
    }

    @Override
    public void sync() {
        if (defect != Defect.SKIPS_SYNCS) {
            flush();
        }
        maybeCrash(100);
    }

    @Override
    public void append(List<LogEntry> group) {
        write(group);
        flush();
    }

    @Override
    public void discardBelow(SequenceNumber stable) {
        unsynced.add(() -> disk.discardBelow(stable));
        maybeCrash(20);
    }

    @Override
    public void keep(Snapshot snapshot) {
        disk.keep(snapshot);
    }

    @Override
    public void startOver() {
        disk.startOver();
    }

    @Override
    public void endRejoin() {
        disk.endRejoin();
    }

    @Override
    public void close() {
        flush();
    }

    @Override
    public Durability durability() {
        return Durability.SYNC;
    }

    @Override
    public Optional<DeferredLog> deferredLog() {
        return Optional.of(this);
    }

    @Override
    public boolean hasCapacity(int records, long bytes) {
        return true;
    }
}
