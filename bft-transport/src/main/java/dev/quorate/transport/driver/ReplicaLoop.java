package dev.quorate.transport.driver;

import dev.quorate.core.message.Inspect;
import dev.quorate.core.message.Inspection;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.transport.thread.TimerQueue;
import dev.quorate.transport.thread.Waiter;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the protocol of one epoch in rounds, one at a time.
 *
 * <p>A round takes all waiting events, has the protocol handle each, and then applies the effects of all of them together:
 * one sync, one flush. Load, not a timer, forms the groups. What other replicas sent goes before what clients sent, but
 * clients get their turn in each round.
 *
 * <p>The replica thread runs the rounds. While it sleeps, an event loop that has brought work runs one round itself, which saves
 * two wake-ups. It leaves effects that may block, and all further rounds, to the replica thread.
 */
final class ReplicaLoop {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaLoop.class);
    private static final int URGENT_IN_A_ROUND = 256;
    private static final int NORMAL_IN_A_ROUND = 128;
    private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STATUS_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ReplicaCore core;
    private final ReplicaProtocol protocol;

    private final Waiter waiter = new Waiter();

    /** Held during a round. Guards the protocol, the timers, and all fields that are not final or volatile. */
    private final ReentrantLock round = new ReentrantLock();

    // Neither needs a bound: see InboundQueue for messages; of everything else there is a constant number at a time.
    private final Queue<Work> urgent = new ConcurrentLinkedQueue<>();
    private final Queue<Work> normal = new ConcurrentLinkedQueue<>();

    private final TimerQueue timers;
    private final ReplicaObserver observer;
    private final HealthWatch health;
    private final List<Runnable> whenApplied = new ArrayList<>();
    /** Whether the protocol knows what time it is in this round. */
    private boolean clockIsRead;

    private long roundNanos = System.nanoTime();
    private long lastStatusNanos = System.nanoTime();

    private Outgoing outgoing;
    private EffectApplier applier;

    /** When the replica thread wakes up by itself. */
    private long wakeUpNanos;

    /** Whether the last round's effects wait for the replica thread. */
    private volatile boolean hasEffects;

    /** What a round on another thread has thrown; null if none has. */
    private Throwable failure;

    private volatile boolean stopping;

    private volatile ProtocolStatus lastStatus;

    ReplicaLoop(ReplicaCore core, TimerQueue timers, ReplicaObserver observer, HealthWatch health) {
        this.core = core;
        this.protocol = core.protocol();
        this.timers = timers;
        this.observer = observer;
        this.health = health;
        this.lastStatus = protocol.status();
    }

    /** Has a round do something, unless the loop has stopped. On any thread. */
    void post(Work work, boolean beforeClients) {
        add(work, beforeClients);
        wake();
    }

    /** The same for a caller that goes on to {@link #wake} or {@link #runRoundOrWake}. */
    void add(Work work, boolean beforeClients) {
        (beforeClients ? urgent : normal).add(work);
    }

    /** Has the replica thread take the waiting work. On any thread. */
    void wake() {
        waiter.signal();
    }

    /** Runs a round on the calling thread, unless one is under way. Never blocks, and never throws. */
    void runRoundOrWake() {
        if (!round.tryLock()) {
            wake();
            return;
        }
        boolean isDone = false;
        try {
            if (applier != null && !stopping && !hasEffects) {
                handleWork();
                if (!applier.mayBlock()) {
                    applyEffects();
                }
                isDone = nextWakeUp() - wakeUpNanos >= 0;
            }
        } catch (RuntimeException | Error e) {
            failure = e;
            stopping = true;
        } finally {
            round.unlock();
        }
        if (!isDone || hasWork()) {
            wake();
        }
    }

    /** Has {@link #run} return soon. On any thread. */
    void stop() {
        stopping = true;
        waiter.signal();
    }

    /** Where the replica stood a moment ago, unless its thread is blocked. On any thread. */
    ProtocolStatus recentStatus() {
        return lastStatus;
    }

    /** Where the replica stands, or where it stood last, if it does not answer in time. On any thread. */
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
            LOG.debug("{} is busy or has stopped", core.id(), e);
        }
        return lastStatus;
    }

    /**
     * Handles work until it is stopped. Work may have been posted before.
     *
     * @param first gives the first event. No variable keeps that, because it may hold whole states
     * @throws HaltException if the protocol finds its own state wrong
     */
    void run(Supplier<Event.Recovered> first, EffectApplier effectApplier, Outgoing channels) {
        round.lock();
        try {
            applier = effectApplier;
            outgoing = channels;
            give(first.get());
            give(new Event.Started(newSecret()));
            applyEffects();
            while (!stopping) {
                handleWork();
                applyEffects();
                awaitWork();
            }
            rethrowFailure();
            if (hasEffects) {
                applyEffects();
            }
        } finally {
            stopping = true;
            round.unlock();
            answerQueries();
        }
    }

    private void rethrowFailure() {
        if (failure instanceof RuntimeException e) {
            throw e;
        } else if (failure instanceof Error e) {
            throw e;
        }
    }

    /** Other threads may run rounds meanwhile. */
    private void awaitWork() {
        if (hasWork()) {
            return;
        }
        long until = nextWakeUp();
        wakeUpNanos = until;
        round.unlock();
        try {
            waiter.await(until - System.nanoTime(), this::hasWork);
        } finally {
            round.lock();
        }
    }

    private boolean hasWork() {
        return stopping || hasEffects || !urgent.isEmpty() || !normal.isEmpty();
    }

    private long nextWakeUp() {
        long now = System.nanoTime();
        return now + timers.nanosToNext(now, LONGEST_WAIT_NANOS);
    }

    /** The first half of a round. */
    private void handleWork() {
        clockIsRead = false;
        roundNanos = System.nanoTime();
        boolean busy = takeWork();
        busy |= fireTimers();
        if (busy) {
            // At the end of each round, even if something came meanwhile: under load it always does.
            handle(new Event.Drained(System.currentTimeMillis()));
            hasEffects = true;
        }
    }

    private void updateStatus() {
        lastStatusNanos = System.nanoTime();
        lastStatus = protocol.status();
        health.update(lastStatus, protocol.hasDiverged(), lastStatusNanos);
    }

    private static Bytes newSecret() {
        byte[] secret = new byte[32];
        new SecureRandom().nextBytes(secret);
        return Bytes.wrap(secret);
    }

    private boolean takeWork() {
        int taken = takeFrom(urgent, URGENT_IN_A_ROUND);
        taken += takeFrom(normal, NORMAL_IN_A_ROUND);
        return taken > 0;
    }

    private int takeFrom(Queue<Work> queue, int most) {
        for (int taken = 0; taken < most; taken++) {
            Work work = queue.poll();
            if (work == null) {
                return taken;
            }
            carryOut(work);
            if (applier.mustApply()) {
                return taken + 1;
            }
        }
        return most;
    }

    private void carryOut(Work work) {
        if (work instanceof Work.Received received) {
            if (received.message().message() instanceof Inspect inspect) {
                answer(inspect, received.source());
            } else {
                if (received.source().connection().peer() instanceof Peer.OfReplica peer) {
                    health.judge().heard(peer.id(), received.message().message(), roundNanos);
                }
                handle(new Event.Received(received.message()));
            }
            received.source().handled(received.message());
        } else if (work instanceof Work.Happened happened) {
            if (happened.event() instanceof Event.PeerDisconnected lost) {
                health.judge().lost(lost.peer(), roundNanos);
            }
            handle(happened.event());
            whenApplied.add(happened.applied());
        } else if (work instanceof Work.Query query) {
            updateStatus();
            query.answer().complete(lastStatus);
        }
    }

    private void answer(Inspect inspect, InboundQueue source) {
        updateStatus();
        Inspection inspection =
                new Inspection(core.id(), inspect.nonce(), outgoing.describe(lastStatus), inspect.figures());
        outgoing.answer(source.connection(), core.sealer().seal(inspection).frame());
    }

    private boolean fireTimers() {
        boolean fired = false;
        long now = System.nanoTime();
        for (Optional<TimerId> due = timers.pollDue(now); due.isPresent(); due = timers.pollDue(now)) {
            handle(new Event.TimerFired(due.get()));
            fired = true;
        }
        return fired;
    }

    private void handle(Event event) {
        if (!clockIsRead) {
            clockIsRead = true;
            give(new Event.ClockRead(System.currentTimeMillis()));
        }
        give(event);
    }

    private void give(Event event) {
        List<Effect> wanted = protocol.handle(event);
        observer.handled(core.id(), event);
        applier.add(wanted);
    }

    private void applyEffects() {
        hasEffects = false;
        applier.apply();
        whenApplied.forEach(Runnable::run);
        whenApplied.clear();
        if (roundNanos - lastStatusNanos > STATUS_PERIOD_NANOS) {
            updateStatus();
        }
    }

    /** Answers the queued queries, so that no caller waits for a thread that has ended. */
    private void answerQueries() {
        for (Work work = urgent.poll(); work != null; work = urgent.poll()) {
            if (work instanceof Work.Query query) {
                query.answer().complete(lastStatus);
            }
        }
    }
}
