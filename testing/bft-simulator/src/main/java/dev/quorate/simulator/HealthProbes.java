package dev.quorate.simulator;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.message.CrossCheck;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.simulator.check.HealthChecker;
import dev.quorate.simulator.check.StallChecker;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.FaultInjector;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SimClient;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Violation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Probes the correct replicas throughout a run, as a monitor would, and tells the {@link HealthChecker} the truth about them. */
final class HealthProbes {
    private static final long PERIOD_NANOS = 250_000_000;
    private static final long TIMEOUT_NANOS = 60_000_000_000L;

    /** Enough for a full queue on the thinnest link. */
    private static final long DRAIN_NANOS = 10 * TIMEOUT_NANOS;

    /** Most runs are shorter than the grace period. So many of them get an outage that outlasts it. */
    private static final double SHARE_WITH_OUTAGE = 0.2;

    private static final double SHARE_WITH_CUT_LINKS = 0.1;
    private static final double SHARE_WITH_WRONG_CLOCK = 0.1;
    private static final double SHARE_WITH_LOAD = 0.15;

    /** Slow enough that few calls keep a request waiting for most of a grace period. */
    private static final LinkConditions LOADED_LINKS = new LinkConditions(20_000_000, 5_000_000, 0, 1, 0, 0, 0);

    private static final int CALLS_IN_ROUND = 4;

    private final World world;
    private final SimCluster cluster;
    private final FaultInjector injector;
    private final HealthChecker checker;
    private final StallChecker stalls;
    private final LinkConditions healed;

    /** The replicas that were rejoining at the last probe, and whose REJOINs no fault could hide. */
    private List<Peer> rejoining = List.of();

    HealthProbes(World world, RunPlan plan, SimCluster cluster, FaultInjector injector) {
        this.world = world;
        this.cluster = cluster;
        this.injector = injector;
        this.healed = plan.healed();
        this.stalls = new StallChecker(plan.clockRates().stream().reduce(1.0, Math::min));
        this.checker = new HealthChecker(plan.clockRates().stream().reduce(1.0, Math::max));
    }

    void start() {
        world.judged(Invariant.TRUE_HEALTH);
        // Arrivals count, not the sender's state: a link may hold frames back for long, and a liar may send anything.
        world.journal().listen(event -> {
            if (event instanceof SimEvent.Delivered frame && !isCrossCheck(frame)) {
                heard(frame.from(), frame.to());
            }
        });
        // A replica that waits for its disk hears a message only when it gets to it.
        world.onHandled(this::heard);
        world.observe(stalls::observe);
        world.observe(observation -> {
            if (observation instanceof Observation.Began began) {
                Peer replica = new Peer.OfReplica(began.replica());
                checker.entered(replica, began.config(), world.now());
                // A new epoch may have ended a rejoin, so replicas rightly forget the REJOINs of the old one.
                rejoining.forEach(peer -> checker.heard(peer, replica, world.now()));
            }
        });
        probe();
    }

    /** A CROSS-CHECK does not show that its sender works. */
    private static boolean isCrossCheck(SimEvent.Delivered frame) {
        return frame.validation() instanceof Validation.Accepted accepted
                && accepted.message().message() instanceof CrossCheck;
    }

    private void heard(Peer from, Peer to) {
        if (from instanceof Peer.OfReplica && !rejoining.contains(from)) {
            checker.heard(from, to, world.now());
        }
    }

    private void probe() {
        boolean isCalm = injector.calmSinceNanos() < world.now();
        rejoining = cluster.recoveringReplicas().stream()
                .filter(replica -> isCalm
                        && replica.status().flatMap(ProtocolStatus::rejoining).isPresent())
                .map(SimReplica::peer)
                .toList();
        for (SimReplica replica : cluster.correctReplicas()) {
            if (replica.isPaused()) {
                world.exempt(Exemption.PAUSED_REPLICA);
                cluster.everybody().forEach(peer -> checker.heard(peer, replica.peer(), world.now()));
            } else {
                report(replica)
                        .flatMap(it -> checker.tooGood(it, world.now())
                                .or(() ->
                                        stalls.judge(replica.id(), it.status(), world.now(), checker.toleranceNanos())))
                        .ifPresent(world::violated);
            }
        }
        rejoining.stream()
                .flatMap(peer -> cluster
                        .replica(peer)
                        .flatMap(HealthProbes::report)
                        .flatMap(it -> HealthChecker.tooGoodFor(it, "it has lost its store"))
                        .stream())
                .forEach(world::violated);
        world.scheduler().after(PERIOD_NANOS, this::probe);
    }

    private static Optional<HealthChecker.Report> report(SimReplica replica) {
        return replica.config()
                .map(config -> new HealthChecker.Report(
                        config,
                        new Places(config).all(),
                        replica.reportedStatus().orElseThrow()));
    }

    boolean drawsLoad() {
        return world.seed().stream("health under load").chance(SHARE_WITH_LOAD);
    }

    /** While a client keeps calling, all correct replicas have to come to stay ready for more than a grace period. Then one service hangs. */
    Optional<Violation> runUnderLoad(Stepper stepper) {
        calmDown(stepper);
        world.network().setConditions(LOADED_LINKS);
        long deadline = world.now() + TIMEOUT_NANOS;
        long readySince = world.now();
        while (world.violation().isEmpty() && world.now() < readySince + checker.toleranceNanos()) {
            keepCalling();
            stepper.runUntil(world.now() + PERIOD_NANOS, () -> false);
            Optional<Violation> alarm = tooBad();
            if (alarm.isPresent() && world.now() > deadline) {
                return alarm;
            } else if (alarm.isPresent()) {
                readySince = world.now();
            }
        }
        world.network().setConditions(healed);
        stepper.runUntil(world.now() + TIMEOUT_NANOS, () -> cluster.requestsLeft() == 0);
        return runWithHungService(stepper);
    }

    /** Ends the faults, and lets the links deliver what they have queued. A thin one can be minutes behind, and its sender is then unheard. */
    private void calmDown(Stepper stepper) {
        cluster.stopLiars();
        injector.mendLinks();
        long calmSince = world.now();
        stepper.runUntil(calmSince + DRAIN_NANOS, () -> !world.network().hasQueuedSince(calmSince));
    }

    private void keepCalling() {
        cluster.activeClients().stream()
                .limit(1)
                .filter(SimClient::isDone)
                .forEach(client -> client.startLastRound(CALLS_IN_ROUND));
    }

    private Optional<Violation> runWithHungService(Stepper stepper) {
        SimReplica hung = world.seed().stream("hung service").pick(cluster.correctReplicas());
        injector.strike(new Fault(
                -1, Fault.Kind.HUNG_SERVICE, world.now(), 3 * checker.toleranceNanos(), List.of(hung.peer()), 0));
        long end = world.now() + 3 * checker.toleranceNanos();
        keepCalling();
        boolean isBehind = stepper.runUntil(
                world.now() + checker.toleranceNanos(),
                () -> cluster.correctReplicas().stream().anyMatch(peer -> peer.executed() > hung.executed()));
        stepper.runUntil(end - 1, () -> false);
        Optional<Violation> unnoticed =
                report(hung).filter(it -> isBehind).flatMap(it -> HealthChecker.tooGoodFor(it, "its service hangs"));
        return unnoticed.or(() -> settle(stepper));
    }

    /**
     * The last phase of some runs: the replicas have to become ready, and then some of them crash for good.
     *
     * @return what went wrong, if anything
     */
    Optional<Violation> runOutage(Stepper stepper) {
        Randomness random = world.seed().stream("swarm: outage");
        if (!random.chance(SHARE_WITH_OUTAGE)) {
            if (random.chance(SHARE_WITH_CUT_LINKS)) {
                return runWithCutLinks(stepper, random);
            }
            return random.chance(SHARE_WITH_WRONG_CLOCK) ? runWithWrongClock(stepper, random) : Optional.empty();
        }
        calmDown(stepper);
        return settle(stepper).or(() -> {
            List<SimReplica> correct = random.shuffled(cluster.correctReplicas());
            int count =
                    random.chance(0.6) ? 1 : random.between(1, cluster.config().f() + 1);
            correct.stream().limit(count).forEach(replica -> crash(replica, random.chance(0.5)));
            stepper.runUntil(world.now() + checker.toleranceNanos() + 2 * PERIOD_NANOS, () -> false);
            return settle(stepper);
        });
    }

    /** One replica keeps all its links. So many peers lose their other links that the cluster needs this hub. */
    private Optional<Violation> runWithCutLinks(Stepper stepper, Randomness random) {
        ClusterConfig config = cluster.config();
        int spare = config.n() - config.protocol().quorum(config.n());
        if (spare == 0) {
            return Optional.empty();
        }
        calmDown(stepper);
        return settle(stepper).or(() -> {
            SimReplica hub = random.shuffled(cluster.correctReplicas()).get(0);
            List<Peer> peers = random.shuffled(new Places(config)
                    .all().stream().filter(peer -> !peer.equals(hub.peer())).toList());
            world.note(Situation.ONLY_ONE_HEARS_ALL, hub.id(), "alone hears all others from now on");
            peers.subList(0, spare)
                    .forEach(deaf -> peers.forEach(other -> world.network().cut(other, deaf)));
            stepper.runUntil(world.now() + checker.toleranceNanos() * 3 / 2, () -> false);
            return report(hub).flatMap(HealthChecker::tooGoodForHub);
        });
    }

    /** One clock goes wrong while nobody calls, and is then set right again. */
    private Optional<Violation> runWithWrongClock(Stepper stepper, Randomness random) {
        ClusterConfig config = cluster.config();
        if (config.f() == 0) {
            return Optional.empty();
        }
        calmDown(stepper);
        return settle(stepper).or(() -> {
            SimReplica wrong = random.pick(cluster.correctReplicas());
            world.note(Situation.ONE_CLOCK_WRONG, wrong.id(), "has a wrong clock from now on");
            Duration right = wrong.wallClockOffset();
            wrong.setWallClockOffset(
                    right.plus(config.limits().period(Limit.MAX_CLOCK_SKEW).multipliedBy(random.chance(0.5) ? 3 : -3)));
            stepper.runUntil(world.now() + checker.toleranceNanos(), () -> false);
            // On a thin link, the time may still be queued behind the last proposals.
            stepper.runUntil(world.now() + world.network().queueNanos(new Places(config).all()), () -> false);
            Optional<Violation> unnoticed = reports()
                    .flatMap(report -> HealthChecker.tooGoodForClock(report, wrong.peer()).stream())
                    .findFirst();
            wrong.setWallClockOffset(right);
            return unnoticed.or(() -> settle(stepper));
        });
    }

    /** @param isNoticed whether its connections break. If its machine loses power, they only fall silent */
    private void crash(SimReplica replica, boolean isNoticed) {
        world.note("outage at the end", replica.id(), "is down from now on");
        replica.crash();
        if (isNoticed) {
            cluster.everybody().forEach(other -> world.network().disconnect(replica.peer(), other));
        }
    }

    private Optional<Violation> settle(Stepper stepper) {
        return stepper.poll(world, PERIOD_NANOS, TIMEOUT_NANOS, this::tooBad);
    }

    private Stream<HealthChecker.Report> reports() {
        return cluster.correctReplicas().stream().flatMap(replica -> report(replica).stream());
    }

    private Optional<Violation> tooBad() {
        return reports()
                .flatMap(report -> HealthChecker.tooBad(report, working(report)).stream())
                .findFirst();
    }

    /** A replica that has recovered from a fault works again, but its peers may rightly remember that it was wrong. */
    private List<Peer> working(HealthChecker.Report report) {
        List<Peer> caught = report.status().faulty().stream()
                .map(new Places(report.config())::of)
                .toList();
        if (cluster.recoveringReplicas().stream().map(SimReplica::peer).anyMatch(caught::contains)) {
            world.exempt(Exemption.CAUGHT_PEER);
        }
        Stream<SimReplica> recovered = cluster.recoveringReplicas().stream()
                .filter(replica -> !caught.contains(replica.peer()) && !rejoining.contains(replica.peer()))
                .filter(this::hasRightClock);
        return Stream.concat(cluster.correctReplicas().stream().filter(SimReplica::isUp), recovered)
                .map(SimReplica::peer)
                .toList();
    }

    private boolean hasRightClock(SimReplica replica) {
        long skew = cluster.config().limits().get(Limit.MAX_CLOCK_SKEW);
        return cluster.correctReplicas().stream()
                .allMatch(other -> other.wallClockOffset()
                                .minus(replica.wallClockOffset())
                                .abs()
                                .toMillis()
                        <= skew);
    }
}
