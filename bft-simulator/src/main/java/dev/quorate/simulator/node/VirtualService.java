package dev.quorate.simulator.node;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapDamagedException;
import dev.quorate.core.runtime.EffectQueue;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.execution.ServiceRunner;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Scheduler;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * A replica's service thread: does one thing after the other, each of which takes its time. A snapshot is taken in this
 * order too, but written while the service goes on.
 */
final class VirtualService {
    /** How long to wait for a snapshot under way, even where writing one takes no time: keeping it does. */
    private static final long WAITING_NANOS = 100_000;

    /** The process in which the service runs. */
    interface Owner {
        /** Stores a state, and then goes on. */
        void keep(SequenceNumber at, StateImage image, Runnable then);

        /** Uses the store of the service's map, and then goes on. */
        void useDisk(EffectQueue.StoreAction action, Runnable then);

        /** The service cannot go on: it cannot write its state, or an Error came out of it. */
        void serviceFailed(Throwable cause);
    }

    /** @param done gets what the service did */
    private record Work(Effect.ForService effect, Consumer<Event> done) {}

    private final Scheduler scheduler;
    private final Randomness random;
    private final NodeTiming timing;
    private final ServiceRunner runner;

    /** Runs something unless the replica has crashed since; later, if it is paused. */
    private final Consumer<Runnable> ifAlive;

    private final Owner owner;
    private final Deque<Work> waiting = new ArrayDeque<>();
    private boolean busy;
    private int snapshotsUnderWay;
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
        this.timing = timing;
        this.runner = runner;

        this.ifAlive = ifAlive;
        this.owner = owner;
    }

    /** Has the service do something, after everything before. */
    void give(Effect.ForService effect, Consumer<Event> done) {
        if (effect instanceof Effect.ForMap work) {
            List<Event> answer = new ArrayList<>();
            owner.useDisk(
                    () -> runner.maps().run(work).ifPresent(answer::add), () -> later(0, () -> answer.forEach(done)));
            return;
        }
        waiting.add(new Work(effect, done));
        if (!busy) {
            next();
        }
    }

    /** An epoch has ended. As in production, the work that has begun is finished. */
    void dropWaiting() {
        waiting.clear();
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

    private void next() {
        Work work = waiting.poll();
        busy = work != null;
        if (!busy) {
            return;
        }
        Effect.ForService effect = work.effect();
        Consumer<Event> done = work.done();
        if (effect instanceof Effect.TakeSnapshot takeSnapshot) {
            takeSnapshot(takeSnapshot, done);
        } else if (effect instanceof Effect.InstallState install) {
            awaitSnapshots(install, done);
        } else {
            call(effect, done);
        }
    }

    private void call(Effect.ForService effect, Consumer<Event> done) {
        later(random.between(0, timing.maxExecutionNanos()), () -> {
            Event event;
            try {
                event = runner.call(effect, done);
            } catch (IOException | Error e) {
                owner.serviceFailed(e); // As in production: whether others get it, too, is unknown.
                return;
            }
            next();
            done.accept(event);
        });
    }

    /** What was given before comes to its end first, snapshots that are being written included. */
    private void awaitSnapshots(Effect.InstallState effect, Consumer<Event> done) {
        if (snapshotsUnderWay > 0) {
            later(timing.maxSnapshotNanos(), () -> awaitSnapshots(effect, done));
            return;
        }
        later(random.between(0, timing.maxSnapshotNanos()), () -> {
            try {
                Event.StateInstalled installed = runner.install(effect);
                owner.keep(effect.sequenceNumber(), effect.image(), () -> {
                    next();
                    done.accept(installed);
                });
            } catch (MapDamagedException e) {
                next();
                done.accept(new Event.StateNotInstalled(e.getMessage()));
            } catch (IOException e) {
                owner.serviceFailed(e);
            }
        });
    }

    /** One at a time, as in production. */
    private void takeSnapshot(Effect.TakeSnapshot effect, Consumer<Event> done) {
        if (snapshotsUnderWay > 0) {
            later(WAITING_NANOS + timing.maxSnapshotNanos(), () -> takeSnapshot(effect, done));
            return;
        }
        try {
            ServiceRunner.PendingSnapshot snapshot = runner.takeSnapshot(effect);
            snapshotsUnderWay++;
            later(random.between(0, timing.maxSnapshotNanos()), () -> write(snapshot, done));
            next();
        } catch (IOException e) {
            owner.serviceFailed(e);
        }
    }

    private void write(ServiceRunner.PendingSnapshot snapshot, Consumer<Event> done) {
        try {
            snapshot.storeMap();
            Event.SnapshotTaken taken = snapshot.write();
            snapshot.close();
            owner.keep(taken.sequenceNumber(), taken.image(), () -> {
                snapshotsUnderWay--;
                done.accept(taken);
            });
        } catch (MapDamagedException e) {
            snapshot.close();
            snapshotsUnderWay--;
            done.accept(new Event.StateDamaged(e.getMessage()));
        } catch (IOException e) {
            owner.serviceFailed(e);
        }
    }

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
