package dev.quorate.core.driver;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.NamedCall;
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
import java.util.function.Consumer;

/**
 * Runs the fast and local reads of replicated objects beside the service's thread (docs/internals/readers.md). A read waits for the
 * service's earlier tasks, and then for a free reader. Clients take turns by the time that their reads have taken, and each leaves
 * one reader to the others. Thread-safe.
 *
 * <p>Bounds: the reads that the protocol has admitted; one state for each reader, and one for all reads that wait.
 */
final class Readers {
    private record Running(int reader, WaitingRead waiting, Committed state, long began) {}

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
            admit();
        }
        startAll();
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
        if (state != null
                && !state.equals(latest)
                && running.values().stream().noneMatch(read -> read.state().equals(state))) {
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
        running.put(reader, new Running(reader, first, latest, host.nanoTime()));
        if (ready.isEmpty()) {
            replaceLatest(null);
        }
        return Optional.of(running.get(reader));
    }

    private long readersOf(ClientId client) {
        return running.values().stream()
                .filter(read -> read.waiting().client().equals(client))
                .count();
    }

    /** A fast read is as patient as a local one: ordered, a long read would hold up all writes. */
    private Runnable perform(Running read) {
        WaitingRead waiting = read.waiting();
        Event answer = read.began() - waiting.sinceNanos > timeoutNanos()
                ? Event.ReadDone.postponed(waiting.read.read())
                : read.state().read(read.reader(), waiting.read);
        return () -> {
            waiting.done.accept(answer);
            onEnded(read);
            startAll();
        };
    }

    private synchronized void onEnded(Running read) {
        running.remove(read.reader());
        closeIfUnused(read.state());
        ready.charge(read.waiting().client(), host.nanoTime() - read.began(), 0);
    }

    private long timeoutNanos() {
        return service.limits().period(Limit.CLIENT_TIMEOUT).toNanos();
    }

    private synchronized Optional<Running> oldest() {
        return running.values().stream().min(Comparator.comparingLong(Running::began));
    }

    /** For how long a read has gone on although its client no longer waits. */
    long overdueNanos() {
        return oldest().map(read -> Math.max(0, host.nanoTime() - read.began() - timeoutNanos()))
                .orElse(0L);
    }

    Optional<NamedCall> oldestRead() {
        return oldest().map(read -> read.state().name(read.waiting().read));
    }
}
