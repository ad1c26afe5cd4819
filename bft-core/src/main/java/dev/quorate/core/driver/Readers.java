package dev.quorate.core.driver;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.NamedCall;
import dev.quorate.core.message.Read;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.service.ServiceRunner.Committed;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.policy.admission.FairQueue;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the fast and local reads of replicated objects beside the service's thread (docs/internals/readers.md). A read waits for the
 * service's earlier tasks, and then for a free reader. Clients take turns by the time that their reads have taken, and each leaves
 * one reader to the others. Thread-safe.
 *
 * <p>Replicas begin a read at different positions, so their answers differ if its data keeps changing. Ordered, a long read would then
 * hold up all writes. So a fast read that is still running at the next <i>rendezvous</i> begins again there, once. That is the first
 * batch in each period of agreed time. Only the stamps decide whether answers count.
 *
 * <p>Bounds: the reads that the protocol has admitted; two states for each reader, and one for all reads that wait.
 */
final class Readers {
    private final class Running {
        private final int reader;
        private final WaitingRead waiting;
        private final Committed state;
        private final long began = host.nanoTime();

        /** Null until a fast read has met one. */
        private volatile Committed rendezvous;

        private Running(int reader, WaitingRead waiting, Committed state) {
            this.reader = reader;
            this.waiting = waiting;
            this.state = state;
        }

        private boolean uses(Committed some) {
            return state.equals(some) || some.equals(rendezvous);
        }

        /** Asked whenever the read uses the map. One that has run for two periods would lose too much. */
        private boolean shouldBeginAgain() {
            return rendezvous != null && host.nanoTime() - began < 2 * TimeUnit.MILLISECONDS.toNanos(periodMillis());
        }

        /** A fast read is as patient as a local one, so that it is not ordered. */
        private Event answer() {
            if (began - waiting.sinceNanos > timeoutNanos()) {
                return Event.ReadDone.postponed(waiting.read.read());
            }
            return state.read(reader, waiting.read, this::shouldBeginAgain)
                    .or(() -> rendezvous.read(reader, waiting.read, () -> false))
                    .orElseThrow();
        }
    }

    private final ServiceRunner service;
    private final Host host;
    private final int count;

    /** Those behind the service's tasks. */
    private final Deque<WaitingRead> arrived = new ArrayDeque<>();

    private final FairQueue<WaitingRead> ready = new FairQueue<>();

    /** By their readers. */
    private final Map<Integer, Running> running = new TreeMap<>();

    /** Recent enough for every read that is ready; null if there is none. */
    private Committed latest;

    private long lastEndedTask;

    /** The number of the period in which the service's last call lay. */
    private long lastPeriod;

    Readers(ServiceRunner service, Host host) {
        this.service = service;
        this.host = host;
        count = host.readers();
    }

    /** On the thread that queues the service's tasks, so that an idle service stays idle meanwhile. */
    void add(Effect.Read read, Consumer<Event> done, long lastTask) {
        synchronized (this) {
            arrived.add(new WaitingRead(read, done, lastTask, host.nanoTime()));
            if (lastTask == lastEndedTask) {
                admit();
            }
        }
        startAll();
    }

    /** After the task's events have been passed on, and before the next task begins. */
    void onTaskEnded(long number) {
        synchronized (this) {
            lastEndedTask = number;
            meetIfDue();
            admit();
        }
        startAll();
    }

    private void meetIfDue() {
        long present = service.agreedMillis() / periodMillis();
        if (present != lastPeriod && !running.isEmpty()) {
            Committed rendezvous = service.committed();
            running.values().stream()
                    .filter(read -> read.rendezvous == null && !Read.isLocal(read.waiting.read.read()))
                    .forEach(read -> read.rendezvous = rendezvous);
            closeIfUnused(rendezvous);
        }
        lastPeriod = present;
    }

    /** A shorter period would lose less work, but more reads would begin on different sides of a rendezvous. */
    private long periodMillis() {
        return Math.ceilDiv(service.limits().get(Limit.CLIENT_RETRY), 2);
    }

    private void admit() {
        while (!arrived.isEmpty() && arrived.peek().lastTask <= lastEndedTask) {
            WaitingRead read = arrived.remove();
            ready.add(read.client(), read, 0);
        }
        replaceLatest(ready.isEmpty() ? null : service.committed());
    }

    private void replaceLatest(Committed next) {
        Committed earlier = latest;
        latest = next;
        closeIfUnused(earlier);
    }

    private void closeIfUnused(Committed state) {
        if (state != null && !state.equals(latest) && running.values().stream().noneMatch(read -> read.uses(state))) {
            state.close();
        }
    }

    /** Forgets the reads that have not begun. */
    synchronized void drop() {
        arrived.clear();
        ready.clear();
        replaceLatest(null);
    }

    private void startAll() {
        for (Optional<Running> next = take(); next.isPresent(); next = take()) {
            Running read = next.get();
            host.run(Job.READ, () -> perform(read));
        }
    }

    private synchronized Optional<Running> take() {
        WaitingRead first = running.size() < count ? ready.first((client, _) -> readersOf(client) == count - 1) : null;
        if (first == null) {
            return Optional.empty();
        }
        ready.take(first.client(), first, 0);
        int reader = 0; // The lowest, so that a light load needs few copies of the service.
        while (running.containsKey(reader)) {
            reader++;
        }
        running.put(reader, new Running(reader, first, latest));
        if (ready.isEmpty()) {
            replaceLatest(null);
        }
        return Optional.of(running.get(reader));
    }

    private long readersOf(ClientId client) {
        return running.values().stream()
                .filter(read -> read.waiting.client().equals(client))
                .count();
    }

    private Runnable perform(Running read) {
        Event answer = read.answer();
        return () -> {
            read.waiting.done.accept(answer);
            onEnded(read);
            startAll();
        };
    }

    private synchronized void onEnded(Running read) {
        running.remove(read.reader);
        closeIfUnused(read.state);
        closeIfUnused(read.rendezvous);
        ready.charge(read.waiting.client(), host.nanoTime() - read.began, 0);
    }

    private long timeoutNanos() {
        return service.limits().period(Limit.CLIENT_TIMEOUT).toNanos();
    }

    private synchronized Optional<Running> oldest() {
        return running.values().stream().min(Comparator.comparingLong(read -> read.began));
    }

    /** For how long a read has gone on although its client no longer waits. */
    long overdueNanos() {
        return oldest().map(read -> Math.max(0, host.nanoTime() - read.began - timeoutNanos()))
                .orElse(0L);
    }

    Optional<NamedCall> oldestRead() {
        return oldest().map(read -> read.state.name(read.waiting.read));
    }
}
