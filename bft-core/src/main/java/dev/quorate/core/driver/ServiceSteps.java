package dev.quorate.core.driver;

import dev.quorate.core.NamedCall;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapDamagedException;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.StoreException;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Turns the effects for the service into {@linkplain Job jobs}. The service executes and takes snapshots in
 * protocol order. Reads run {@linkplain Readers beside it} or {@linkplain ReadShare in between}. Snapshots are written on a separate
 * lane while the service continues. Only one can be open at a time, so a service that cannot write its state within a checkpoint interval slows its replica down.
 *
 * <p>The snapshot lane also performs all other writes to the map's engine, and a third lane reads the engine on behalf
 * of other members. Thread-safe. Tests subclass this class to stub the service.
 */
public class ServiceSteps {
    /** Stores the service's states. */
    @FunctionalInterface
    public interface StateStore {
        /** Stores a state, and returns once it is durable. */
        void keep(SequenceNumber at, StateImage image) throws StoreException;
    }

    @FunctionalInterface
    private interface Question {
        Event ask() throws IOException;
    }

    private final ServiceRunner service;
    private final StateStore states;
    private final Host host;

    // The protocol bounds these queues: it never executes beyond its window, and admits few reads.
    private final TaskQueue calls = new TaskQueue();
    private final TaskQueue mapWrites = new TaskQueue();
    private final TaskQueue mapReads = new TaskQueue();
    private final AtomicBoolean isSpillQueued = new AtomicBoolean();
    private final ReadShare reads;

    /** Empty if reads need the service's thread. */
    private final Optional<Readers> readers;

    /** The open snapshot, or null if there is none. Used by the tasks in {@link #calls}. */
    private volatile OpenSnapshot open;
    /**
     * When the current call began; empty if there is none, or if it installs or migrates a state, which may take
     * arbitrarily long.
     */
    private volatile OptionalLong callBeganNanos = OptionalLong.empty();

    public ServiceSteps(ServiceRunner service, StateStore states, Host host) {
        this.service = service;
        this.states = states;
        this.host = host;
        this.reads = new ReadShare(service::limits);
        this.readers = service.startReaders(host.log(Readers.class))
                ? Optional.of(new Readers(service, host))
                : Optional.empty();
        service.maps().spillThrough(this::requestSpill);
    }

    /**
     * Schedules an effect for the service, after all earlier work on the same lane.
     *
     * @param done receives the resulting events
     */
    public void carryOut(Effect.ForService effect, Consumer<Event> done) {
        switch (effect) {
            case Effect.ReadNodes work -> mapReads.add(ended -> runOnMap(Job.READ_MAP, work, done, ended));
            case Effect.ForMap work -> mapWrites.add(ended -> runOnMap(Job.CHANGE_MAP, work, done, ended));
            case Effect.TakeSnapshot snapshot ->
                addCall(ended -> afterSnapshot(() -> takeSnapshot(snapshot, done, ended)));
            case Effect.InstallState install ->
                addCall(ended -> afterSnapshot(() -> install(install, thenEnd(done, ended))));
            case Effect.Execute batch
            when batch.migration().isPresent() -> addCall(ended -> afterSnapshot(() -> migrate(batch, done, ended)));
            case Effect.Read read when readers.isPresent() -> readers.get().add(read, done, reads.lastTask());
            case Effect.Read read -> {
                reads.add(read, done, host.nanoTime());
                resumeReads();
            }
            default -> addCall(ended -> call(effect, done, ended));
        }
    }

    /**
     * Drops the calls that have not started when an epoch ends. They are not needed, because the next epoch begins by
     * installing a state.
     */
    public void dropWaiting() {
        reads.drop();
        readers.ifPresent(Readers::drop);
        calls.dropWaiting();
        addCall(Runnable::run); // Later reads must not wait for a dropped task.
    }

    /** Gives the reads a turn, if some wait and may have one. The driver calls this after every round, which ends their rest. */
    void resumeReads() {
        if (reads.claimTurn(host::nanoTime)) {
            calls.add(this::readInTurn);
        }
    }

    /** Returns how long the service has been in its current call, or a reader has been overdue, whichever is longer. */
    public long busyNanos() {
        return Math.max(callNanos(), readers.map(Readers::overdueNanos).orElse(0L));
    }

    private long callNanos() {
        OptionalLong began = callBeganNanos;
        return began.isPresent() ? host.nanoTime() - began.getAsLong() : 0;
    }

    /** Returns the call or read to which {@link #busyNanos} refers. */
    public Optional<NamedCall> runningCall() {
        return readers.filter(some -> some.overdueNanos() > callNanos())
                .flatMap(Readers::oldestRead)
                .or(service::runningCall);
    }

    /**
     * Closes the open snapshot, if any. A host calls this last, on the service lane, after the snapshot lane has
     * terminated.
     */
    public void closeSnapshot() {
        OpenSnapshot last = open;
        open = null;
        if (last != null) {
            last.snapshot.close();
        }
    }

    /** In the protocol's order. */
    private void addCall(TaskQueue.Task task) {
        long number = reads.onTaskQueued();
        calls.add(timed(ended -> {
            reads.onTaskBegun(number, host.nanoTime());
            task.begin(() -> {
                reads.onTaskEnded(host.nanoTime());
                readers.ifPresent(some -> some.onTaskEnded(number));
                ended.run();
            });
        }));
    }

    private TaskQueue.Task timed(TaskQueue.Task task) {
        return ended -> {
            callBeganNanos = OptionalLong.of(host.nanoTime());
            task.begin(() -> {
                callBeganNanos = OptionalLong.empty();
                ended.run();
            });
        };
    }

    private static Consumer<Event> thenEnd(Consumer<Event> done, Runnable ended) {
        return done.andThen(answered -> ended.run());
    }

    /** One task is enough, since it writes whichever spill is pending when its turn comes. */
    private void requestSpill() {
        if (isSpillQueued.compareAndSet(false, true)) {
            mapWrites.add(ended -> host.run(Job.SPILL, () -> {
                isSpillQueued.set(false);
                service.maps().finishSpill();
                return ended;
            }));
        }
    }

    private void runOnMap(Job job, Effect.ForMap work, Consumer<Event> done, Runnable ended) {
        host.run(job, () -> {
            Optional<Event> answer = service.maps().run(work);
            return () -> {
                answer.ifPresent(done);
                ended.run();
            };
        });
    }

    private void call(Effect.ForService effect, Consumer<Event> done, Runnable ended) {
        answer(() -> service.call(effect, done), done, ended);
    }

    private void answer(Question question, Consumer<Event> done, Runnable ended) {
        host.run(Job.CALL, () -> {
            Event answer = question.ask();
            return () -> thenEnd(done, ended).accept(answer);
        });
    }

    private void readInTurn(Runnable turnEnded) {
        long began = host.nanoTime();
        Optional<WaitingRead> next = reads.next(began);
        if (next.isEmpty()) {
            resumeReads();
            turnEnded.run();
            return;
        }
        WaitingRead waiting = next.get();
        Question read = reads.isStale(waiting, began)
                ? () -> Event.ReadDone.postponed(waiting.read.read())
                : () -> service.call(waiting.read, waiting.done);
        timed(ended -> answer(read, waiting.done, ended)).begin(() -> {
            reads.onRead(waiting, began, host.nanoTime());
            readInTurn(turnEnded);
        });
    }

    private void migrate(Effect.Execute batch, Consumer<Event> done, Runnable ended) {
        callBeganNanos = OptionalLong.empty();
        call(batch, done, ended);
    }

    private void install(Effect.InstallState effect, Consumer<Event> done) {
        callBeganNanos = OptionalLong.empty();
        host.run(Job.INSTALL_STATE, () -> {
            try {
                Event installed = service.install(effect);
                return () -> keep(
                        Job.KEEP_INSTALLED_STATE,
                        effect.sequenceNumber(),
                        effect.image(),
                        () -> done.accept(installed));
            } catch (MapDamagedException e) {
                return () -> done.accept(new Event.StateNotInstalled(e.getMessage()));
            }
        });
    }

    private void keep(Job job, SequenceNumber at, StateImage image, Runnable then) {
        host.run(job, () -> {
            states.keep(at, image);
            return then;
        });
    }

    private void takeSnapshot(Effect.TakeSnapshot effect, Consumer<Event> done, Runnable ended) {
        host.run(Job.TAKE_SNAPSHOT, () -> {
            OpenSnapshot taken = new OpenSnapshot(service.takeSnapshot(effect));
            open = taken;
            return () -> {
                mapWrites.add(written -> taken.write(thenEnd(done, written)));
                ended.run();
            };
        });
    }

    /** Runs {@code next} once the open snapshot, if any, has been written and closed. */
    private void afterSnapshot(Runnable next) {
        OpenSnapshot last = open;
        if (last == null) {
            next.run();
        } else {
            last.whenWritten(() -> host.run(Job.CLOSE_SNAPSHOT, () -> {
                closeSnapshot();
                return next;
            }));
        }
    }

    /**
     * A snapshot from when it is taken until it is closed. Its stages are {@link #storeMap}, {@link #writeState}, {@link #keepState},
     * {@link #onWritten} and {@link #closeIfOpen}. If the map is damaged, the snapshot skips to {@code onWritten}.
     */
    private final class OpenSnapshot {
        private final ServiceRunner.PendingSnapshot snapshot;

        // Guarded by this.
        private boolean isWritten;
        private Runnable waiting = () -> {};

        private OpenSnapshot(ServiceRunner.PendingSnapshot snapshot) {
            this.snapshot = snapshot;
        }

        private void write(Consumer<Event> answer) {
            storeMap(answer.andThen(answered -> onWritten()));
        }

        /**
         * Writes the map to the engine before the state is written to the store. A crash may occur between the two.
         */
        private void storeMap(Consumer<Event> done) {
            unlessDamaged(Job.STORE_MAP, done, () -> {
                snapshot.storeMap();
                return () -> writeState(done);
            });
        }

        private void writeState(Consumer<Event> done) {
            unlessDamaged(Job.WRITE_SNAPSHOT, done, () -> {
                Event.SnapshotTaken taken = snapshot.write();
                return () -> keepState(taken, done);
            });
        }

        private void keepState(Event.SnapshotTaken taken, Consumer<Event> done) {
            keep(Job.KEEP_SNAPSHOT, taken.sequenceNumber(), taken.image(), () -> done.accept(taken));
        }

        private void unlessDamaged(Job job, Consumer<Event> done, Host.Step step) {
            host.run(job, () -> {
                try {
                    return step.perform();
                } catch (MapDamagedException e) {
                    return () -> done.accept(new Event.StateDamaged(e.getMessage()));
                }
            });
        }

        private void onWritten() {
            Runnable next;
            synchronized (this) {
                isWritten = true;
                next = waiting;
            }
            next.run();
            calls.add(timed(this::closeIfOpen));
        }

        private void closeIfOpen(Runnable ended) {
            if (equals(open)) {
                afterSnapshot(ended);
            } else {
                ended.run(); // Already closed by a call that was waiting for it.
            }
        }

        private void whenWritten(Runnable next) {
            synchronized (this) {
                if (!isWritten) {
                    waiting = next;
                    return;
                }
            }
            next.run();
        }
    }
}
