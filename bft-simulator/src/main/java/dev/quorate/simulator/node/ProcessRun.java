package dev.quorate.simulator.node;

import dev.quorate.core.ConfigException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.runtime.ReplicaLifecycle;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.StoreException;
import dev.quorate.simulator.check.Observation;
import dev.quorate.simulator.disk.PowerFailure;
import dev.quorate.simulator.kernel.Randomness;
import java.io.IOException;

/**
 * A replica's process from its start to its crash: production's {@link ReplicaLifecycle}, with a service thread and a disk in
 * virtual time. It runs one {@link EpochRun} after the other.
 */
final class ProcessRun implements DiskTime.Owner, VirtualService.Owner {
    private static final long CHECKPOINT_TIMEOUT_NANOS = 200_000_000;

    private final World world;
    private final SimReplica replica;
    private final ReplicaLifecycle lifecycle;
    private final DiskTime disk;
    private final VirtualService service;
    private final Randomness random;

    private EpochRun epoch;
    private boolean alive = true;
    private boolean closing;

    ProcessRun(World world, SimReplica replica, ReplicaLifecycle lifecycle, Randomness random) {
        this.world = world;
        this.replica = replica;
        this.lifecycle = lifecycle;
        this.random = random;
        disk = new DiskTime(replica.disk(), world.scheduler(), this::ifAlive, this);
        service = new VirtualService(
                world.scheduler(),
                random,
                world.timing(),
                lifecycle.current().core().service(),
                this::ifAlive,
                this);
    }

    EpochRun epoch() {
        return epoch;
    }

    ReplicaLifecycle lifecycle() {
        return lifecycle;
    }

    DiskTime disk() {
        return disk;
    }

    VirtualService service() {
        return service;
    }

    /** Starts the protocol of the epoch that the lifecycle has entered. */
    void beginEpoch() {
        Event.Recovered first = lifecycle.takeFirstEvent();
        replica.entered(lifecycle.membership().config(), first);
        replica.disk().faults().takeBusyNanos();
        service.dropWaiting();
        epoch = new EpochRun(world, replica, this, random);
        epoch.start(first);
    }

    void nextEpoch(Effect.EndEpoch end) {
        world.note("epoch ends", replica.id(), "ends its epoch");
        epoch.end();
        try {
            if (!disk.succeeds(() -> lifecycle.nextEpoch(end))) {
                return;
            }
        } catch (ConfigException e) {
            replica.halt("it cannot enter the next epoch: " + e.getMessage());
            return;
        }
        if (lifecycle.membership().removed()) {
            replica.removed();
            return;
        }
        beginEpoch();
        if (alive) {
            epoch.others().forEach(other -> world.network().reconnect(replica.peer(), other));
        }
    }

    /** The replica is asked to stop. As in production, it first tries to reach a checkpoint. */
    void beginClose() {
        closing = true;
        ifAlive(() -> epoch.handle(new Event.Stopping()));
        closeAfter(CHECKPOINT_TIMEOUT_NANOS);
    }

    boolean isClosing() {
        return closing;
    }

    void closeAfter(long nanos) {
        world.scheduler().after(nanos, () -> ifAlive(this::close));
    }

    /** Closes the store and the USIG, and ends the process. */
    void close() {
        if (alive && disk.succeeds(lifecycle::close)) {
            replica.closed();
        }
    }

    /** The process ends without closing anything. */
    void kill() {
        alive = false;
        epoch.end();
    }

    /** Runs something unless the process has ended by then; a paused replica does it when it resumes. */
    private void ifAlive(Runnable step) {
        if (alive) {
            replica.whenRunning(step);
        }
    }

    @Override
    public void keep(SequenceNumber at, StateImage image, Runnable then) {
        replica.map().onKeep(at, image);
        disk.await(() -> lifecycle.keep(at, image), () -> {
            replica.show(new Observation.StateKept(world.now(), replica.id(), at));
            then.run();
        });
    }

    @Override
    public boolean survives(EffectQueue.StoreAction action) {
        try {
            action.run();
        } catch (PowerFailure e) {
            ended(e.getMessage());
        } catch (StoreException e) {
            failed(e);
        } catch (IOException | Error e) {
            // As in production: whether others get it, too, is unknown.
            replica.halt("the service cannot go on: " + e);
        }
        return alive;
    }

    @Override
    public void afterDisk(Runnable then) {
        disk.await(() -> {}, then);
    }

    @Override
    public MapHealth map() {
        return replica.map();
    }

    @Override
    public void ended(String during) {
        replica.crash(during);
    }

    @Override
    public void failed(IOException cause) {
        if (!alive) {
            return; // The early results of a batch have ended the process, and the rest has found its files closed.
        } else if (cause instanceof StoreException) {
            replica.stop("its store failed: " + cause.getMessage());
        } else {
            replica.halt("its USIG failed: " + cause.getMessage());
        }
    }
}
