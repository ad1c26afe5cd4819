package dev.quorate.core.driver;

import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.storage.DiskUse;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;

/** Looks after a replica's store and USIG even while nothing is written: stops the replica if one is gone, and warns if room is short. Thread-safe. */
public final class DiskMonitor {
    private final Logger log;
    private final ReplicaLifecycle lifecycle;
    private final Host host;
    private final UsigSteps usig;
    /** When the inspection that is in progress was asked for; null if there is none. */
    private final AtomicReference<Long> askedNanos = new AtomicReference<>();

    private volatile Optional<DiskUse> use = Optional.empty();

    /** The least free space of which it has warned. */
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

    /** How long the present inspection has taken. It waits behind reads of the map, so it shows when their lane hangs. */
    long waitingNanos() {
        Long asked = askedNanos.get();
        return asked == null ? 0 : host.nanoTime() - asked;
    }

    /** Warns again whenever the room has halved, or has been ample in between. */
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

    /** The result of the last inspection; empty if the store cannot tell. */
    public Optional<DiskUse> use() {
        return use;
    }
}
