package dev.quorate.simulator;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Decision;
import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.check.CallOrderChecker;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.FaultInjector;
import dev.quorate.simulator.fault.FaultyReplica;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.incident.Exchange;
import dev.quorate.simulator.incident.FlawedCode;
import dev.quorate.simulator.incident.Incident;
import dev.quorate.simulator.incident.Parties;
import dev.quorate.simulator.incident.RevisedHistory;
import dev.quorate.simulator.incident.SplitWritesChecker;
import dev.quorate.simulator.incident.Workstation;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.workload.Application;
import dev.quorate.simulator.workload.SimService;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A {@link Run} in which the operators stop all replicas after the fault phase, and apply their remedy. The clients stay open. */
final class IncidentRun {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final int ATTEMPTS = 5;

    /** The longer one exceeds the life of a key's outcome. Only wall clocks jump by so much. */
    private static final List<Duration> OUTAGES =
            List.of(Duration.ofMinutes(30), Duration.ofHours(60).plusMinutes(30));

    private final World world;
    private final Keyring keyring;
    private final RunPlan plan;
    private final Incident incident;
    private final FlawedCode code;
    private final RevisedHistory history;
    private final SimCluster cluster;
    private final Randomness random;
    private final Duration outage;

    /** The newest configuration in which a correct replica has been. */
    private ClusterConfig newest;

    private Stepper time;
    private boolean probesHealth;

    IncidentRun(World world, Keyring keyring, RunPlan plan, Incident incident, FlawedCode code) {
        this.world = world;
        this.keyring = keyring;
        this.plan = plan;
        this.incident = incident;
        this.code = code;
        this.random = world.seed().stream("operators");
        this.outage = random.pick(OUTAGES);
        this.newest = world.members().config();
        this.history = new RevisedHistory(
                code,
                newest,
                IntStream.range(0, plan.clients().size())
                        .mapToObj(ClientId::new)
                        .collect(Collectors.toSet()));
        this.cluster = clusterIn(world, plan);
    }

    private SimCluster clusterIn(World place, RunPlan planned) {
        Predicate<Bytes> isRead =
                code.application().<Predicate<Bytes>>map(own -> own::isRead).orElse(SimService::isRead);
        Predicate<Bytes> isFastRead = operation -> planned.fastReads() && isRead.test(operation);
        Optional<OperationGenerator> calls = code.application().map(own -> own::nextOperation);
        place.check(new CallOrderChecker());
        return new SimCluster(
                place,
                keyring,
                planned,
                calls.orElse(incident.operations(place, planned)),
                isFastRead,
                calls.orElse(SimService::faultyOperation));
    }

    void execute(boolean probesHealth) {
        this.probesHealth = probesHealth;
        world.check(history);
        long liars = plan.faulty().stream()
                .filter(replica -> replica.nature().lies())
                .count();
        if (incident.splits() && SplitWritesChecker.appliesTo(newest, liars)) {
            world.check(new SplitWritesChecker(history::isRemedied));
        }
        world.expectSplit(at -> code.hasSplit(at) && !history.isRemedied());
        world.observe(observation -> {
            if (observation instanceof Observation.Began began
                    && Epoch.isBefore(
                            newest.epoch().code(), began.config().epoch().code())) {
                newest = began.config();
            }
        });
        code.application().ifPresent(own -> own.start(world, plan, cluster.activeClients()));
        new Run(world, plan, cluster).execute(probesHealth, this::intervene);
    }

    /** Returns whether this cluster goes on. */
    private boolean intervene(FaultInjector faults, Stepper stepper) {
        time = stepper;
        time.runUntil(world.now() + 3 * SECOND, code::hasStruck);
        code.application().ifPresent(Application::stop);
        faults.heal();
        faults.disarm();
        pass(random.skewed(MILLI, 300 * MILLI));
        if (code.hasStruck()) {
            world.exempt(Exemption.BAD_CALL);
            world.situations().reached(incident.splits() ? Situation.CALL_SPLITS : Situation.CALL_HALTS);
        }
        try (Workstation station = new Workstation(world, outage)) {
            try {
                return world.violation().isEmpty() && remedy(station);
            } catch (IOException | ConfigException e) {
                world.violated(Invariant.LIVENESS.violated("A correct party's command fails: " + station.inWords(e)));
                return false;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether this cluster goes on. */
    private boolean remedy(Workstation station) throws IOException {
        for (int attempt = 1; ; attempt++) {
            stopAll();
            Exchange exchange = new Exchange(world, station, newest);
            List<SimReplica> honest =
                    replicasOf(cluster).stream().filter(SimReplica::isWatched).toList();
            exchange.collect(honest, this::isFaulty);
            for (SimReplica liar :
                    faulty(FaultyReplica.Nature.BYZANTINE).stream().limit(1).toList()) {
                exchange.addLie(liar);
            }
            if (code.hasSplit(exchange.merged().stable())) {
                world.note(Situation.SPLIT_ENDED, "operator", "finds one side of the split in a stable checkpoint");
                if (!exchange.findStateOfSplit(code, honest, this::isFaulty)) {
                    world.exempt(Exemption.SPLIT_STATE_LOST);
                    return false;
                }
            }
            Parties parties = new Parties(world, station, exchange, code);
            try {
                parties.examine();
            } catch (ConfigException e) {
                if (attempt == ATTEMPTS || !exchange.merged().hasEpochEnded()) {
                    throw e;
                }
                replicasOf(cluster).forEach(this::start);
                pass(SECOND);
                continue;
            }
            history.judgeResults().ifPresent(world::violated);
            switch (incident.remedy()) {
                case RESTART -> restart(exchange);
                case RECOVER -> recover(parties, exchange);
                case RESTORE -> restore(parties);
            }
            return incident.remedy() != Incident.Remedy.RESTORE
                    && world.violation().isEmpty();
        }
    }

    private void stopAll() {
        for (SimReplica replica : random.shuffled(replicasOf(cluster))) {
            if (random.chance(0.3)) {
                replica.close();
            } else {
                replica.crash();
            }
            pass(random.between(0, 20 * MILLI));
        }
        pass(random.between(300 * MILLI, SECOND));
        for (SimReplica replica : replicasOf(cluster)) {
            replica.crash();
            othersThan(replica).forEach(other -> world.network().disconnect(replica.peer(), other));
        }
    }

    private void restart(Exchange exchange) throws IOException {
        code.correctAfter(SequenceNumber.ZERO);
        for (SimReplica replica : faulty(FaultyReplica.Nature.AMNESIC)) {
            exchange.seed(replica);
            replica.give(exchange.config());
        }
        skipOutage(cluster);
        startAmidCrashes(replicasOf(cluster));
    }

    private void recover(Parties parties, Exchange exchange) throws IOException {
        Decision decision = parties.decide(incident, plan.activeClients() > 1);
        history.revise(parties.revision(), Optional.of(decision)).ifPresent(world::violated);
        world.exempt(Exemption.REVISED_RESULTS);
        world.exempt(Exemption.BOUND_TO_DECISION);
        int quorum = newest.protocol().quorum(newest.n());
        List<SimReplica> needed = random.shuffled(cluster.correctReplicas()).subList(0, quorum);
        List<SimReplica> bound = new ArrayList<>();
        List<SimReplica> others = new ArrayList<>();
        for (SimReplica replica : replicasOf(cluster)) {
            boolean takesPart = needed.contains(replica) || (exchange.hasFileOf(replica) && random.chance(0.6));
            (takesPart && parties.carryOut(decision, replica) ? bound : others).add(replica);
            replica.give(exchange.config());
        }
        skipOutage(cluster);
        world.network().setConditions(plan.healed());
        startAmidCrashes(bound);
        if (!time.runUntil(
                world.now() + 20 * SECOND,
                () -> !decision.end().isAfter(newest.epoch().begin()))) {
            world.violated(Invariant.LIVENESS.violated(
                    "A quorum of correct parties has carried out the decision, but its epoch does not end."));
        }
        cluster.activeClients()
                .removeIf(client ->
                        decision.terms().revoked().contains(client.id().value()));
        for (SimReplica replica : others) {
            if (faulty(FaultyReplica.Nature.AMNESIC).contains(replica) && random.chance(0.5)) {
                exchange.seed(replica);
            }
            replica.give(newest);
        }
        startAmidCrashes(others);
        pass(random.between(0, SECOND)); // The new sessions of the last round might evict those that have stayed open.
        code.application()
                .ifPresent(own -> own.onRecovered(parties.revision().lastUnchanged(), cluster.activeClients()));
    }

    /** The new cluster has another id, so it gets a world of its own. Its clients repeat the old keys, under the same faults. */
    private void restore(Parties parties) throws IOException {
        Parties.Restored restored = parties.restore();
        history.revise(parties.revision(), Optional.empty()).ifPresent(world::violated);
        if (world.violation().isPresent()) {
            return;
        }
        world.exempt(Exemption.REVISED_RESULTS);
        world.note(Situation.CLUSTER_RESTORED, "operator", "restores the cluster, whose virtual time starts over");
        Members members = new Members(
                restored.config(), world.members().replicas(), world.members().clients());
        World next = new World(world.seed(), members, plan.timing(), keyring, code::deployed, world.journal());
        next.advanceWallClocks(world.skippedNanos());
        history.checkersOf(restored.config()).forEach(next::check);
        // The end of such a fault would set its clock back to before the outage.
        RunPlan again = plan.with(draft -> draft.faults = plan.faults().stream()
                .filter(fault -> fault.kind() != Fault.Kind.WRONG_CLOCK)
                .toList());
        SimCluster successor = clusterIn(next, again);
        for (SimReplica replica : replicasOf(successor)) {
            Workstation.copy(restored.folder().storeDirectory(replica.id().value()), replica.disk());
        }
        skipOutage(successor);
        Run run = new Run(next, again, successor);
        Epoch first = restored.config().epoch();
        next.show(new Observation.CheckpointTaken(0, new ReplicaId(0), first.begin(), first.state()));
        run.execute(probesHealth);
        world.coverage().judgements().include(next.coverage().judgements());
        next.violation().ifPresent(world::violated);
    }

    private void startAmidCrashes(List<SimReplica> replicas) {
        for (SimReplica replica : random.shuffled(replicas)) {
            if (random.chance(0.3)) {
                replica.disk().crashAfter(random.below(20));
            }
            start(replica);
            pass(random.skewed(MILLI / 10, 100 * MILLI));
            if (random.chance(0.2)) {
                random.pick(replicas).crash();
            }
        }
        for (SimReplica replica : replicas) {
            replica.disk().crashNever();
            start(replica);
        }
    }

    private void start(SimReplica replica) {
        if (!replica.isUp()) {
            replica.restart(true);
            othersThan(replica).forEach(other -> world.network().reconnect(replica.peer(), other));
        }
    }

    private void skipOutage(SimCluster machines) {
        replicasOf(machines).forEach(replica -> replica.setWallClockOffset(outage));
    }

    private void pass(long nanos) {
        time.runUntil(world.now() + nanos, () -> false);
    }

    private Stream<Peer> othersThan(SimReplica replica) {
        return cluster.everybody().stream().filter(other -> !other.equals(replica.peer()));
    }

    private static List<SimReplica> replicasOf(SimCluster machines) {
        return machines.everybody().stream()
                .flatMap(peer -> machines.replica(peer).stream())
                .toList();
    }

    private boolean isFaulty(SimReplica replica) {
        return !cluster.correctReplicas().contains(replica);
    }

    private List<SimReplica> faulty(FaultyReplica.Nature nature) {
        return plan.faulty().stream()
                .filter(replica -> replica.nature() == nature)
                .flatMap(replica -> cluster.replica(new Peer.OfReplica(replica.id())).stream())
                .toList();
    }
}
