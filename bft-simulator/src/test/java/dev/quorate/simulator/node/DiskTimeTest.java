package dev.quorate.simulator.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.runtime.Platform;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.FileStoreSettings;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.SimService;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.disk.SimulatedDisk;
import dev.quorate.simulator.kernel.Scheduler;
import dev.quorate.simulator.kernel.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Effects wait for a simulated disk, which may fail, and may be where a replica ends. */
final class DiskTimeTest implements DiskTime.Owner {
    private static final ReplicaId SELF = new ReplicaId(0);
    private static final Members MEMBERS =
            Members.create(new Seed(1), Protocol.PBFT, SimulatedSignatures.NAME, 4, 1, Limits.defaults());
    private static final ClusterConfig CLUSTER = MEMBERS.config();

    private final Scheduler scheduler = new Scheduler();
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final StoreProvider files = FileStore.on(disk, new FileStoreSettings(Durability.SYNC, 64 << 10));
    private final List<Effect> applied = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final EffectQueue queue;

    DiskTimeTest() throws IOException {
        ReplicaLifecycle lifecycle = ReplicaLifecycle.open(
                new ReplicaSetup(
                        CLUSTER,
                        MEMBERS.replicas().get(0),
                        new SimService(),
                        ReplicaObserver.NONE,
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(files),
                        true),
                Platform.PRODUCTION);
        disk.faults().takeBusyNanos();
        queue = new EffectQueue(lifecycle, new DiskTime(disk, scheduler, Runnable::run, this), applied::add);
    }

    @Override
    public void ended(String during) {
        failures.add("ended during " + during);
        queue.cancel();
    }

    @Override
    public void failed(IOException cause) {
        failures.add("failed");
        queue.cancel();
    }

    private void apply(Effect... effects) {
        queue.add(List.of(effects));
        queue.apply();
    }

    private static Effect effect(long number) {
        return new Effect.RenewUsig(number);
    }

    private static Effect.Persist record(long number) {
        return new Effect.Persist(new SequenceNumber(number), Bytes.copyOf(new byte[] {(byte) number}));
    }

    private long run() {
        long steps = 0;
        while (scheduler.step(1_000_000_000)) {
            steps++; // Nothing but the disk's work is scheduled.
        }
        return steps;
    }

    /** What a replica would find if the power failed now. */
    private List<LogEntry.Logged> recovered() throws StoreException {
        disk.losePower(true);
        return files.open(new StoreOwner(CLUSTER.clusterId(), SELF)).recovered().records();
    }

    @Test
    void whatFollowsARecordWaitsForTheDisk() throws StoreException {
        apply(effect(1), record(2), effect(3));
        assertThat(applied).containsExactly(effect(1));

        run();

        assertThat(applied).containsExactly(effect(1), record(2), effect(3));
        assertThat(recovered()).hasSize(1);
        assertThat(scheduler.now()).as("time passes").isPositive();
    }

    @Test
    void discardedIsWhatWasKeptBefore() throws StoreException {
        apply(record(1), record(9), new Effect.Discard(new SequenceNumber(5)), effect(2));
        run();

        assertThat(applied).endsWith(effect(2));
        assertThat(recovered()).extracting(LogEntry.Logged::sequenceNumber).containsExactly(new SequenceNumber(9));
    }

    @Test
    void afterAFailedSyncNothingHappens() {
        disk.faults().failSyncsAfter(0);
        apply(record(1), effect(2));
        run();

        assertThat(failures).containsExactly("failed");
        assertThat(applied).isEmpty();
    }

    @Test
    void aCrashInTheMiddleOfAWriteEndsEverything() {
        disk.crashAfter(0);
        apply(record(1), effect(2));
        run();

        assertThat(failures).singleElement().asString().contains("ended during a write");
        assertThat(applied).isEmpty();
    }
}
