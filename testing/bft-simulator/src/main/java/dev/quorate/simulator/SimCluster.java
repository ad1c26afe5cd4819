package dev.quorate.simulator;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.byzantine.Adversary;
import dev.quorate.simulator.byzantine.Behaviour;
import dev.quorate.simulator.byzantine.ByzantineClient;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.byzantine.ClientStrategy;
import dev.quorate.simulator.byzantine.HalfBelieved;
import dev.quorate.simulator.byzantine.Loot;
import dev.quorate.simulator.byzantine.LyingOutboxes;
import dev.quorate.simulator.byzantine.ProposeMuch;
import dev.quorate.simulator.byzantine.Spells;
import dev.quorate.simulator.byzantine.StaleReads;
import dev.quorate.simulator.byzantine.Twins;
import dev.quorate.simulator.byzantine.WatchLies;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.fault.FaultyReplica;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.MapPlan;
import dev.quorate.simulator.fault.PlannedChange;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.node.Ending;
import dev.quorate.simulator.node.Outbox;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SimClient;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.workload.SimService;
import dev.quorate.usig.UsigDurability;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** The replicas and clients of one run, correct and faulty ones, as its plan says. */
final class SimCluster implements Operator.Machines {
    private static final long TWINS_PERIOD = 500_000_000;
    private final World world;
    private final Keyring keyring;
    private final RunPlan plan;
    private final OperationGenerator generator;
    private final OperationGenerator faultyGenerator;
    private final Loot loot = new Loot();
    private final Predicate<Bytes> reads;

    /** All replicas that run once; not those that run as twins. */
    private final Map<ReplicaId, SimReplica> replicas = new TreeMap<>();

    private final List<Twins> twins = new ArrayList<>();
    private final List<SimClient> clients = new ArrayList<>();
    private final Map<ClientId, LateClient> lateClients = new TreeMap<>();
    private final List<ByzantineClient> byzantineClients = new ArrayList<>();
    private final List<Peer> everybody = new ArrayList<>();
    private final List<SimReplica> correctReplicas;
    /** Without those that are not admitted any more. */
    private final List<SimClient> activeClients;
    /** Only in runs in which the configuration changes. */
    private Optional<Operator> operator = Optional.empty();

    private final Optional<BackupClient> backupClient;

    private ClusterConfig inForce;

    /** Whether the replicas that left with the last change, together with the faulty ones, were a quorum. */
    private boolean mayLoseState;

    private boolean tooManyWrongClocks;

    /** @param reads which operations change nothing */
    SimCluster(
            World world,
            Keyring keyring,
            RunPlan plan,
            OperationGenerator generator,
            Predicate<Bytes> reads,
            OperationGenerator faultyGenerator) {
        this.world = world;
        this.keyring = keyring;
        this.plan = plan;
        this.inForce = world.members().config();
        this.generator = plan.has(Feature.BULK_CALLS) ? SimService.withBulk(generator) : generator;
        this.reads = reads;
        this.faultyGenerator = plan.hasLargeRequests() ? large(faultyGenerator) : faultyGenerator;
        for (int i = 0; i < plan.replicas(); i++) {
            ReplicaId id = new ReplicaId(i);
            everybody.add(new Peer.OfReplica(id));
            Optional<FaultyReplica> faulty =
                    plan.faulty().stream().filter(f -> f.id().equals(id)).findFirst();
            addReplica(id, faulty);
        }
        for (int i = 0; i < plan.clients().size() + plan.byzantineClients(); i++) {
            everybody.add(new Peer.OfClient(new ClientId(i)));
            addClient(new ClientId(i));
        }
        for (int i = 0; i < plan.spares(); i++) {
            ReplicaId id = new ReplicaId(plan.replicas() + i);
            everybody.add(new Peer.OfReplica(id));
            addSingle(id, direct(id), true);
        }
        correctReplicas = replicas.values().stream()
                .filter(replica -> plan.faulty().stream().noneMatch(f -> f.id().equals(replica.id())))
                .toList();
        if (!plan.changes().isEmpty()) {
            ClientId id = new ClientId(plan.clients().size() + plan.byzantineClients());
            operator = Optional.of(new Operator(world, keyring, id, plan.replicas(), this, plan.hastyOperator()));
            everybody.add(operator.get().peer());
            world.network().attach(operator.get().peer(), operator.get());
            for (int i = 1; i <= plan.newClients(); i++) {
                LateClient client = new LateClient(world, new ClientId(id.value() + i), faultyGenerator);
                lateClients.put(new ClientId(id.value() + i), client);
                everybody.add(client.peer());
                world.network().attach(client.peer(), client);
            }
        }
        activeClients = new ArrayList<>(clients.subList(0, plan.activeClients()));
        backupClient = inForce.clients().stream()
                .filter(ClusterConfig.ClientInfo::mayBackUp)
                .findFirst()
                .map(client -> new BackupClient(world, client.id()));
        backupClient.ifPresent(client -> {
            everybody.add(client.peer());
            world.network().attach(client.peer(), client);
        });
    }

    /** Empty in a run without backups. */
    Optional<BackupClient> backupClient() {
        return backupClient;
    }

    /** Has the operator make one more change, if the run has one and it is done with the others. */
    void change(PlannedChange change) {
        operator.filter(Operator::isDone).ifPresent(one -> one.start(List.of(change)));
    }

    /** Some operations as long as may be, whatever they mean then: enough for one flood to fill a window. */
    private OperationGenerator large(OperationGenerator operations) {
        return random -> {
            Bytes operation = operations.next(random);
            return random.chance(0.2)
                    ? Bytes.wrap(
                            Arrays.copyOf(operation.toArray(), plan.limits().get(Limit.MAX_OPERATION_BYTES)))
                    : operation;
        };
    }

    private void addReplica(ReplicaId id, Optional<FaultyReplica> faulty) {
        FaultyReplica.Nature nature = faulty.map(FaultyReplica::nature).orElse(FaultyReplica.Nature.AMNESIC);
        switch (nature) {
            case TWINS -> addTwins(id);
            case BYZANTINE -> addSingle(id, byzantine(id, faulty.orElseThrow().kinds()), false);
            case AMNESIC, UNRELIABLE -> addSingle(id, direct(id), true);
            case VOLATILE -> {
                world.usigs().set(id, UsigDurability.VOLATILE);
                addSingle(id, direct(id), true);
            }
        }
        // A liar uses its counter beside its protocol, and does not wait for it.
        boolean lies = nature == FaultyReplica.Nature.TWINS || nature == FaultyReplica.Nature.BYZANTINE;
        if (!lies && hasSlowUsig(id)) {
            world.usigs().block(id);
        }
    }

    private boolean hasSlowUsig(ReplicaId id) {
        return plan.faults().stream()
                .anyMatch(fault -> fault.kind().delaysUis() && fault.group().contains(new Peer.OfReplica(id)));
    }

    /** Whether not more replicas are faulty than the cluster tolerates with that configuration, and somebody asks for something. */
    @Override
    public boolean tolerate(ClusterConfig next) {
        return faultyAmong(new Places(next).all()) <= next.f()
                && isAdmitted(next, operator.orElseThrow().id())
                && activeClients.stream().anyMatch(client -> isAdmitted(next, client.id()));
    }

    private long faultyAmong(List<Peer> members) {
        return members.stream().filter(this::isFaulty).count();
    }

    private boolean isFaulty(Peer member) {
        return plan.faulty().stream().anyMatch(faulty -> member.equals(new Peer.OfReplica(faulty.id())));
    }

    /**
     * Whether the last change has exceeded the fault model, and no correct replica has the state with which the epoch begins.
     * See docs/internals/epochs.md.
     */
    boolean hasLostState() {
        return mayLoseState
                && correctReplicas().stream()
                        .allMatch(replica -> replica.status()
                                .filter(status -> inForce.epoch().begin().isAfter(status.executed()))
                                .isPresent());
    }

    /** Whether a change has lowered f below the number of members that are faulty or ever have wrong clocks. */
    boolean hasTooManyWrongClocks() {
        return tooManyWrongClocks;
    }

    private long untrustedAmong(List<Peer> members) {
        return members.stream()
                .filter(member -> isFaulty(member) || plan.hasWrongClock(member))
                .count();
    }

    void stopWatchers() {
        clients.forEach(SimClient::stopWatching);
    }

    /** Stops waiting for each client that knows no correct member any more, or only stranded ones. Returns whether there was one. */
    boolean dismissStrandedClients() {
        List<SimClient> stranded = activeClients.stream()
                .filter(client -> client.config()
                        .filter(known -> leadsNowhere(known, guide -> !isStranded(guide)))
                        .isPresent())
                .toList();
        stranded.forEach(
                client -> world.note(Situation.CLIENT_STRANDED, client.id(), "knows no correct member any more"));
        return activeClients.removeAll(stranded);
    }

    /**
     * Restarts with the current configuration each correct replica that knows no other correct member any more, as
     * docs/operate/reconfiguration.md tells operators to. Returns whether there was one.
     */
    boolean restartStranded() {
        List<SimReplica> stranded =
                correctReplicas().stream().filter(this::isStranded).toList();
        for (SimReplica replica : stranded) {
            world.note(Situation.REPLICA_STRANDED, replica.id(), "knows no correct member any more");
            replica.crash(Ending.KILLED);
            replica.give(config());
            replica.restart(true);
            connect(replica.peer());
        }
        return !stranded.isEmpty();
    }

    private boolean isStranded(SimReplica replica) {
        return replica.config()
                .filter(known -> leadsNowhere(known, guide -> !guide.equals(replica)))
                .isPresent();
    }

    /** Whether a configuration is out of date, and names no correct replica that is still a member and can lead to the current one. */
    private boolean leadsNowhere(ClusterConfig known, Predicate<SimReplica> canGuide) {
        List<Peer> members = new Places(known).all();
        return !hasLostState()
                && known.epoch().number() < config().epoch().number()
                && correctReplicas().stream()
                        .noneMatch(other -> members.contains(other.peer()) && canGuide.test(other));
    }

    private static boolean isAdmitted(ClusterConfig config, ClientId id) {
        return config.clients().stream().anyMatch(client -> client.id().equals(id));
    }

    @Override
    public void enter(ClusterConfig config) {
        if (!config.epoch().equals(inForce.epoch())) {
            List<Peer> staying = new ArrayList<>(new Places(inForce).all());
            staying.retainAll(new Places(config).all());
            mayLoseState = inForce.n() - staying.size() + faultyAmong(staying)
                    >= inForce.protocol().quorum(inForce.n());
            tooManyWrongClocks |= untrustedAmong(new Places(config).all()) > config.f();
            inForce = config;
            if (plan.hastyOperator()) {
                handOut(config);
            }
        }
        activeClients.removeIf(client -> !isAdmitted(config, client.id()));
    }

    /** Some replicas find the new file at their next start, as in a folder that a correct replica keeps up to date. */
    private void handOut(ClusterConfig config) {
        if (correctReplicas().stream().anyMatch(replica -> replica.config().equals(Optional.of(config)))) {
            Randomness random = world.seed().stream("files", config.epoch().code());
            for (Peer member : new Places(config).all()) {
                replica(member).filter(replica -> random.chance(0.3)).ifPresent(replica -> replica.give(config));
            }
        }
    }

    @Override
    public void startReplica(int machine, ClusterConfig config) {
        SimReplica replica = replicas.get(new ReplicaId(machine));
        replica.give(config);
        replica.start();
        connect(replica.peer());
    }

    @Override
    public void startClient(ClientId client, ClusterConfig config) {
        lateClients.get(client).start(config);
    }

    private void addSingle(ReplicaId id, Function<ClusterConfig, Outbox> outbox, boolean correct) {
        SimReplica replica = new SimReplica(world, id, 0, outbox, correct);
        replica.setClockRate(id.value() < plan.replicas() ? plan.clockRates().get(id.value()) : 1);
        if (plan.service().map().filter(map -> map.inMemory().contains(id)).isPresent()) {
            replica.keepNothing();
        }
        replicas.put(id, replica);
        world.network().attach(replica.peer(), replica);
    }

    private Function<ClusterConfig, Outbox> direct(ReplicaId id) {
        Outbox outbox = Outbox.direct(world.network(), new Peer.OfReplica(id));
        return config -> outbox;
    }

    private Function<ClusterConfig, Outbox> byzantine(ReplicaId id, List<ByzantineKind> kinds) {
        Randomness random = world.seed().stream("byzantine", id.value());
        world.usigs().share(id);
        List<Behaviour> behaviours = new ArrayList<>();
        for (ByzantineKind kind : kinds) {
            world.coverage().count("byzantine replica: " + kind);
            Randomness own = world.seed().stream("byzantine: " + kind, id.value());
            Behaviour behaviour = kind.create(own);
            behaviours.add(plan.playsForTime() ? Spells.draw(own, plan.limits()).of(behaviour) : behaviour);
        }
        if (plan.fastReads()) {

            behaviours.add(new StaleReads());
        }
        if (plan.service().map().filter(MapPlan::watches).isPresent()) {
            behaviours.add(new WatchLies(world.seed().stream("lies to watches", id.value())));
        }
        if (plan.hasLargeRequests()) {
            behaviours.add(new ProposeMuch());
        }
        Identity identity = world.members().replicas().get(id.value());
        return new LyingOutboxes(
                world,
                () -> replicas.get(id),
                config -> new Adversary(config, id, keyring.in(config, identity), world.usigs(), loot, random),
                behaviours,
                !plan.hasStrategies());
    }

    private void addTwins(ReplicaId id) {
        world.coverage().count("byzantine replica: TWINS");
        world.usigs().share(id);
        Twins both = new Twins(world.scheduler(), world.seed().stream("twins", id.value()));
        both.set(twin(id, both, true), twin(id, both, false));
        twins.add(both);
        world.network().attach(new Peer.OfReplica(id), both);
    }

    private SimReplica twin(ReplicaId id, Twins both, boolean first) {
        Outbox outbox = both.outboxOf(first).apply(Outbox.direct(world.network(), new Peer.OfReplica(id)));
        return new SimReplica(world, id, first ? 0 : 1, config -> outbox, false);
    }

    private void addClient(ClientId id) {
        if (id.value() < plan.clients().size()) {
            SimClient client = new SimClient(
                    world, id, plan.clients().get(id.value()), generator, read -> plan.fastReads() && reads.test(read));
            if (plan.has(Feature.CHECKPOINT_REQUESTS)) {
                client.askForCheckpoints();
            }
            plan.service()
                    .map()
                    .filter(MapPlan::watches)
                    .flatMap(MapPlan::shape)
                    .ifPresent(client::watch);
            if (plan.has(Feature.LOCAL_READS)) {
                client.readLocally(reads);
            }
            if (plan.service().hasTimersAndReceipts()) {
                client.askForReceipts();
            }
            clients.add(client);
            world.network().attach(client.peer(), client);
            return;
        }
        ClientId victim = new ClientId(0);
        ByzantineClient client = new ByzantineClient(
                world,
                id,
                faultyGenerator,
                sealer(id, id.value()),
                sealer(id, victim.value()),
                sealer(victim, id.value()),
                new HalfBelieved(world.members(), id, world.seed()),
                loot,
                victim,
                LyingOutboxes.IDLE_NANOS);
        if (plan.playsForTime()) {
            client.playForTime();
        } else if (plan.hasSlowdowns()) {
            client.adopt(ClientStrategy.COMPLAINS);
        } else if (plan.hasStrategies()) {
            client.adoptStrategy();
        }
        byzantineClients.add(client);
        world.network().attach(new Peer.OfClient(id), client);
    }

    /** Seals in the name of {@code id} with the key of the client numbered {@code key}. */
    private Sealer sealer(ClientId id, int key) {
        return Adversary.sealer(
                world.members().config(), id.value(), world.members().clients().get(key), SimulatedUsigs.forged(0));
    }

    /** Starts everybody: the replicas at random times, the clients at once. */
    void start() {
        world.network().boundQueues(inForce);
        Randomness random = world.seed().stream("start");
        for (SimReplica replica : List.copyOf(replicas.values()).subList(0, replicas.size() - plan.spares())) {
            world.scheduler().after(random.between(0, plan.maxStartNanos()), () -> {
                replica.start();
                connect(replica.peer());
            });
        }
        twins.forEach(both -> both.start(TWINS_PERIOD));
        activeClients.forEach(SimClient::start);
        byzantineClients.subList(0, plan.activeByzantineClients()).forEach(ByzantineClient::start);
        operator.ifPresent(one -> one.start(plan.changes()));
    }

    private void connect(Peer started) {
        for (Peer other : everybody) {
            if (!other.equals(started)) {
                world.network().reconnect(started, other);
            }
        }
    }

    /** Stops the faulty clients, and the faulty replicas that do wrong on purpose. */
    void stopLiars() {
        List<Peer> liars = new ArrayList<>();
        plan.faulty().stream()
                .filter(replica -> replica.nature().lies())
                .forEach(replica -> liars.add(new Peer.OfReplica(replica.id())));
        byzantineClients.forEach(ByzantineClient::stop);
        for (Peer liar : liars) {
            replica(liar).ifPresent(SimReplica::crash);
            everybody.forEach(other -> world.network().cut(liar, other));
        }
    }

    List<Peer> everybody() {
        return everybody;
    }

    /** The replica to crash or pause; empty for twins and clients. */
    Optional<SimReplica> replica(Peer peer) {
        return peer instanceof Peer.OfReplica replica
                ? Optional.ofNullable(replicas.get(replica.id()))
                : Optional.empty();
    }

    /** Sets the clock of somebody's machine, by how much it is ahead; not of twins and faulty clients. */
    void setClock(Peer peer, Duration ahead) {
        replica(peer).ifPresent(replica -> replica.setWallClockOffset(ahead));
        if (peer instanceof Peer.OfClient client && client.id().value() < clients.size()) {
            clients.get(client.id().value()).setClock(ahead);
        }
    }

    /** The replicas that count as correct during the whole run: neither Byzantine nor such as forget, nor removed. */
    List<SimReplica> correctReplicas() {
        if (operator.isEmpty()) {
            return correctReplicas;
        }
        List<Peer> members = new Places(operator.get().config()).all();
        return correctReplicas.stream()
                .filter(replica -> members.contains(replica.peer()))
                .toList();
    }

    /**
     * The members that count among the f, but follow the protocol, run, and have no fault left. They have to recover by
     * themselves.
     */
    List<SimReplica> recoveringReplicas() {
        List<Peer> members = new Places(config()).all();
        return plan.faulty().stream()
                .filter(faulty -> !faulty.nature().lies())
                .flatMap(faulty -> replica(new Peer.OfReplica(faulty.id())).stream())
                .filter(replica -> replica.isUp() && members.contains(replica.peer()))
                .filter(replica -> !plan.staysImpaired(replica.peer()) && !isStranded(replica))
                .toList();
    }

    /** How many changes the operator has yet to see in effect. */
    int changesLeft() {
        return operator.map(Operator::changesLeft).orElse(0);
    }

    /** Whether only faulty replicas keep the operator from asking for its next change. */
    boolean isChangeHeldUpByFaulty() {
        List<ReplicaId> awaited = operator.map(Operator::heldUpBy).orElse(List.of());
        return !awaited.isEmpty() && awaited.stream().map(Peer.OfReplica::new).allMatch(this::isFaulty);
    }

    /** Whether all of them are in the same epoch, and none will follow. */
    boolean isSettled() {
        return operator.isEmpty()
                || (operator.get().isDone()
                        && correctReplicas().stream()
                                .allMatch(replica -> replica.config()
                                        .equals(Optional.of(operator.get().config()))));
    }

    /** The configuration in effect, as far as is known. */
    ClusterConfig config() {
        return operator.map(Operator::config).orElse(world.members().config());
    }

    /** The correct clients that do anything, as long as they are admitted. */
    List<SimClient> activeClients() {
        return activeClients;
    }

    /** How many results correct clients wait for, or will. */
    int requestsLeft() {
        int left = 0;
        for (SimClient client : activeClients) {
            left += client.requestsLeft();
        }
        for (LateClient client : lateClients.values()) {
            left += client.requestsLeft();
        }
        return left;
    }
}
