package dev.quorate.simulator;

import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.check.Invariant;
import dev.quorate.simulator.check.Observation;
import dev.quorate.simulator.check.Violation;
import dev.quorate.simulator.fault.FaultInjector;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.fault.SlowdownRuns;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SimClient;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One run: a phase with faults, in which everything has to be safe; then the faults heal, except those of the faulty
 * replicas and clients, and everything has to finish.
 */
final class Run {
    private static final long SECOND = 1_000_000_000;
    /** The longest that all correct clients together may have to wait for a result after the faults healed. */
    private static final long LIVENESS_NANOS = 60 * SECOND;
    /** How long a run goes on of which it is known that it need not finish. */
    private static final long EXCUSED_NANOS = 3 * SECOND;
    /** The longest that correct replicas may take after that until all of them are equally far. */
    private static final long CATCH_UP_NANOS = 20 * SECOND;
    /** A run with more steps than this is in a loop, or its faulty parties send without bound. */
    private static final long MAX_STEPS = 5_000_000;

    private static final int OPERATIONS_IN_LAST_ROUND = 5;

    /** Enough for several windows, and for a slow primary to outlast its tenure. */
    private static final int OPERATIONS_UNDER_SLOWDOWNS = 20;
    /** So many of the runs without strategies end with an idle cluster. */
    private static final double SHARE_LEFT_IDLE = 0.25;

    private final World world;
    private final RunPlan plan;
    private final SimCluster cluster;
    private final Set<Capability> capabilities;
    private final FaultInjector injector;
    private final Optional<Backups> backups;
    private final Tenures tenures;
    private final TimerWatch timers;

    /** How many results correct clients have accepted since the last round began. */
    private int results;

    /** The highest position at which a correct replica has ever executed a request. */
    private long farthestExecuted;

    Run(World world, RunPlan plan, SimCluster cluster, Set<Capability> capabilities) {
        this.world = world;
        this.plan = plan;
        this.cluster = cluster;
        this.capabilities = capabilities;
        this.injector = new FaultInjector(world, cluster.everybody(), cluster::replica, cluster::setClock);
        this.backups = cluster.backupClient().map(client -> new Backups(world, cluster, client, this::runUntil));
        world.observe(new WaitingClients(world, plan, cluster, injector::calmSinceNanos, this::complain)::observe);
        this.tenures = new Tenures(world, plan, cluster, injector::calmSinceNanos, this::complain);
        world.observe(tenures::observe);
        world.observe(this::observe);
        this.timers = new TimerWatch(world);
    }

    private void observe(Observation observation) {
        if (observation instanceof Observation.Completed) {
            results++;
        } else if (observation instanceof Observation.Executed batch
                && !batch.requests().isEmpty()) {
            farthestExecuted = Math.max(farthestExecuted, batch.sequenceNumber().value());
        }
    }

    /** Runs to the end, or to the first violation. */
    void execute(boolean probesHealth) {
        execute(probesHealth, (faults, time) -> true);
    }

    /** @param operators act at the end of the fault phase, and return whether the cluster goes on */
    void execute(boolean probesHealth, BiPredicate<FaultInjector, Stepper> operators) {
        HealthProbes probes = new HealthProbes(world, plan, cluster, injector);
        if (probesHealth) {
            probes.start();
        }
        world.network().setConditions(plan.conditions());
        plan.faults().forEach(injector::schedule);
        cluster.start();
        backups.ifPresent(it -> it.runUnderFaults(plan.faultPhaseNanos()));
        runUntil(plan.faultPhaseNanos());
        if (!operators.test(injector, this::runUntil)) {
            return;
        }
        heal();
        long patience = excuse().isPresent() ? EXCUSED_NANOS : patience();
        boolean served = clientsAreServed(patience) || (cluster.dismissStrandedClients() && clientsAreServed(patience));
        injector.disarm();
        if (!served) {
            complain(this::unfinished);
        } else if (plan.hasStrategies() && !withstandsStrategies(patience)) {
            complain(this::unfinished);
        } else if (!timers.allFire(
                this::runUntil,
                patience + 2 * plan.limits().period(Limit.MAX_CLOCK_SKEW).toNanos())) {
            complain(() -> "a timer is due on a timely network, and does not fire: " + standings());
        } else if (!replicasCatchUp() && !(cluster.restartStranded() && replicasCatchUp())) {
            complain(this::uneven);
        } else if (!convalescentsRecover()) {
            complain(this::unrecovered);
        } else if (!watchersCatchUp()) {
            complain(() -> "watchers were not told in the end what these replicas have executed: " + standings());
        } else if (!replicasCatchUpAfterBackups()) {
            complain(this::uneven);
        } else if (plan.hasStrategies()
                || SpentBudgets.isIn(plan)
                || world.seed().stream("idle cluster").chance(SHARE_LEFT_IDLE)) {
            cluster.stopLiars();
            injector.mendLinks(); // A replica that keeps losing its primary rightly keeps asking for another one.
            new Quiet(world, cluster)
                    .run(this::runUntil, timers, plan.service().servesFirms())
                    .ifPresent(this::complain);
            if (SpentBudgets.isIn(plan) && !outlastsSpentBudgets(patience)) {
                complain(this::unfinished);
            }
        }

        // If an epoch has just begun, or all have just restarted, no replica shows yet how far it had got.
        runUntil(world.now() + CATCH_UP_NANOS, () -> core().stream().anyMatch(this::isBack));
        sampleAll();
        world.finish();
        tenures.stop();
        // The other checkers have judged the end first, because they want to see all correct replicas up.
        if (probesHealth
                && world.violation().isEmpty()
                && exceededModel().or(this::excuse).isEmpty()) {
            new Absentees(world, plan, cluster).run(this::runUntil).ifPresent(world::violated);
            probes.runOutage(this::runUntil).ifPresent(world::violated);
        }
    }

    private boolean outlastsSpentBudgets(long patience) {
        new SpentBudgets(world, cluster, injector).run(this::runUntil).ifPresent(this::complain);
        return clientsFinish(patience) && replicasCatchUp();
    }

    private boolean replicasCatchUpAfterBackups() {
        backups.flatMap(it -> it.runInARow(patience())).ifPresent(this::complain);
        return backups.isEmpty() || replicasCatchUp();
    }

    /**
     * Returns whether the last calls finish. The liars stop before that: one that keeps ending epochs may keep a replica behind for
     * as long as that is not needed (docs/epochs.md).
     */
    private boolean withstandsStrategies(long patience) {
        if (plan.hasSlowdowns()) {
            if (SlowdownRuns.playsForTime(world.seed()) && !outlastsAllTenures(patience)) {
                return false;
            }
            cluster.stopLiars();
            startLastRound(1); // The others must be able to go on with whatever the liars have left behind.
        } else {
            new SustainedLoad(world, cluster, patience).run(this::runUntil).ifPresent(this::complain);
            cluster.stopLiars();
        }
        return clientsFinish(patience);
    }

    /** Clients keep calling until each replica could have been the primary, and the first one again. Returns whether the calls finish. */
    private boolean outlastsAllTenures(long patience) {
        long timeout = plan.limits().period(Limit.VIEW_TIMEOUT).toNanos();
        while (world.now() < (plan.replicas() + 2L) * Tenures.TIMEOUTS * timeout
                && world.violation().isEmpty()) {
            startLastRound(1);
            runUntil(world.now() + timeout / 4);
            if (!clientsFinish(patience)) {
                return false;
            }
        }
        return true;
    }

    /** The time starts again if the operator has made another change meanwhile: a replica may have joined just now. */
    private boolean replicasCatchUp() {
        long changes = cluster.config().epoch().number();
        long farthest = core().stream().mapToLong(this::executed).max().orElse(0);
        // Faulty clients go on asking, so that some replica may be behind at any time.
        return runUntil(world.now() + CATCH_UP_NANOS, this::replicasAreLevel)
                || core().stream().allMatch(replica -> executed(replica) >= farthest)
                || (cluster.config().epoch().number() > changes && replicasCatchUp());
    }

    /** Replicas that have diverged or were damaged repair their state, and those that have lost their store rejoin. */
    private boolean convalescentsRecover() {
        SequenceNumber stable = core().stream()
                .flatMap(replica -> replica.status().stream())
                .map(ProtocolStatus::stable)
                .max(Comparator.naturalOrder())
                .orElse(SequenceNumber.ZERO);
        return runUntil(
                world.now() + patience(),
                () -> cluster.convalescents().stream().allMatch(replica -> hasRecovered(replica, stable)));
    }

    /** Watchers learn of all that the correct replicas have executed, or of a gap. Then they stop. */
    private boolean watchersCatchUp() {
        SequenceNumber executed = new SequenceNumber(
                Math.max(0, core().stream().mapToLong(this::executed).min().orElse(0)));
        BooleanSupplier areTold =
                () -> cluster.activeClients().stream().allMatch(client -> client.hasWatchedUpTo(executed));
        boolean caughtUp = runUntil(world.now() + patience(), areTold)
                || (cluster.dismissStrandedClients() && areTold.getAsBoolean());
        cluster.stopWatchers();
        return caughtUp;
    }

    private static boolean hasRecovered(SimReplica replica, SequenceNumber stable) {
        ProtocolStatus status = replica.status().orElseThrow();
        // Before the first stable checkpoint there is no state to fetch.
        boolean needsMap = stable.isAfter(SequenceNumber.ZERO) && replica.map().needsRepair();
        return !needsMap
                && !replica.health().needsRepair(stable)
                && status.rejoining().isEmpty()
                && !stable.isAfter(status.executed());
    }

    /** A primary that is as slow as it may be is not replaced: what clients asked for before takes longer then. */
    private long patience() {
        boolean dawdles =
                plan.faulty().stream().anyMatch(replica -> replica.kinds().contains(ByzantineKind.DAWDLES));
        return dawdles ? 3 * LIVENESS_NANOS : LIVENESS_NANOS;
    }

    private void heal() {
        world.note("heal", "the network", "is timely from now on");
        injector.heal();
        world.network().setConditions(plan.healed());
        startLastRound(plan.hasSlowdowns() ? OPERATIONS_UNDER_SLOWDOWNS : OPERATIONS_IN_LAST_ROUND);
    }

    private void startLastRound(int operations) {
        results = 0;
        for (SimClient client : cluster.activeClients()) {
            client.startLastRound(operations);
        }
    }

    /** Clients with a timeout also finish by giving up. If all have done so, they try again until one gets a result. */
    private boolean clientsAreServed(long patience) {
        long deadline = world.now() + patience;
        while (clientsFinish(patience)) {
            if (results > 0
                    || cluster.activeClients().isEmpty()
                    || world.violation().isPresent()) {
                return true;
            } else if (world.now() > deadline) {
                return false;
            }
            startLastRound(1);
        }
        return false;
    }

    private void runUntil(long deadlineNanos) {
        runUntil(deadlineNanos, () -> false);
    }

    /** Whether {@code condition} came true before {@code deadlineNanos}; a violation ends it, too. */
    private boolean runUntil(long deadlineNanos, BooleanSupplier condition) {
        while (world.violation().isEmpty()) {
            if (condition.getAsBoolean()) {
                return true;
            }
            if (!world.scheduler().step(deadlineNanos)) {
                return false;
            }
            if (world.scheduler().executed() > MAX_STEPS) {
                world.violated(Invariant.BOUNDED_WORK.violated("more than " + MAX_STEPS + " steps in one run"));
            }
        }
        return true;
    }

    /** How long all of it takes depends on the service and the disks; that it goes on does not. */
    private boolean clientsFinish(long patience) {
        while (world.violation().isEmpty() && cluster.requestsLeft() > 0) {
            int before = cluster.requestsLeft();
            if (!runUntil(world.now() + patience, () -> cluster.requestsLeft() < before)) {
                return false;
            }
        }
        return true;
    }

    /** Asked after every step, like those clients that wait. */
    private boolean replicasAreLevel() {
        if (!cluster.isSettled()) {
            return false;
        }
        List<SimReplica> core = core();
        for (SimReplica replica : core) {
            if (executed(replica) != executed(core.get(0)) || isBelowStable(replica)) {
                return false;
            }
        }
        return true;
    }

    private boolean isBack(SimReplica replica) {
        return !isBelowStable(replica) && executed(replica) >= farthestExecuted;
    }

    /** As after a restart, or at the beginning of an epoch, until the state is back. */
    private static boolean isBelowStable(SimReplica replica) {
        return replica.status()
                .filter(status -> status.executed().compareTo(status.stable()) < 0)
                .isPresent();
    }

    private long executed(SimReplica replica) {
        return replica.status().map(status -> status.executed().value()).orElse(-1L);
    }

    /** The correct replicas that can be counted on: without state transfer, not those that fell behind. */
    private List<SimReplica> core() {
        List<SimReplica> correct = cluster.correctReplicas();
        if (capabilities.contains(Capability.STATE_TRANSFER)) {
            return correct;
        }
        long stable = correct.stream()
                .flatMap(replica -> replica.status().stream())
                .mapToLong(status -> status.stable().value())
                .max()
                .orElse(0);
        return correct.stream().filter(replica -> executed(replica) >= stable).toList();
    }

    /** Why the core of the library cannot be expected to finish this run; empty if it can. */
    private Optional<String> excuse() {
        List<SimReplica> core = core();
        QuorumSystem quorums =
                QuorumSystem.of(cluster.config().protocol(), cluster.config().n());
        ReplicaId primary = View.ZERO.primary(plan.replicas());
        boolean primaryWorks = core.stream().anyMatch(replica -> replica.id().equals(primary));
        if (!capabilities.contains(Capability.VIEW_CHANGE) && !primaryWorks) {
            return Optional.of("the primary is faulty or fell behind, and there is no view change");
        }
        if (core.size() < quorums.certificate()) {
            return Optional.of("too many replicas fell behind, and there is no state transfer");
        }
        return Optional.empty();
    }

    /** How changes have taken the run beyond the faults that its cluster tolerates; empty if they have not. */
    private Optional<String> exceededModel() {
        if (cluster.hasLostState()) {
            return Optional.of("only faulty and removed replicas had the last state of an epoch");
        }
        return cluster.hasTooManyWrongClocks()
                ? Optional.of("more than f members of a smaller cluster were faulty or had wrong clocks")
                : Optional.empty();
    }

    private void complain(Supplier<String> what) {
        complain(Invariant.LIVENESS.violated(what.get()));
    }

    private void complain(Violation violation) {
        Optional<String> excuse = exceededModel().or(this::excuse);
        if (excuse.isPresent()) {
            world.coverage().count("liveness not demanded: " + excuse.get());
        } else {
            world.violated(violation);
        }
    }

    private String unfinished() {
        StringBuilder text = new StringBuilder("for ")
                .append(patience() / SECOND)
                .append(" s on a timely network with at most f faulty replicas nobody got a result; these wait:");
        for (SimClient client : cluster.activeClients()) {
            if (!client.isDone()) {
                text.append(' ')
                        .append(client.id())
                        .append(" for ")
                        .append(client.outstanding())
                        .append(" results;");
            }
        }
        return text.append(" the correct replicas: ").append(standings()).toString();
    }

    private String uneven() {
        return CATCH_UP_NANOS / SECOND
                + " s after every client was done, not all correct replicas have executed what was asked until then: "
                + standings();
    }

    private String unrecovered() {
        return patience() / SECOND
                + " s after the correct replicas had caught up, one of these has not repaired its state, rejoined or caught up: "
                + standings(cluster.convalescents()) + "the correct replicas: " + standings();
    }

    private String standings() {
        return standings(cluster.correctReplicas());
    }

    private static String standings(List<SimReplica> replicas) {
        StringBuilder text = new StringBuilder();
        for (SimReplica replica : replicas) {
            text.append(replica.id()).append(' ').append(replica.status()).append("; ");
        }
        return text.toString();
    }

    private void sampleAll() {
        for (SimReplica replica : cluster.correctReplicas()) {
            Optional<ProtocolStatus> status = replica.status();
            status.ifPresent(s -> world.show(new Observation.StatusSampled(world.now(), replica.id(), s)));
        }
    }
}
