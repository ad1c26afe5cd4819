package dev.quorate.simulator.node;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapDamagedException;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Scheduler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * The threads around a replica's service, as in production. The service's thread does one thing after the other. The snapshot
 * thread writes states while the service goes on, and does all other work that changes the store of a map. A third thread reads
 * that store for others. Each step takes virtual time, and the process may end between any two.
 */
final class VirtualService {
    /** How long to wait for a snapshot under way, even where writing one takes no time: keeping it does. */
    private static final long WAITING_NANOS = 100_000;

    /** The share of the work on a map that may take as long as a snapshot, so that other threads overtake it. */
    private static final double SLOW_MAP_WORK = 0.1;

    /** The process in which the service runs. */
    interface Owner {
        /** Stores a state, and then goes on. */
        void keep(SequenceNumber at, StateImage image, Runnable then);

        /** Does something that may involve the service and its map. Returns false if that has ended the process. */
        boolean survives(EffectQueue.StoreAction action);

        /** Goes on when the disk has finished what it was given. */
        void afterDisk(Runnable then);

        /** What faults have done to the map, and who checks it. */
        MapHealth map();
    }

    private final Scheduler scheduler;
    private final Randomness random;

    /** Apart from {@link #random}, so that requests for nodes do not shift the run of a service without a map. */
    private final Randomness mapRandom;

    private final NodeTiming timing;
    private final ServiceRunner runner;

    /** Runs something unless the replica has crashed since; later, if it is paused. */
    private final Consumer<Runnable> ifAlive;

    private final Owner owner;
    private final VirtualThread serviceThread = new VirtualThread();
    private final VirtualThread snapshotThread = new VirtualThread();
    private final VirtualThread readerThread = new VirtualThread();
    private boolean isSnapshotOpen;
    /** Whether the service hangs in whatever it is doing. */
    private boolean hanging;
    /** What comes to its end once the service does not hang any more. */
    private final Deque<Runnable> hung = new ArrayDeque<>();

    VirtualService(
            Scheduler scheduler,
            Randomness random,
            NodeTiming timing,
            ServiceRunner runner,
            Consumer<Runnable> ifAlive,
            Owner owner) {
        this.scheduler = scheduler;
        this.random = random;
        this.mapRandom = owner.map().timing();
        this.timing = timing;
        this.runner = runner;
        this.ifAlive = ifAlive;
        this.owner = owner;
    }

    /** Has a thread do something, after everything that it was given before. */
    void give(Effect.ForService effect, Consumer<Event> done) {
        if (effect instanceof Effect.ForMap work) {
            (work instanceof Effect.ReadsMap ? readerThread : snapshotThread).add(ended -> runOnMap(work, done, ended));
        } else if (effect instanceof Effect.TakeSnapshot snapshot) {
            serviceThread.add(ended -> takeSnapshot(snapshot, done, ended));
        } else if (effect instanceof Effect.InstallState install) {
            serviceThread.add(ended -> install(install, done, ended));
        } else {
            serviceThread.add(ended -> call(effect, done, ended));
        }
    }

    /** An epoch has ended. As in production, the work that has begun is finished, and so is all work on the map. */
    void dropWaiting() {
        serviceThread.dropWaiting();
    }

    /** From now on the service comes to the end of nothing. */
    void hang() {
        hanging = true;
    }

    /** The service goes on. */
    void goOn() {
        hanging = false;
        while (!hanging && !hung.isEmpty()) {
            hung.remove().run();
        }
    }

    private void runOnMap(Effect.ForMap work, Consumer<Event> done, Runnable ended) {
        scheduler.after(
                mapNanos(),
                () -> ifAlive.accept(() -> {
                    List<Event> answer = new ArrayList<>();
                    if (owner.survives(() -> runner.maps().run(work).ifPresent(answer::add))) {
                        owner.afterDisk(() -> {
                            ended.run();
                            answer.forEach(done);
                        });
                    }
                }));
    }

    private long mapNanos() {
        return mapRandom.between(
                0, mapRandom.chance(SLOW_MAP_WORK) ? timing.maxSnapshotNanos() : timing.maxExecutionNanos());
    }

    private void call(Effect.ForService effect, Consumer<Event> done, Runnable ended) {
        later(random.between(0, timing.maxExecutionNanos()), () -> {
            List<Event> answer = new ArrayList<>();
            long writes = owner.map().writes();
            if (owner.survives(() -> answer.add(runner.call(effect, done)))) {
                owner.map().onCalled(writes);
                ended.run();
                answer.forEach(done);
            }
        });
    }

    /** A snapshot of the old state finishes first. */
    private void install(Effect.InstallState effect, Consumer<Event> done, Runnable ended) {
        if (isSnapshotOpen) {
            later(timing.maxSnapshotNanos(), () -> install(effect, done, ended));
            return;
        }
        later(
                random.between(0, timing.maxSnapshotNanos()),
                () -> owner.survives(() -> {
                    try {
                        Event.StateInstalled installed = runner.install(effect);
                        owner.keep(effect.sequenceNumber(), effect.image(), () -> {
                            ended.run();
                            done.accept(installed);
                        });
                    } catch (MapDamagedException e) {
                        ended.run();
                        done.accept(new Event.StateNotInstalled(e.getMessage()));
                    }
                }));
    }

    /** One at a time, as in production. */
    private void takeSnapshot(Effect.TakeSnapshot effect, Consumer<Event> done, Runnable ended) {
        if (isSnapshotOpen) {
            later(WAITING_NANOS + timing.maxSnapshotNanos(), () -> takeSnapshot(effect, done, ended));
            return;
        }
        List<ServiceRunner.PendingSnapshot> taken = new ArrayList<>();
        if (owner.survives(() -> taken.add(runner.takeSnapshot(effect)))) {
            isSnapshotOpen = true;
            snapshotThread.add(written -> later(
                    random.between(0, timing.maxSnapshotNanos()),
                    () -> storeMap(effect.sequenceNumber(), taken.get(0), event -> {
                        isSnapshotOpen = false;
                        written.run();
                        done.accept(event);
                    })));
            ended.run();
        }
    }

    /** The engine comes first, and the store only after a while: a crash may separate them. */
    private void storeMap(SequenceNumber at, ServiceRunner.PendingSnapshot snapshot, Consumer<Event> done) {
        if (runner.maps().statistics().isEmpty()) {
            write(snapshot, done);
            return;
        }
        unlessDamaged(snapshot, done, () -> {
            snapshot.storeMap();
            owner.map().onStored(at);
            owner.afterDisk(() -> later(mapNanos(), () -> write(snapshot, done)));
        });
    }

    private void write(ServiceRunner.PendingSnapshot snapshot, Consumer<Event> done) {
        unlessDamaged(snapshot, done, () -> {
            Event.SnapshotTaken taken = snapshot.write();
            snapshot.close();
            owner.keep(taken.sequenceNumber(), taken.image(), () -> done.accept(taken));
        });
    }

    /** Runs a step of a snapshot. A damaged map ends the snapshot. */
    private void unlessDamaged(
            ServiceRunner.PendingSnapshot snapshot, Consumer<Event> done, EffectQueue.StoreAction step) {
        owner.survives(() -> {
            try {
                step.run();
            } catch (MapDamagedException e) {
                snapshot.close();
                done.accept(new Event.StateDamaged(e.getMessage()));
            }
        });
    }

    /** A step of the service's own code, which may hang. */
    private void later(long nanos, Runnable step) {
        scheduler.after(
                nanos,
                () -> ifAlive.accept(() -> {
                    if (hanging) {
                        hung.add(step);
                    } else {
                        step.run();
                    }
                }));
    }
}
