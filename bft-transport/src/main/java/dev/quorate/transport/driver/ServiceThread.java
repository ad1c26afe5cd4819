package dev.quorate.transport.driver;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapDamagedException;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.StoreException;
import dev.quorate.transport.thread.Waiter;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that touches the service: executes, reads and takes snapshots in the order of the protocol. What a
 * snapshot holds is written by another thread, while the service goes on; but only one at a time, so that the service
 * has no more than one view open: a service that cannot write its state within a checkpoint interval slows its replica
 * down.
 *
 * <p>The snapshot thread also does the other work that changes the store of the service's map. A third thread reads that store
 * for others. Both start when they are first needed.
 */
final class ServiceThread {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceThread.class);
    private static final long LONGEST_FAREWELL_SECONDS = 10;
    private static final long IDLE = Long.MIN_VALUE;

    /** Keeps the service's states: returns when one is durable. */
    @FunctionalInterface
    interface StateStore {
        void keep(SequenceNumber at, StateImage image) throws StoreException;
    }

    @FunctionalInterface
    private interface Step {
        void run() throws Exception;
    }

    private final ServiceRunner service;
    private final StateStore states;
    private final StoreUse storeUse = new StoreUse();

    private final Consumer<Throwable> failed;

    /** Bounded by the protocol, which executes no further than its window, and admits few reads. */
    private final Queue<Step> waiting = new ConcurrentLinkedQueue<>();

    private final Waiter waiter = new Waiter();
    private final Thread thread;
    private final ExecutorService snapshots;
    private volatile Thread snapshotThread;
    private final ExecutorService mapReads;
    /** The open snapshot and the task that writes it; null if there is none. For the service's thread only. */
    private ServiceRunner.PendingSnapshot openSnapshot;

    private Future<?> writing;

    private volatile boolean stopped;

    /** When the current step began; {@link #IDLE} if there is none, or if it installs or migrates a state, which may take any time. */
    private volatile long stepBeganNanos = IDLE;

    /**
     * @param states keeps the service's states
     * @param failed gets a fatal failure of the service; nothing is executed any more
     */
    ServiceThread(String name, ServiceRunner service, StateStore states, Consumer<Throwable> failed) {
        this.service = service;
        this.states = states;
        this.failed = failed;
        this.thread = new Thread(this::run, name);
        thread.setDaemon(true);
        this.snapshots = Executors.newSingleThreadExecutor(writer -> {
            snapshotThread = new Thread(writer, name + "-snapshot");
            snapshotThread.setDaemon(true);
            return snapshotThread;
        });
        this.mapReads = Executors.newSingleThreadExecutor(reader -> {
            Thread readerThread = new Thread(reader, name + "-map-reader");
            readerThread.setDaemon(true);
            return readerThread;
        });
    }

    void start() {
        thread.start();
    }

    /**
     * Has the service do something, after everything before. On any thread.
     *
     * @param done gets what the service did
     */
    void carryOut(Effect.ForService effect, Consumer<Event> done) {
        if (effect instanceof Effect.ForMap work) {
            try {
                (work instanceof Effect.ReadsMap ? mapReads : snapshots).execute(() -> runOnMap(work, done));
            } catch (RejectedExecutionException e) {
                fail(e); // Ignored if the replica is stopping.
            }
        } else {
            add(() -> run(effect, done));
        }
    }

    private void runOnMap(Effect.ForMap work, Consumer<Event> done) {
        try {
            if (!stopped) {
                storeUse.run(() -> service.maps().run(work).ifPresent(done));
            }
        } catch (Throwable e) {
            fail(e);
        }
    }

    /** An epoch has ended, and its work that has not begun is not needed. The next one begins by installing a state. */
    synchronized void dropWaiting() {
        waiting.clear();
    }

    /** Not while the queue is being cleared: the service would get a batch without those before it. */
    private synchronized Step next() {
        return waiting.poll();
    }

    private void add(Step step) {
        waiting.add(step);
        waiter.signal();
    }

    private void run(Effect.ForService effect, Consumer<Event> done) throws Exception {
        if (effect instanceof Effect.TakeSnapshot snapshot) {
            takeSnapshot(snapshot, done);
        } else if (effect instanceof Effect.InstallState install) {
            done.accept(install(install));
        } else {
            if (effect instanceof Effect.Execute batch && batch.migration().isPresent()) {
                stepBeganNanos = IDLE;
            }
            done.accept(service.call(effect, done));
        }
    }

    private void takeSnapshot(Effect.TakeSnapshot effect, Consumer<Event> done) throws Exception {
        awaitSnapshot();
        ServiceRunner.PendingSnapshot pending = service.takeSnapshot(effect);
        openSnapshot = pending;
        writing = snapshots.submit(() -> write(pending, done));
    }

    private void write(ServiceRunner.PendingSnapshot pending, Consumer<Event> done) {
        try {
            if (!stopped) {
                storeUse.run(pending::storeMap);
                Event.SnapshotTaken taken = pending.write();
                storeUse.run(() -> states.keep(taken.sequenceNumber(), taken.image()));
                done.accept(taken);
            }
        } catch (MapDamagedException e) {
            done.accept(new Event.StateDamaged(e.getMessage()));
        } catch (Throwable e) {
            fail(e);
        } finally {
            add(() -> {
                // This snapshot is still open, unless the service's thread has waited for it meanwhile.
                if (pending.equals(openSnapshot)) {
                    awaitSnapshot();
                }
            });
        }
    }

    /** Waits until the open snapshot, if any, is written, and closes it. */
    private void awaitSnapshot() throws InterruptedException, ExecutionException {
        if (openSnapshot != null) {
            writing.get();
            ServiceRunner.PendingSnapshot written = openSnapshot;
            openSnapshot = null;
            written.close();
        }
    }

    /** A snapshot of the old state finishes first. */
    private Event install(Effect.InstallState effect) throws Exception {
        awaitSnapshot();
        stepBeganNanos = IDLE;
        try {
            Event.StateInstalled installed = service.install(effect);
            storeUse.run(() -> states.keep(effect.sequenceNumber(), effect.image()));
            return installed;
        } catch (MapDamagedException e) {
            return new Event.StateNotInstalled(e.getMessage());
        }
    }

    /** Reports a failure, unless the replica is stopping and so cut the work short. */
    private void fail(Throwable cause) {
        if (!stopped) {
            failed.accept(cause);
        }
    }

    private void run() {
        try {
            carryOutAll();
        } finally {
            end();
        }
    }

    /** Releases the service only after the snapshot writer has finished. */
    private void end() {
        endSnapshots();
        try {
            if (snapshots.awaitTermination(LONGEST_FAREWELL_SECONDS, TimeUnit.SECONDS) && openSnapshot != null) {
                openSnapshot.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warn("The service could not close its snapshot", e);
        }
    }

    private void carryOutAll() {
        try {
            while (!stopped) {
                Step step = next();
                if (step == null) {
                    waiter.await(Long.MAX_VALUE, () -> stopped || !waiting.isEmpty());
                } else {
                    stepBeganNanos = System.nanoTime();
                    step.run();
                    stepBeganNanos = IDLE;
                }
            }
        } catch (Throwable e) {
            // Errors too: other replicas may not get the same one, so this replica must stop.
            fail(e);
        }
    }

    /** Nothing more is executed after the current step. Returns at once. */
    void stop() {
        stopped = true;
        waiter.signal();
        endSnapshots();
    }

    private void endSnapshots() {
        stopped = true; // A snapshot task that still starts does nothing.
        snapshots.shutdown();
        mapReads.shutdown();
        Thread writer = snapshotThread;
        if (writer != null) {
            storeUse.interrupt(writer);
        }
    }

    /** How long the service has been in its current step. On any thread. */
    long busyNanos() {
        long began = stepBeganNanos;
        return began == IDLE ? 0 : System.nanoTime() - began;
    }

    boolean isCurrentThread() {
        return thread == Thread.currentThread();
    }

    /** Bars the service's threads from the store. Returns whether they have stopped using it. */
    boolean leaveStore(long timeoutMillis) throws InterruptedException {
        return storeUse.end(timeoutMillis);
    }

    /**
     * Waits until the thread has ended, interrupting a service that takes too long.
     *
     * @return whether it has
     */
    boolean join(long timeoutMillis) throws InterruptedException {
        if (isCurrentThread()) {
            return true;
        }
        thread.join(timeoutMillis);
        if (thread.isAlive()) {
            storeUse.interrupt(thread);
            thread.join(timeoutMillis);
        }
        return !thread.isAlive();
    }
}
