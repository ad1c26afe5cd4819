package dev.quorate.transport.driver;

import dev.quorate.core.driver.Host;
import dev.quorate.core.driver.Job;
import dev.quorate.core.service.LogText;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads of the {@linkplain Job.Lane lanes} beside that of the rounds. All but the service's start when first needed. Thread-safe. */
final class Lanes {
    private static final Logger LOG = LoggerFactory.getLogger(Lanes.class);
    private static final long LONGEST_FAREWELL_SECONDS = 10;

    /** One client may use all readers but one. That lets it use every core, and a gateway can run a few reports beside its short reads. */
    static final int READERS = Math.clamp(Runtime.getRuntime().availableProcessors(), 4, 8) + 1;

    private final StoreUse storeUse = new StoreUse();
    private final BiConsumer<Job, Throwable> failed;
    private final Lane service;
    private final Lane readers;
    private final Lane snapshots;
    private final Lane mapReads;
    private final Lane usig;
    /** A USIG that hangs must hold up neither the reads of the map nor the closing of the store. */
    private final Lane usigInspections;

    private volatile boolean stopped;

    /** @param failed stops the replica. It does not hear of jobs that {@link #stop} has cut short */
    Lanes(String name, BiConsumer<Job, Throwable> failed) {
        this.failed = failed;
        service = new Lane(name + "-service");
        readers = new Lane(name + "-service-reader", READERS);
        snapshots = new Lane(name + "-service-snapshot");
        mapReads = new Lane(name + "-service-map-reader");
        usig = new Lane(name + "-usig");
        usigInspections = new Lane(name + "-usig-inspector");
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
            case READERS -> readers.executor;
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
        readers.executor.shutdown();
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
        return service.threads.contains(thread) || readers.threads.contains(thread);
    }

    /** After {@link #stop}: waits for the service's threads, and interrupts a service that takes too long. Returns whether they have ended. */
    boolean joinService(long timeoutMillis) throws InterruptedException {
        readers.interrupt(); // Nobody needs their answers.
        boolean hasEnded = service.join(timeoutMillis);
        return readers.join(timeoutMillis) && hasEnded;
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

    private final class Lane {
        private final ThreadPoolExecutor executor;
        private final List<Thread> threads = new CopyOnWriteArrayList<>();

        private Lane(String name) {
            this(name, 1);
        }

        private Lane(String name, int size) {
            ClassLoader context = Thread.currentThread().getContextClassLoader();
            executor = new ThreadPoolExecutor(size, size, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                Thread made = Thread.ofPlatform().name(name).daemon().unstarted(task);
                made.setContextClassLoader(context);
                threads.add(made);
                return made;
            });
        }

        private void interrupt() {
            threads.forEach(storeUse::interrupt);
        }

        private boolean join(long timeoutMillis) throws InterruptedException {
            if (!executor.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS)) {
                interrupt();
            }
            if (!executor.awaitTermination(timeoutMillis, TimeUnit.MILLISECONDS)) {
                return false;
            }
            for (Thread thread : threads) {
                thread.join(); // An executor terminates a moment before its threads.
            }
            return true;
        }
    }
}
