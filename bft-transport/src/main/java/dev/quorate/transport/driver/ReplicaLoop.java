package dev.quorate.transport.driver;

import dev.quorate.core.driver.ReplicaDriver;
import dev.quorate.transport.thread.Waiter;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Decides which thread runs the rounds of a {@link ReplicaDriver}, and when. Thread-safe.
 *
 * <p>Under a <i>light</i> load, the event loop that has brought work runs the rounds, with the write and the sync of the log, and takes the
 * service's results. That saves most wake-ups. The replica thread runs the rounds that timers begin, and applies effects that take long.
 *
 * <p>The load is <i>heavy</i> for a while after an event loop has used most of a core. Then the work spreads: an event loop runs a round only
 * if the replica thread sleeps, and leaves it the disk and all further rounds.
 */
final class ReplicaLoop {
    private static final long HEAVY_NANOS = TimeUnit.SECONDS.toNanos(2);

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

    /** The event loop that has last brought work; null if none has. */
    private volatile Executor home;

    private final AtomicBoolean isPlanned = new AtomicBoolean();
    private final Runnable planned = this::runPlanned;
    private volatile boolean messagesMayBlock;
    private volatile boolean isLight = true;
    private volatile long heavyUntilNanos;

    /** @param waiter where the replica thread sleeps */
    ReplicaLoop(ReplicaDriver driver, Waiter waiter) {
        this.driver = driver;
        this.waiter = waiter;
    }

    /** An epoch begins. If handling a message may block in it, event loops run no round. */
    void enter(boolean mayBlock) {
        messagesMayBlock = mayBlock;
    }

    boolean isLight() {
        return isLight;
    }

    /** An event loop has measured its load. */
    void onLoad(boolean isHeavy, long nowNanos) {
        if (isHeavy) {
            heavyUntilNanos = nowNanos + HEAVY_NANOS;
            isLight = false;
        } else if (!isLight && nowNanos - heavyUntilNanos > 0) {
            isLight = true;
        }
    }

    /** Has a thread run a round if there is something to do. Whoever is in a round looks for more work after it. */
    void wake() {
        if (!lock.isLocked() && hasWork() && !planAtHome()) {
            waiter.signal();
        }
    }

    /** Returns whether an event loop is going to run the next round. */
    private boolean planAtHome() {
        if (home == null || !isLight || !isOpenToEventLoops()) {
            return false;
        }
        try {
            if (isPlanned.compareAndSet(false, true)) {
                home.execute(planned);
            }
            return true;
        } catch (RejectedExecutionException e) {
            return false; // The replica is being closed.
        }
    }

    private void runPlanned() {
        isPlanned.set(false);
        runRoundOrWake(home);
    }

    private boolean isOpenToEventLoops() {
        return !needsReplicaThread && !messagesMayBlock && driver.isRunning();
    }

    /** Runs a round on the calling event loop, unless one is in progress. Never throws. */
    void runRoundOrWake(Executor caller) {
        home = caller;
        if (driver.hasWork() && lock.tryLock()) {
            try {
                if (isOpenToEventLoops() && !tryRound()) {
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
            if (isLight ? driver.effectsMayTakeLong() : driver.effectsMayBlock()) {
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
