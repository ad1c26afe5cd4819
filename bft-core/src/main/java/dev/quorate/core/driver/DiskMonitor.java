package dev.quorate.core.driver;

import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.storage.DiskUse;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;

/**
 * Monitors a replica's store and USIG, even while nothing is being written. Stops the replica if either disappears, and
 * warns if disk space is low. Thread-safe.
 */
public final class DiskMonitor {
    private final Logger log;
    private final ReplicaLifecycle lifecycle;
    private final Host host;
    private final UsigSteps usig;
    /** When the current inspection was requested; null if none is in progress. */
    private final AtomicReference<Long> askedNanos = new AtomicReference<>();

    private volatile Optional<DiskUse> use = Optional.empty();

    /** The lowest free space for which a warning has been logged. */
    private volatile long warnedAt = Long.MAX_VALUE;

    DiskMonitor(ReplicaLifecycle lifecycle, Host host, UsigSteps usig) {
        this.usig = usig;
        this.lifecycle = lifecycle;
        this.host = host;
        this.log = host.log(DiskMonitor.class);
    }

    /** Begins an inspection, unless one is in progress. {@link ReplicaDriver#tick} does this every few seconds. */
    public void inspect() {
        usig.inspect();
        if (askedNanos.compareAndSet(null, host.nanoTime())) {
            host.run(Job.INSPECT_STORE, () -> {
                use = lifecycle.inspectStore();
                use.ifPresent(this::warnIfLow);
                return () -> askedNanos.set(null);
            });
        }
    }

    /**
     * Returns how long the current inspection has taken. It queues behind map reads, so it reveals a hang in their
     * lane.
     */
    long waitingNanos() {
        Long asked = askedNanos.get();
        return asked == null ? 0 : host.nanoTime() - asked;
    }

    /** Warns of low disk space, and again whenever the free space has halved or has been ample in between. */
    private void warnIfLow(DiskUse now) {
        if (now.isLow() && now.freeBytes() < warnedAt / 2) {
            warnedAt = now.freeBytes();
            log.warn(
                    "{} is short of disk space: {}. Free some space, or have clients delete data",
                    lifecycle.name(),
                    now);
        } else if (now.freeBytes() > 2 * now.neededBytes()) {
            warnedAt = Long.MAX_VALUE;
        }
    }

    /** Returns the disk usage at the last inspection, or empty if the store cannot report it. */
    public Optional<DiskUse> use() {
        return use;
    }
}
