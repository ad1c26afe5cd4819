package dev.quorate.simulator.node;

import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.simulator.disk.PowerFailure;
import dev.quorate.simulator.disk.SimulatedDisk;
import dev.quorate.simulator.kernel.Scheduler;
import java.io.IOException;
import java.util.function.Consumer;

/** Lets what a replica does to its disk take virtual time. The replica may crash in the middle of it. */
final class DiskTime implements EffectQueue.Waiting {
    /** Who has to know when it goes wrong. */
    interface Owner {
        /** The process or the power has ended, in the middle of what it did to the disk. */
        void ended(String during);

        /** The store or the USIG has failed: a replica stops then, before it sends anything else. */
        void failed(IOException cause);
    }

    private final SimulatedDisk disk;
    private final Scheduler scheduler;
    private final Consumer<Runnable> ifAlive;
    private final Owner owner;

    /** @param ifAlive runs something unless the process has ended since */
    DiskTime(SimulatedDisk disk, Scheduler scheduler, Consumer<Runnable> ifAlive, Owner owner) {
        this.disk = disk;
        this.scheduler = scheduler;
        this.ifAlive = ifAlive;
        this.owner = owner;
    }

    /** Does it at once, and goes on with {@code then} when the time has passed that it takes; unless it fails. */
    @Override
    public void await(EffectQueue.StoreAction action, Runnable then) {
        if (succeeds(action)) {
            scheduler.after(disk.faults().takeBusyNanos(), () -> ifAlive.accept(then));
        }
    }

    /** Does it at once. If it fails, the owner has been told. */
    boolean succeeds(EffectQueue.StoreAction action) {
        try {
            action.run();
            return true;
        } catch (PowerFailure e) {
            owner.ended(e.getMessage());
        } catch (IOException e) {
            owner.failed(e);
        }
        return false;
    }

    /** Whether what was written to the log last would survive a loss of power. */
    boolean isDurable() {
        return disk.isLastSynced("log-");
    }
}
