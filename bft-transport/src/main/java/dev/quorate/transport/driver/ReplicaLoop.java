package dev.quorate.transport.driver;

import dev.quorate.core.driver.Host;
import dev.quorate.core.driver.ReplicaDriver;
import dev.quorate.transport.thread.Waiter;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Decides which thread runs the rounds of a {@link ReplicaDriver}, and when. Thread-safe.
 *
 * <p>The replica thread runs the rounds. While it sleeps, an event loop that has brought work runs one round itself, which saves
 * two wake-ups. It leaves effects that may block, and all further rounds, to the replica thread.
 */
final class ReplicaLoop {
    private final ReplicaDriver driver;
    private final Waiter waiter;

    /** Held during a round. Guards the rounds, and the fields that are not volatile. */
    private final ReentrantLock lock = new ReentrantLock();

    /** When the replica thread wakes up by itself. */
    private long wakeUpNanos;

    /** What a round on an event loop has thrown; null if none has. */
    private Throwable failure;

    /**
     * Whether only the replica thread can go on: it has not begun, or an event loop has left it effects, an earlier timer or a
     * failure. A signal alone would be lost on a thread that is about to sleep.
     */
    private volatile boolean needsReplicaThread = true;

    /** @param waiter what {@link Host#wake} signals */
    ReplicaLoop(ReplicaDriver driver, Waiter waiter) {
        this.driver = driver;
        this.waiter = waiter;
    }

    /** Wakes the replica thread if it has something to do. */
    void wake() {
        if (hasWork()) {
            waiter.signal();
        }
    }

    /** Runs a round on the calling thread, unless one is under way. Never blocks, and never throws. */
    void runRoundOrWake() {
        if (lock.tryLock()) {
            try {
                if (!needsReplicaThread && driver.isRunning() && !tryRound()) {
                    needsReplicaThread = true;
                }
            } finally {
                lock.unlock();
            }
        }
        wake();
    }

    /** Returns whether the round is complete, and the replica thread may sleep for as long as it meant to. */
    private boolean tryRound() {
        try {
            driver.handleWork();
            if (driver.effectsMayBlock()) {
                return false;
            }
            driver.applyEffects();
            return driver.nextDueNanos() - wakeUpNanos >= 0;
        } catch (Throwable e) {
            failure = e;
            return false;
        }
    }

    /** Runs rounds on the replica thread until the driver stops. Work may have come before. */
    void run() {
        lock.lock();
        try {
            driver.begin();
            while (driver.isRunning()) {
                driver.runRound();
                awaitWork();
            }
            driver.applyEffects(); // An event loop may have left some.
        } finally {
            driver.end();
            lock.unlock();
        }
    }

    /** Event loops may run rounds meanwhile. Throws what one of those has thrown. */
    private void awaitWork() {
        if (!driver.isRunning() || driver.hasWork()) {
            return;
        }
        long until = driver.nextDueNanos();
        wakeUpNanos = until;
        needsReplicaThread = false;
        lock.unlock();
        try {
            waiter.await(until - System.nanoTime(), this::hasWork);
        } finally {
            lock.lock();
        }
        rethrowFailure();
    }

    private boolean hasWork() {
        return !driver.isRunning() || needsReplicaThread || driver.hasWork();
    }

    private void rethrowFailure() {
        if (failure instanceof RuntimeException e) {
            throw e;
        } else if (failure instanceof Error e) {
            throw e;
        } else if (failure != null) {
            throw new IllegalStateException("a round has failed", failure);
        }
    }
}
