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
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs the protocol of one epoch in rounds. For one thread at a time, which {@link ReplicaLoop} chooses, unless a method says
 * otherwise.
 *
 * <p>A round takes all waiting events, has the protocol handle each, and then applies the effects of all of them together:
 * one sync, one flush. Load, not a timer, forms the groups. What other replicas sent goes before what clients sent, but
 * clients get their turn in each round.
 */
final class Rounds {
    private static final int URGENT_IN_A_ROUND = 256;
    private static final int NORMAL_IN_A_ROUND = 128;
    private static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STATUS_PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ReplicaCore core;
    private final ReplicaProtocol protocol;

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

    private volatile ProtocolStatus lastStatus;

    Rounds(ReplicaCore core, TimerQueue timers, ReplicaObserver observer, HealthWatch health) {
        this.core = core;
        this.protocol = core.protocol();
        this.timers = timers;
        this.observer = observer;
        this.health = health;
        this.lastStatus = protocol.status();
    }

    /** Queues work for the next round. On any thread. */
    void add(Work work, boolean beforeClients) {
        (beforeClients ? urgent : normal).add(work);
    }

    /** On any thread. */
    boolean hasWork() {
        return !urgent.isEmpty() || !normal.isEmpty();
    }

    /** On any thread. */
    ProtocolStatus lastStatus() {
        return lastStatus;
    }

    /** Starts the protocol, before the first round. */
    void begin(Supplier<Event.Recovered> first, EffectApplier effectApplier, Outgoing channels) {
        applier = effectApplier;
        outgoing = channels;
        give(first.get());
        give(new Event.Started(newSecret()));
        applyEffects();
    }

    /** The first half of a round. It never blocks. */
    void handleWork() {
        clockIsRead = false;
        roundNanos = System.nanoTime();
        boolean busy = takeWork();
        busy |= fireTimers();
        if (busy) {
            // At the end of each round, even if something came meanwhile: under load it always does.
            handle(new Event.Drained(System.currentTimeMillis()));
        }
    }

    /** Whether {@link #applyEffects} may block. */
    boolean effectsMayBlock() {
        return applier.mayBlock();
    }

    /** The second half of a round. */
    void applyEffects() {
        applier.apply();
        whenApplied.forEach(Runnable::run);
        whenApplied.clear();
        if (roundNanos - lastStatusNanos > STATUS_PERIOD_NANOS) {
            updateStatus();
        }
    }

    /** When the next round is due if no work comes, by {@link System#nanoTime}. */
    long nextDueNanos() {
        long now = System.nanoTime();
        return now + timers.nanosToNext(now, LONGEST_WAIT_NANOS);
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

    /** Answers the queued queries, so that no caller waits for a thread that has ended. On any thread. */
    void answerQueries() {
        for (Work work = urgent.poll(); work != null; work = urgent.poll()) {
            if (work instanceof Work.Query query) {
                query.answer().complete(lastStatus);
            }
        }
    }
}
