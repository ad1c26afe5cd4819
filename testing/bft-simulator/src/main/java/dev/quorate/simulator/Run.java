package dev.quorate.simulator;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.check.PrimaryReplacementChecker;
import dev.quorate.simulator.check.RepeatsChecker;
import dev.quorate.simulator.check.TenureChecker;
import dev.quorate.simulator.fault.FaultInjector;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SimClient;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Tenures;
import dev.quorate.simulator.observation.Violation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One run: a phase with faults, in which everything has to be safe; then the faults heal, except those of the faulty
 * replicas and clients, and everything has to finish.
 *
 * <p>These phases follow, in every run unless noted. All times are virtual.
 *
 * <ul>
 *   <li>Last calls: clients finish, and some call ends at least every 60 seconds.
 *   <li>All tenures (playing for time): calls complete until each replica could have been the primary, and the first one again.
 *   <li>Sustained load (with strategies): every client gets results, and every store returns within its bound.
 *   <li>Liars stop (with attackers): correct replicas finish the remaining calls alone.
 *   <li>Timers: due timers fire without any calls. Backups tolerate an overdue timer for {@code maxClockSkewMillis}, so the
 *       run advances the wall clocks after 20 idle seconds.
 *   <li>Catch-up: every reconfiguration takes effect, and replicas then reach one position within 20 seconds, plus the time
 *       that a thin link needs for the largest value. One that knows no
 *       correct member first gets the current configuration.
 *   <li>Repairs: diverged or damaged replicas repair themselves and those without a store rejoin, unless they cannot start or
 *       their links or clock stay broken.
 *   <li>Watchers: watches reach the executed position.
 *   <li>Backups (with backups): several succeed in a row, starting over only if the epoch ends. Those taken during the faults may
 *       fail.
 *   <li>Truncation: disks shed their garbage within 20 seconds.
 *   <li>Idle cluster (with attackers or USIG budgets, and some others): replicas become {@code quiet}.
 *   <li>Spent budgets (with USIG budgets): calls wait, and complete once the budgets are raised.
 *   <li>Removal (unless mild): a replica that missed its removal stops.
 *   <li>Health under load (some, unless mild): within a minute, all replicas stay ready under load for a grace period. Then one
 *       service hangs, and its replica must not be ready.
 *   <li>Outage (some, unless mild): health reflects crashed replicas, cut links or a wrong clock.
 * </ul>
 *
 * <p>Wherever work has 60 seconds, each faulty replica adds 17 times {@code viewTimeoutMillis}, the difference between a long
 * tenure and a short one. Repairs also allow for the growing delay of a replica that has lost its store repeatedly.
 */
final class Run {
    private static final long SECOND = 1_000_000_000;
    /** The longest that all correct clients together may have to wait for a result after the faults healed. */
    private static final long LIVENESS_NANOS = 60 * SECOND;
    /** How long a run goes on of which it is known that it need not finish. */
    private static final long EXEMPT_NANOS = 3 * SECOND;
    /** A run with more steps than this is in a loop, or its faulty parties send without bound. */
    private static final long MAX_STEPS = 5_000_000;

    /** A call with a split result is repeated until it times out, for up to an hour. Those steps are counted apart. */
    private static final long STEPS_UNTIL_TIMEOUT = 4 * MAX_STEPS;

    private static final int OPERATIONS_IN_LAST_ROUND = 5;

    /** Enough for several windows, for bulk to queue up, and for a slow primary to outlast its tenure. */
    private static final int OPERATIONS_IN_LONG_ROUND = 20;
    /** So many of the runs without strategies end with an idle cluster. */
    private static final double SHARE_LEFT_IDLE = 0.25;

    private final World world;
    private final RunPlan plan;
    private final SimCluster cluster;
    private final FaultModel model;
    private final Convergence convergence;
    private final FaultInjector injector;
    private final Optional<Backups> backups;
    private final Tenures tenures = new Tenures();
    private final SplitResults splitResults = new SplitResults();
    private long maxSteps = MAX_STEPS;
    private final TenureChecker keptTenures;
    private final RepeatsChecker repeats;
    private final TimerWatch timers;

    /** How many results correct clients have accepted since the last round began. */
    private int results;

    /**
     * One step of a run after its faults have healed.
     *
     * @param demand runs the cluster, and returns what went wrong, if anything
     */
    private record Phase(String name, boolean isPlanned, Supplier<Optional<Violation>> demand) {}

    Run(World world, RunPlan plan, SimCluster cluster) {
        this.world = world;
        this.plan = plan;
        this.cluster = cluster;
        this.injector = new FaultInjector(world, cluster.everybody(), cluster::replica, cluster::setClock);
        this.model = new FaultModel(world, plan, cluster, injector);
        this.convergence = new Convergence(model, this::runUntil);
        this.backups = cluster.backupClient().map(client -> new Backups(world, cluster, client, this::runUntil));
        this.keptTenures = new TenureChecker(world, plan, model, tenures);
        this.repeats = new RepeatsChecker(world, plan, model);
        this.timers = new TimerWatch(world, plan.service().hasTimersAndReceipts());
        world.observe(new PrimaryReplacementChecker(world, plan, model, tenures)::observe);
        world.observe(keptTenures::observe);
        world.observe(tenures::observe);
        world.observe(splitResults::observe);
        world.journal().listen(repeats::journaled);
        world.observe(repeats::observe);
        world.observe(observation -> results += observation instanceof Observation.Completed ? 1 : 0);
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
        injectFaults();
        if (!operators.test(injector, this::runUntil)) {
            return;
        }
        heal();
        run(progressPhases());

        // The final checks need all correct replicas up, so they precede the phases that stop some.
        convergence.sampleStatuses();
        world.finish();
        keptTenures.stop();
        repeats.stop();
        model.exemption().ifPresentOrElse(world::exempt, () -> run(probesHealth ? operatingPhases(probes) : List.of()));
    }

    private List<Phase> operatingPhases(HealthProbes probes) {
        return List.of(
                new Phase("removal", true, () -> new RemovalPhase(world, plan, cluster).run(this::runUntil)),
                new Phase("health under load", probes.drawsLoad(), () -> probes.runUnderLoad(this::runUntil)),
                new Phase("outage", true, () -> probes.runOutage(this::runUntil)));
    }

    private List<Phase> progressPhases() {

        boolean spendsBudgets = UsigBudgetPhase.isIn(plan);
        boolean endsIdle = plan.hasStrategies()
                || spendsBudgets
                || world.seed().stream("idle cluster").chance(SHARE_LEFT_IDLE);
        return List.of(
                new Phase("last calls", true, this::serveClients),
                new Phase("all tenures", plan.playsForTime(), this::outlastAllTenures),
                new Phase("sustained load", plan.hasStrategies() && !plan.hasSlowdowns(), this::sustainLoad),
                new Phase("liars stop", plan.hasStrategies(), this::serveWithoutLiars),
                new Phase("timers", true, this::fireTimers),
                new Phase("catch-up", true, () -> convergence.awaitOrRestartReplicas(timeout())),
                new Phase("repairs", true, () -> convergence.awaitRepairs(timeout())),
                new Phase("watchers", true, () -> convergence.awaitWatchers(timeout())),
                new Phase("backups", backups.isPresent(), this::takeBackups),
                new Phase("truncation", true, convergence::awaitTruncation),
                new Phase("idle cluster", endsIdle, this::leaveIdle),
                new Phase("spent budgets", spendsBudgets, this::spendBudgets));
    }

    /** Each phase builds on those before it, so even a waived failure ends the list. */
    private void run(List<Phase> phases) {
        for (Phase phase : phases) {
            if (phase.isPlanned() && world.violation().isEmpty()) {
                world.note(phase.name(), "the run", "enters its next phase: " + phase.name());
                Optional<Violation> failure = phase.demand().get();
                if (failure.isPresent()) {
                    model.failUnlessExempt(failure.get());
                    return;
                }
            }
        }
    }

    private void injectFaults() {
        world.network().setConditions(plan.conditions());
        plan.faults().forEach(injector::schedule);
        cluster.start();
        backups.ifPresent(it -> it.runUnderFaults(plan.faultPhaseNanos()));
        runUntil(plan.faultPhaseNanos());
    }

    private void heal() {
        world.note("heal", "the network", "is timely from now on");
        injector.heal();
        world.network().setConditions(plan.healed());
        startLastRound(
                plan.hasSlowdowns() || plan.has(Feature.BULK_CALLS)
                        ? OPERATIONS_IN_LONG_ROUND
                        : OPERATIONS_IN_LAST_ROUND);
    }

    private Optional<Violation> serveClients() {
        world.judged(Invariant.LIVENESS);
        long timeout = model.canOrder() ? timeout() : EXEMPT_NANOS;
        boolean served = clientsAreServed(timeout);
        if (!served && cluster.dismissStrandedClients()) {
            world.exempt(Exemption.STRANDED_CLIENT);
            served = clientsAreServed(timeout);
        }
        injector.disarm();
        return requireServed(served);
    }

    /** Clients keep calling until each replica could have been the primary, and the first one again. */
    private Optional<Violation> outlastAllTenures() {
        long viewTimeout = plan.limits().period(Limit.VIEW_TIMEOUT).toNanos();
        long f = plan.protocol().maxFaulty(plan.replicas());
        long end = ((f + 1) * Tenures.SHORT_TIMEOUTS + (plan.replicas() - f) * Tenures.LONG_TIMEOUTS) * viewTimeout;
        boolean served = true;
        while (served && world.now() < end && world.violation().isEmpty()) {
            startLastRound(1);
            runUntil(world.now() + viewTimeout / 4);
            served = clientsFinish(timeout());
        }
        return requireServed(served);
    }

    private Optional<Violation> sustainLoad() {
        return new SustainedLoadPhase(world, cluster, tenures, timeout()).run(this::runUntil);
    }

    /** A liar that keeps ending epochs may keep a replica behind until it is needed (docs/internals/rejoin-epochs.md), so this precedes the catch-up. */
    private Optional<Violation> serveWithoutLiars() {
        cluster.stopLiars();
        if (plan.hasSlowdowns()) {
            startLastRound(1); // The others must be able to go on with whatever the liars have left behind.
        }
        return requireServed(clientsFinish(timeout()));
    }

    private Optional<Violation> fireTimers() {
        long skew = plan.limits().period(Limit.MAX_CLOCK_SKEW).toNanos();
        return convergence.require(
                timers.allFire(
                        this::runUntil,
                        timeout(),
                        2 * skew,
                        () -> cluster.config().limits().get(Limit.TIMERS_PER_BATCH) == 0),
                "a timer is due on a timely network, and does not fire");
    }

    private Optional<Violation> takeBackups() {
        return backups.orElseThrow()
                .runInARow(timeout())
                .or(() -> convergence.awaitChanges(timeout()))
                .or(convergence::awaitReplicas);
    }

    private Optional<Violation> leaveIdle() {
        cluster.stopLiars();
        injector.mendLinks(); // A replica that keeps losing its primary rightly keeps asking for another one.
        return new IdlePhase(world, cluster)
                .run(this::runUntil, timers, plan.service().hasTimersAndReceipts());
    }

    private Optional<Violation> spendBudgets() {
        return new UsigBudgetPhase(world, cluster, injector)
                .run(this::runUntil)
                .or(() -> requireServed(clientsFinish(timeout())))
                .or(convergence::awaitReplicas);
    }

    private long timeout() {
        if (plan.faulty().stream().anyMatch(replica -> replica.kinds().contains(ByzantineKind.DAWDLES))) {
            world.exempt(Exemption.SLOW_PRIMARY);
            return 3 * LIVENESS_NANOS + longTenuresNanos();
        }
        return LIVENESS_NANOS + longTenuresNanos();
    }

    /** Each faulty replica may keep work waiting for a long tenure instead of a short one. */
    private long longTenuresNanos() {
        long timeout = cluster.config().limits().period(Limit.VIEW_TIMEOUT).toNanos();
        long each = (Tenures.LONG_TIMEOUTS - Tenures.SHORT_TIMEOUTS) * timeout;
        return (long) (plan.faulty().size() * each * plan.clockRates().stream().reduce(1.0, Math::max));
    }

    private void startLastRound(int operations) {
        results = 0;
        for (SimClient client : cluster.activeClients()) {
            client.startLastRound(operations);
        }
    }

    /** Clients with a timeout also finish by giving up. If all have done so, they try again until one gets a result. */
    private boolean clientsAreServed(long timeout) {
        long deadline = world.now() + timeout;
        while (clientsFinish(timeout)) {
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

    /** How long all of it takes depends on the service and the disks; that it goes on does not. */
    private boolean clientsFinish(long timeout) {
        while (world.violation().isEmpty() && cluster.requestsLeft() > 0) {
            int before = cluster.requestsLeft();
            BooleanSupplier advances = () -> cluster.requestsLeft() < before;
            splitResults.clear();
            if (!runUntil(world.now() + timeout, advances) && !outlastsSplitResult(advances)) {
                return false;
            }
        }
        return true;
    }

    private boolean outlastsSplitResult(BooleanSupplier advances) {
        Limits limits = cluster.config().limits();
        Duration timeout = limits.period(Limit.CLIENT_TIMEOUT);
        if (!splitResults.exist() || timeout.toSeconds() <= limits.get(Limit.KEPT_RESULT_SECONDS)) {
            return false;
        }
        world.exempt(Exemption.SPLIT_RESULT);
        long before = world.scheduler().executed();
        maxSteps += STEPS_UNTIL_TIMEOUT;
        boolean hasAdvanced = runUntil(world.now() + timeout.toNanos(), advances);
        maxSteps += world.scheduler().executed() - before - STEPS_UNTIL_TIMEOUT;
        return hasAdvanced;
    }

    private Optional<Violation> requireServed(boolean served) {
        List<String> waiting = cluster.activeClients().stream()
                .filter(client -> !client.isDone())
                .map(client -> client.id() + " for " + client.outstanding() + " results")
                .toList();
        return convergence.require(
                served,
                "for " + timeout() / SECOND + " s on a timely network nobody got a result; these wait: " + waiting);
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
            if (world.scheduler().executed() > maxSteps) {
                world.violated(Invariant.BOUNDED_WORK.violated("more than " + maxSteps + " steps in one run"));
            }
        }
        return true;
    }
}
