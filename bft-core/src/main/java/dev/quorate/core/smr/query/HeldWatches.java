package dev.quorate.core.smr.query;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.ChangedKeys;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Watch;
import dev.quorate.core.message.WatchReply;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.request.Uploads;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * The watches that a replica holds. Each WATCH is answered at once. If that answer has no changes, the watch sleeps until a batch
 * changes its range, and is then answered again. The service's thread makes the answers, and does no work for a sleeping watch.
 *
 * <p>A report names its positions, so it is true even if the replica is behind or learning. A diverged replica does not answer.
 *
 * <p>Bounds: {@value #MAX_HELD} watches, each for {@value Watch#HELD_MILLIS} ms after its last WATCH. A client may have {@value
 * Watch#MAX_PER_CLIENT} of them and as many position queries, but no more than it leaves free. The service has one task for each
 * client at a time. A client's answers may cost {@value #COST_IN_AN_INTERVAL} bytes in a status interval, and further ones wait.
 */
final class HeldWatches {
    static final int MAX_HELD = 4096;
    static final int COST_IN_AN_INTERVAL = 1 << 20;

    /** The most watches in one task, so that batches get their turn. */
    static final int MAX_IN_A_TASK = 64;

    private static final class Held {
        private final Watch watch;
        private final long lastTick;

        /** The range has no change after {@code since}, up to and including {@code quietUntil}. */
        private SequenceNumber since;

        private SequenceNumber quietUntil;
        private boolean isAsleep;

        /** Whether its WATCH has been answered, so that a further answer would be caused by a change. */
        private boolean isAnswered;

        private Held(Watch watch, long lastTick) {
            this.watch = watch;
            this.lastTick = lastTick;
            since = watch.after();
            quietUntil = since;
        }

        /** Keeps what an earlier WATCH has found out, which the history may have forgotten by now. */
        private void inherit(Held earlier) {
            if (earlier.watch.range().equals(watch.range())
                    && !earlier.since.isAfter(since)
                    && earlier.quietUntil.isAfter(quietUntil)) {
                quietUntil = earlier.quietUntil;
            }
        }
    }

    private static final class Watcher {
        private final Map<RequestId, Held> held = new LinkedHashMap<>();

        /** The watches that need an answer, in the order in which they get it. */
        private final Set<RequestId> due = new LinkedHashSet<>();

        /** The watches of the task that the service has; empty if it has none. */
        private final List<Held> inService = new ArrayList<>();

        /** The cost of answers that past intervals have not paid off. */
        private long spent;
    }

    private final ReplicaId self;
    private final long lifeTicks;
    private final Uploads uploads;
    private final Execution execution;
    private final Effects effects;
    private final BooleanSupplier hasDiverged;
    private final Map<ClientId, Watcher> watchers = new TreeMap<>();

    private int size;
    private long tick;

    HeldWatches(
            ReplicaId self,
            Limits limits,
            Uploads uploads,
            Execution execution,
            Effects effects,
            BooleanSupplier hasDiverged) {
        this.self = self;
        this.lifeTicks = 1 + Watch.HELD_MILLIS / limits.get(Limit.STATUS_INTERVAL);
        this.uploads = uploads;
        this.execution = execution;
        this.effects = effects;
        this.hasDiverged = hasDiverged;
    }

    void onWatch(Verified<Watch> received) {
        Watch watch = received.message();
        Watcher watcher = watchers.computeIfAbsent(watch.client(), client -> new Watcher());
        Held earlier = watcher.held.get(watch.id());
        if (watch.kind() == Watch.Kind.CANCEL) {
            forget(watcher, watch.id());
        } else if ((earlier == null || isQuery(earlier.watch) != isQuery(watch)) && !hasRoom(watcher, watch)) {
            effects.reject(RejectionReason.QUOTA_EXCEEDED, received);
            send(watch.id(), new WatchReply.Overloaded());
        } else {
            Held held = new Held(watch, tick + lifeTicks);
            if (earlier == null) {
                size++;
            } else {
                held.inherit(earlier);
            }
            watcher.held.put(watch.id(), held);
            watcher.due.add(watch.id());
            serve(watch.client(), watcher);
        }
    }

    /** Position queries count separately, so that page reads and watches do not refuse each other. */
    private boolean hasRoom(Watcher watcher, Watch watch) {
        Collection<Held> all = watcher.held.values();
        return all.size() < MAX_HELD - size
                && (all.size() < Watch.MAX_PER_CLIENT
                        || all.stream()
                                        .filter(held -> isQuery(held.watch) == isQuery(watch))
                                        .count()
                                < Watch.MAX_PER_CLIENT);
    }

    private static boolean isQuery(Watch watch) {
        return watch.kind() == Watch.Kind.POSITION;
    }

    private void forget(Watcher watcher, RequestId id) {
        if (watcher.held.remove(id) != null) {
            watcher.due.remove(id);
            size--;
        }
    }

    /** The service has executed a whole batch. Wakes the watches whose ranges it has changed. */
    void onExecuted(SequenceNumber at, ChangedKeys changed) {
        if (size == 0) {
            return;
        }
        Predicate<KeyRange> isChanged = changed.index();
        for (Watcher watcher : watchers.values()) {
            for (Held held : watcher.held.values()) {
                if (!held.isAsleep || held.quietUntil.isAfter(at)) {
                    continue;
                }
                if (isChanged.test(held.watch.range())) {
                    wake(watcher, held);
                } else {
                    held.quietUntil = at;
                }
            }
        }
        watchers.forEach(this::serve);
    }

    /** The service has another state, so the watches have missed the batches that lead to it. */
    void onInstalled() {
        for (Watcher watcher : watchers.values()) {
            watcher.held.values().stream().filter(held -> held.isAsleep).forEach(held -> wake(watcher, held));
        }
        watchers.forEach(this::serve);
    }

    private static void wake(Watcher watcher, Held held) {
        held.isAsleep = false;
        watcher.due.add(held.watch.id());
    }

    /** Gives the service the client's next task, if it may have one. */
    private void serve(ClientId client, Watcher watcher) {
        if (watcher.due.isEmpty()
                || !watcher.inService.isEmpty()
                || watcher.spent >= COST_IN_AN_INTERVAL
                || execution.isInstalling()
                || hasDiverged.getAsBoolean()) {
            return;
        }
        List<Watch> task = new ArrayList<>();
        for (Iterator<RequestId> next = watcher.due.iterator(); next.hasNext() && task.size() < MAX_IN_A_TASK; ) {
            Held held = watcher.held.get(next.next());
            watcher.inService.add(held);
            task.add(new Watch(held.watch.id(), held.watch.kind(), held.watch.range(), held.quietUntil));
        }
        effects.add(new Effect.ReadChanges(client, task, COST_IN_AN_INTERVAL - watcher.spent));
    }

    /** The service has answered the first watches of a task. The others stay due. */
    void onRead(Event.ChangesRead read) {
        Watcher watcher = watchers.get(read.client());
        watcher.spent += read.cost();
        for (int i = 0; i < read.answers().size() && !hasDiverged.getAsBoolean(); i++) {
            answer(watcher, watcher.inService.get(i), read.answers().get(i));
        }
        watcher.inService.clear();
        serve(read.client(), watcher);
    }

    private void answer(Watcher watcher, Held held, WatchReply.Content content) {
        RequestId id = held.watch.id();
        boolean stays = false;
        if (content instanceof WatchReply.Report report) {
            boolean continues = report.since().equals(held.quietUntil);
            held.since = continues ? held.since : report.since();
            stays = held.watch.kind() == Watch.Kind.HOLD && report.changes().isEmpty();
            send(id, new WatchReply.Report(held.since, report.changes(), report.position(), report.executed()));
            held.quietUntil = report.position();
        } else if (!held.isAnswered) {
            send(id, content);
        } else {
            stays = true; // A refusal now, or a free place, would give the change away. The next WATCH is refused.
        }
        held.isAnswered = true;
        if (watcher.held.get(id) != held) {
            return; // A later WATCH has replaced it, and gets an answer of its own.
        } else if (stays) {
            watcher.due.remove(id);
            held.isAsleep = content instanceof WatchReply.Report;
        } else {
            forget(watcher, id);
        }
    }

    private void send(RequestId id, WatchReply.Content content) {
        uploads.send(id, new WatchReply(self, id, content));
    }

    /** A status interval has passed. */
    void onTick() {
        tick++;
        for (Watcher watcher : watchers.values()) {
            watcher.spent = Math.max(0, watcher.spent - COST_IN_AN_INTERVAL);
            watcher.held.values().stream()
                    .filter(held -> held.lastTick < tick || hasDiverged.getAsBoolean())
                    .toList()
                    .forEach(held -> forget(watcher, held.watch.id()));
        }
        watchers.values().removeIf(idle -> idle.held.isEmpty() && idle.inService.isEmpty() && idle.spent == 0);
        watchers.forEach(this::serve);
    }
}
