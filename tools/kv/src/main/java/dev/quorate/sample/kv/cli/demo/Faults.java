package dev.quorate.sample.kv.cli.demo;

import dev.quorate.core.ReplicaId;
import dev.quorate.monitor.Dashboard.Action;
import dev.quorate.sample.kv.cli.demo.TamperedReplica.Order;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.local.Wiring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    private final Set<ReplicaProcess> toldToLie = ConcurrentHashMap.newKeySet();

    /** The replicas whose last answer differed from the accepted balance, with a description of both. */
    private final Map<ReplicaProcess, String> caughtLying = new ConcurrentHashMap<>();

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
        return List.of(
                button("kill", id -> cluster.replica(id).kill(), this::runs),
                button("start", this::start, id -> !runs(id)),
                button("pause", id -> pause(id, true), id -> runs(id) && !isPaused(id)),
                button("resume", id -> pause(id, false), this::isPaused),
                button("isolate", id -> wiring.isolate(id, true), id -> !wiring.isIsolated(id)),
                button("reconnect", id -> wiring.isolate(id, false), wiring::isIsolated),
                button("lie", id -> order(id, Order.LIE), id -> obeys(id) && areAllHonest()),
                button("reform", id -> order(id, Order.TELL_THE_TRUTH), id -> obeys(id) && isLying(id)),
                button("corrupt", id -> order(id, Order.ALTER_THE_STATE), id -> obeys(id) && areAllHonest()));
    }

    /** A second liar would exceed what the cluster tolerates, and could get the honest replicas marked. */
    private boolean areAllHonest() {
        return Stream.concat(toldToLie.stream(), caughtLying.keySet().stream()).noneMatch(ReplicaProcess::isAlive);
    }

    /** Notes whether a replica's answer differed from the accepted one. */
    void onAnswer(ReplicaId id, String answer, String accepted) {
        if (!answer.equals(accepted)) {
            caughtLying.put(cluster.replica(id), "answers " + answer + "; the client accepts " + accepted);
        } else {
            caughtLying.remove(cluster.replica(id));
        }
    }

    private Action button(String name, Consumer<ReplicaId> act, Predicate<ReplicaId> applies) {
        return new Action(name, act, id -> isEnabled && applies.test(id));
    }

    List<String> conditions(ReplicaId id) {
        List<String> conditions = new ArrayList<>();
        if (cluster.replica(id) != null && !runs(id)) {
            conditions.add("killed");
        }
        String lie = runs(id) ? caughtLying.get(cluster.replica(id)) : null;
        if (lie != null) {
            conditions.add("liar: " + lie);
        }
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

    private boolean obeys(ReplicaId id) {
        return runs(id) && !isPaused(id);
    }

    private boolean isLying(ReplicaId id) {
        return toldToLie.contains(cluster.replica(id));
    }

    private synchronized void order(ReplicaId id, Order order) {
        ReplicaProcess process = cluster.replica(id);
        try {
            order.giveTo(process);
        } catch (IOException e) {
            throw new IllegalStateException(id + " is not running", e);
        }
        if (order == Order.LIE) {
            toldToLie.add(process);
        } else if (order == Order.TELL_THE_TRUTH) {
            toldToLie.remove(process);
        }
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

    /** Does nothing if the replica runs, as after a double click. */
    synchronized void start(ReplicaId id) {
        try {
            if (!runs(id)) {
                cluster.start(id, wiring.folder(id.value()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
