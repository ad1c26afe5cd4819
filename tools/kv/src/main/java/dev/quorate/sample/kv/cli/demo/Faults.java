package dev.quorate.sample.kv.cli.demo;

import dev.quorate.core.ReplicaId;
import dev.quorate.monitor.Dashboard.Action;
import dev.quorate.monitor.Dashboard.Precondition;
import dev.quorate.sample.kv.cli.demo.TamperedReplica.Order;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.local.Wiring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The buttons of {@code kv play}, and what they have done to each replica. Thread-safe. */
final class Faults {
    private final LocalCluster cluster;
    private final Wiring wiring;
    /** By process, because a replica that is killed and started again is no longer paused. */
    private final Set<ReplicaProcess> paused = ConcurrentHashMap.newKeySet();

    private final Tampering tampering = new Tampering();

    private volatile boolean isEnabled;

    Faults(LocalCluster cluster, Wiring wiring) {
        this.cluster = cluster;
        this.wiring = wiring;
    }

    /** Until this call, all buttons are disabled, because a fault would make the cluster's start fail. */
    void enable() {
        isEnabled = true;
    }

    /** Each fault, followed by its remedy. */
    List<Action> actions() {
        Precondition running = unless(id -> !runs(id), "it is not running");
        Precondition awake = unless(this::isPaused, "it is paused");
        Precondition alone = _ -> tampering.obstacle();
        return List.of(
                button("kill", this::kill, running),
                button("start", this::start, unless(this::runs, "it is running")),
                button("pause", id -> pause(id, true), running, awake),
                button("resume", id -> pause(id, false), unless(id -> !isPaused(id), "it is not paused")),
                button("isolate", id -> wiring.isolate(id, true), unless(wiring::isIsolated, "it is isolated")),
                button(
                        "reconnect",
                        id -> wiring.isolate(id, false),
                        unless(id -> !wiring.isIsolated(id), "it is not isolated")),
                button("lie", order(Order.LIE), running, awake, alone),
                button(
                        "reform",
                        order(Order.TELL_THE_TRUTH),
                        running,
                        awake,
                        unless(id -> !tampering.isToldToLie(id), "it was not told to lie")),
                button("corrupt", order(Order.ALTER_THE_STATE), running, awake, alone));
    }

    private static Precondition unless(Predicate<ReplicaId> prevents, String obstacle) {
        return id -> prevents.test(id) ? Optional.of(obstacle) : Optional.empty();
    }

    private Action button(String name, Consumer<ReplicaId> act, Precondition... needs) {
        Precondition all = id -> isEnabled
                ? Stream.of(needs).flatMap(need -> need.obstacle(id).stream()).findFirst()
                : Optional.of("the cluster is starting");
        return new Action(name, act, all);
    }

    private Consumer<ReplicaId> order(Order order) {
        return id -> tampering.order(id, cluster.replica(id), order);
    }

    Tampering tampering() {
        return tampering;
    }

    List<String> conditions(ReplicaId id) {
        List<String> conditions = new ArrayList<>();
        if (cluster.replica(id) != null && !runs(id)) {
            conditions.add("killed");
        }
        tampering.conditionOf(id).ifPresent(conditions::add);
        if (isPaused(id)) {
            conditions.add("paused");
        }
        if (wiring.isIsolated(id)) {
            conditions.add("isolated");
        }
        return conditions;
    }

    private boolean runs(ReplicaId id) {
        ReplicaProcess process = cluster.replica(id);
        return process != null && process.isAlive();
    }

    private boolean isPaused(ReplicaId id) {
        return runs(id) && paused.contains(cluster.replica(id));
    }

    private synchronized void pause(ReplicaId id, boolean isPaused) {
        ReplicaProcess process = cluster.replica(id);
        try {
            process.pause(isPaused);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (isPaused) {
            paused.add(process);
        } else {
            paused.remove(process);
        }
    }

    private synchronized void kill(ReplicaId id) {
        cluster.replica(id).kill();
        tampering.onEnded(id);
    }

    /** Does nothing if the replica runs, as after a double click. */
    synchronized void start(ReplicaId id) {
        try {
            if (!runs(id)) {
                tampering.onEnded(id);
                cluster.start(id, wiring.folder(id.value()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
