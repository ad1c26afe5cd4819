package dev.quorate.transport.driver;

import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.transport.thread.Waiter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which thread runs the {@link Rounds} of one epoch, and when. Thread-safe.
 *
 * <p>The replica thread runs the rounds. While it sleeps, an event loop that has brought work runs one round itself, which saves
 * two wake-ups. It leaves effects that may block, and all further rounds, to the replica thread.
 */
final class ReplicaLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLoop.class);

    private final Rounds rounds;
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

    private volatile boolean stopping;

    ReplicaLoop(Rounds rounds, Waiter waiter) {
        this.rounds = rounds;
        this.waiter = waiter;
    }

    /** Has a round do something, unless the loop has stopped. */
    void post(Work work, boolean beforeClients) {
        add(work, beforeClients);
        waiter.signal();
    }

    /** Queues work without waking anybody. The caller must then call {@link #wake} or {@link #runRoundOrWake}. */
    void add(Work work, boolean beforeClients) {
        rounds.add(work, beforeClients);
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
                if (!needsReplicaThread && !stopping && !tryRound()) {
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
            rounds.handleWork();
            if (rounds.effectsMayBlock()) {
                return false;
            }
            rounds.applyEffects();
            return rounds.nextDueNanos() - wakeUpNanos >= 0;
        } catch (Throwable e) {
            failure = e;
            return false;
        }
    }

    /** Has {@link #run} return soon. */
    void stop() {
        stopping = true;
        waiter.signal();
    }

    /** Where the replica stood a moment ago, unless its thread is blocked. */
    ProtocolStatus recentStatus() {
        return rounds.lastStatus();
    }

    /** Where the replica stands, or where it stood last, if it does not answer in time. */
    ProtocolStatus status(long timeoutMillis) {
        CompletableFuture<ProtocolStatus> answer = new CompletableFuture<>();
        try {
            if (!stopping) {
                post(new Work.Query(answer), true);
                return answer.get(timeoutMillis, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            LOG.debug("The replica is busy or has stopped", e);
        }
        return recentStatus();
    }

    /**
     * Handles work on the replica thread until it is stopped. Work may have been posted before.
     *
     * @param first gives the first event. No variable keeps that, because it may hold whole states
     * @throws HaltException if the protocol finds its own state wrong
     */
    void run(Supplier<Event.Recovered> first, EffectApplier applier, Outgoing outgoing) {
        lock.lock();
        try {
            rounds.begin(first, applier, outgoing);
            while (!stopping) {
                rounds.handleWork();
                rounds.applyEffects();
                awaitWork();
            }
            rounds.applyEffects(); // An event loop may have left some.
        } finally {
            stopping = true;
            lock.unlock();
            rounds.answerQueries();
        }
    }

    /** Event loops may run rounds meanwhile. Throws what one of those has thrown. */
    private void awaitWork() {
        if (stopping || rounds.hasWork()) {
            return;
        }
        long until = rounds.nextDueNanos();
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
        return stopping || needsReplicaThread || rounds.hasWork();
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
