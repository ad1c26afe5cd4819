package dev.quorate.transport.driver;

import dev.quorate.core.driver.Host;
import dev.quorate.core.driver.Job;
import dev.quorate.core.service.LogText;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread for each {@linkplain Job.Lane lane} beside that of the rounds. All but the service's start when first needed. Thread-safe. */
final class Lanes {
    private static final Logger LOG = LoggerFactory.getLogger(Lanes.class);
    private static final long LONGEST_FAREWELL_SECONDS = 10;

    private final StoreUse storeUse = new StoreUse();
    private final BiConsumer<Job, Throwable> failed;
    private final LaneThread service;
    private final LaneThread snapshots;
    private final LaneThread mapReads;
    private final LaneThread usig;
    /** A USIG that hangs must hold up neither the reads of the map nor the closing of the store. */
    private final LaneThread usigInspections;

    private volatile boolean stopped;

    /** @param failed stops the replica. It does not hear of jobs that {@link #stop} has cut short */
    Lanes(String name, BiConsumer<Job, Throwable> failed) {
        this.failed = failed;
        service = new LaneThread(name + "-service");
        snapshots = new LaneThread(name + "-service-snapshot");
        mapReads = new LaneThread(name + "-service-map-reader");
        usig = new LaneThread(name + "-usig");
        usigInspections = new LaneThread(name + "-usig-inspector");
    }

    /** The service's thread takes over this thread's context, such as its class loader. */
    void start() {
        service.executor.prestartCoreThread();
    }

    /** See {@link Host#run}. */
    void run(Job job, Host.Step step) {
        Executor lane = switch (job.lane()) {
            case ROUNDS -> Runnable::run;
            case SERVICE -> service.executor;
            case SNAPSHOT -> snapshots.executor;
            case MAP_READS -> (job == Job.INSPECT_USIG ? usigInspections : mapReads).executor;
            case USIG -> usig.executor;
        };
        try {
            lane.execute(() -> runHere(job, step));
        } catch (RejectedExecutionException e) {
            fail(job, e);
        }
    }

    /** Runs a step on the calling thread. */
    void runHere(Job job, Host.Step step) {
        try {
            if (!isForService(job)) {
                step.perform().run();
            } else if (!stopped) {
                boolean isShielded = job.usesStore() && job != Job.INSPECT_USIG;
                (isShielded ? storeUse.run(step) : step.perform()).run();
            }
        } catch (Throwable e) {
            fail(job, e); // Errors too: other replicas may not get the same one, so this replica must stop.
        }
    }

    private static boolean isForService(Job job) {
        return job.lane() != Job.Lane.ROUNDS && job.lane() != Job.Lane.USIG;
    }

    private void fail(Job job, Throwable cause) {
        if (!stopped || !isForService(job)) {
            failed.accept(job, cause);
        }
    }

    /**
     * The service gets no further job. Returns at once, and does nothing at a second call.
     *
     * @param closeSnapshot runs on the service's thread, once no snapshot is being written
     */
    synchronized void stop(Runnable closeSnapshot) {
        if (service.executor.isShutdown()) {
            return;
        }
        stopped = true;
        snapshots.executor.shutdown();
        mapReads.executor.shutdown();
        snapshots.interrupt();
        if (service.executor.getPoolSize() > 0) { // Otherwise the start has failed, perhaps for lack of threads.
            service.executor.execute(() -> takeLeave(closeSnapshot));
        }
        service.executor.shutdown();
    }

    private void takeLeave(Runnable closeSnapshot) {
        try {
            if (snapshots.executor.awaitTermination(LONGEST_FAREWELL_SECONDS, TimeUnit.SECONDS)) {
                closeSnapshot.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.warn("The service could not close its snapshot", LogText.of(e));
        }
    }

    boolean isServiceThread(Thread thread) {
        return service.thread == thread;
    }

    /** After {@link #stop}: waits for the service's thread, and interrupts a service that takes too long. Returns whether it has ended. */
    boolean joinService(long timeoutMillis) throws InterruptedException {
        return service.join(timeoutMillis);
    }

    /**
     * Lets the USIG finish its UI, and interrupts it if that takes too long. The replica finds that UI at its next start, as after a
     * crash.
     *
     * @return whether the USIG is unused now
     */
    boolean leaveUsig(long timeoutMillis) throws InterruptedException {
        usig.executor.shutdown();
        usigInspections.executor.shutdown();
        boolean inspectionEnded = usigInspections.join(timeoutMillis); // First, because a UI may wait behind it.
        return usig.join(timeoutMillis) && inspectionEnded;
    }

    /** Bars the service's lanes from the store. Returns whether they have stopped using it. */
    boolean leaveStore(long timeoutMillis) throws InterruptedException {
        return storeUse.end(timeoutMillis);
    }

    private final class LaneThread {
        private final ThreadPoolExecutor executor;
        /** Null until it is needed. */
        private volatile Thread thread;

        private LaneThread(String name) {
            executor = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread made = Thread.ofPlatform().name(name).daemon().unstarted(task);
                thread = made;
                return made;
            });
        }

        private void interrupt() {
            Optional.ofNullable(thread).ifPresent(storeUse::interrupt);
        }

        private boolean join(long timeoutMillis) throws InterruptedException {
            if (!executor.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS)) {
                interrupt();
            }
            boolean hasEnded = executor.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS);
            if (hasEnded && thread != null) {
                thread.join(); // An executor terminates a moment before its thread.
            }
            return hasEnded;
        }
    }
}
