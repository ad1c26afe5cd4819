package dev.quorate.simulator.scenario;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Validation;
import dev.quorate.crypto.PublicKey;
import dev.quorate.simulator.byzantine.Adversary;
import dev.quorate.simulator.check.Invariants;
import dev.quorate.simulator.crypto.SimulatedBudget;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.journal.Journal;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.node.Outbox;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.NodeTiming;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Violation;
import dev.quorate.simulator.workload.SimService;
import dev.quorate.usig.UsigDurability;
import dev.quorate.usig.UsigIdentity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A simulated cluster that a test drives step by step:
 *
 * <pre>{@code
 * Scenario scenario = Scenario.pbft(4).played(0).start();
 * PlayedReplica primary = scenario.played(0);
 * Verified<Request> request = scenario.client(0).sign(1, "put x 5");
 * primary.send(primary.prePrepare(0, 1, PlayedReplica.batch(request)), 1, 2);
 * Valve lost = scenario.lose(Flow.of(Commit.class).to(3));
 * scenario.runFor(Duration.ofSeconds(1));
 * assertThat(scenario.executed(1)).containsExactly(request.message().id());
 * }</pre>
 *
 * <p>Links take a tenth of a millisecond, and keep the order. {@link #runFor} and {@link #runUntil} throw an
 * {@link AssertionError} as soon as a safety invariant such as agreement is broken. Linearizability, call order and
 * progress are for the test to assert. Not thread-safe.
 */
public final class Scenario {
    private static final int KEPT_EVENTS = 1_000;
    private static final int SHOWN_EVENTS = 60;

    private final World world;
    private final CoreFactory cores;
    private final Map<Integer, SimReplica> replicas = new TreeMap<>();
    private final Map<Integer, PlayedReplica> played = new TreeMap<>();
    private final List<ScriptedClient> clients = new ArrayList<>();
    private final List<Valve> valves = new ArrayList<>();
    private final Map<ReplicaId, List<RequestId>> executed = new TreeMap<>();
    /** For each epoch that a replica has been in. */
    private final Map<Long, MessageValidator> validators = new TreeMap<>();

    private Scenario(Builder builder) {
        Members all = Members.create(
                new Seed(builder.seed),
                builder.protocol,
                builder.signatures,
                builder.replicas,
                builder.spares,
                builder.clients,
                builder.limits,
                false);
        Members members =
                new Members(all.config().withVersions(builder.firstVersions()), all.replicas(), all.clients());
        world = new World(
                new Seed(builder.seed),
                members,
                new NodeTiming(0, 0, builder.longestSnapshot.toNanos(), 0),
                builder.cores,
                builder.services,
                new Journal(KEPT_EVENTS));
        world.skipSlowStart();
        world.network().setConditions(new LinkConditions(100_000, 0, 0, 1, 0, 0, 0));
        cores = builder.cores;
        validators.put(0L, validatorOf(members.config()));
        Set<ClientId> correct = new TreeSet<>();
        for (int i = 0; i < builder.clients; i++) {
            if (!builder.faultyClients.contains(i)) {
                correct.add(new ClientId(i));
            }
        }
        Invariants.of(members.config(), correct).forEach(world::check);
        world.observe(this::remember);
        world.network().intercept(this::intercept);
        for (int i = 0; i < builder.replicas + builder.spares; i++) {
            ReplicaId id = new ReplicaId(i);
            Optional.ofNullable(builder.usigs.get(i))
                    .ifPresent(durability -> world.usigs().set(id, durability));
            addReplica(i, builder.played.contains(i));
        }
        for (int i = 0; i < builder.clients; i++) {
            ClientId client = new ClientId(i);
            clients.add(new ScriptedClient(world, client, 1, correct.contains(client)));
            world.network().attach(new Peer.OfClient(client), clients.get(i));
        }
        if (builder.starting) {
            replicas.values().stream().limit(builder.replicas).forEach(SimReplica::start);
        }
    }

    private MessageValidator validatorOf(ClusterConfig config) {
        int machine = config.replicas().get(0).port() - 1;
        return cores.replica(
                        config,
                        world.members().replicas().get(machine),
                        new SimService(),
                        world.usigs().of(new ReplicaId(machine), config))
                .validator();
    }

    private void addReplica(int number, boolean isPlayed) {
        ReplicaId id = new ReplicaId(number);
        Peer peer = new Peer.OfReplica(id);
        Identity identity = world.members().replicas().get(number);
        if (isPlayed) {
            ReplicaCore core = ReplicaCore.create(
                    world.members().config(),
                    identity,
                    new SimService(),
                    Optional.of(world.usigs().of(id, world.members().config())));
            played.put(
                    number,
                    new PlayedReplica(
                            world.members().config(),
                            id,
                            identity,
                            core.sealer(),
                            world.network(),
                            validators.get(0L)));
            world.network().attach(peer, played.get(number));
        } else {
            Outbox outbox = Outbox.direct(world.network(), peer);
            replicas.put(number, new SimReplica(world, id, 0, config -> outbox, true));
            world.network().attach(peer, replicas.get(number));
        }
    }

    private void remember(Observation observation) {
        if (observation instanceof Observation.Executed e) {
            executed.computeIfAbsent(e.replica(), replica -> new ArrayList<>()).addAll(e.requests());
        } else if (observation instanceof Observation.Restarted restarted) {
            executed.remove(restarted.replica());
        } else if (observation instanceof Observation.InEpoch began) {
            validators.computeIfAbsent(began.config().epoch().code(), epoch -> validatorOf(began.config()));
        }
    }

    private boolean intercept(Packet packet, Peer to) {
        for (MessageValidator validator : validators.values()) {
            if (validator.validate(packet.frame(), packet.from()) instanceof Validation.Accepted accepted) {
                if (accepted.message().message() instanceof Reply reply
                        && !played.containsKey(reply.replica().value())) {
                    played.values().forEach(each -> each.overhear(reply));
                }
                return valves.stream()
                        .anyMatch(valve ->
                                valve.takes(packet, to, accepted.message().message()));
            }
        }
        return false;
    }

    /** Returns a builder for a PBFT cluster. */
    public static Builder pbft(int replicas) {
        return new Builder(Protocol.PBFT, replicas);
    }

    /** Returns a builder for a MinBFT cluster. */
    public static Builder minbft(int replicas) {
        return new Builder(Protocol.MINBFT, replicas);
    }

    // --- who takes part

    /** Returns a replica that the test controls. */
    public PlayedReplica played(int replica) {
        PlayedReplica found = played.get(replica);
        if (found == null) {
            throw new IllegalArgumentException("replica " + replica + " is not played: name it to played(…) before");
        }
        return found;
    }

    /** Returns a sealer that forges a replica's USIG certificates, starting at counter 1. */
    public Sealer withForgedUsig(int replica) {
        return Adversary.sealer(
                world.members().config(),
                replica,
                world.members().replicas().get(replica),
                SimulatedUsigs.forged(replica));
    }

    /** Returns a sealer that uses a clone of a replica's USIG. This exceeds the fault model, and serves to test detection. */
    public Sealer withClonedUsig(int replica) {
        return Adversary.sealer(
                world.members().config(),
                replica,
                identity(replica),
                world.usigs().cloneOf(new ReplicaId(replica)));
    }

    /** Starts a new generation of a played replica's USIG, which certifies its messages from now on. */
    public UsigIdentity renewUsig(int replica) {
        return world.usigs().renew(played(replica).id(), 1);
    }

    /** The budget of a replica's USIG. */
    SimulatedBudget budget(int replica) {
        return world.usigs().budget(replica(replica).id());
    }

    /** Gives a replica an unused USIG, for a switch from PBFT to MinBFT. */
    public UsigIdentity unusedUsig(int replica) {
        return world.usigs().unused(new ReplicaId(replica));
    }

    /** Before a replica starts: its USIG has so many UIs left, and gains as many in a second. */
    void limitUis(int replica, int uis) {
        world.usigs().block(new ReplicaId(replica));
        world.usigs().budget(new ReplicaId(replica)).limit(uis, world::now);
    }

    /** Returns a replica that runs the protocol itself. */
    public SimReplica replica(int replica) {
        SimReplica found = replicas.get(replica);
        if (found == null) {
            throw new IllegalArgumentException("replica " + replica + " is played, or does not exist");
        }
        return found;
    }

    /** Starts or restarts a replica with its current disk, and notifies the others. */
    public void restart(int replica) {
        SimReplica restarted = replica(replica);
        restarted.restart(true);
        for (int i = 0; i < world.members().config().n(); i++) {
            if (i != replica) {
                world.network().reconnect(restarted.peer(), new Peer.OfReplica(new ReplicaId(i)));
            }
        }
    }

    public ScriptedClient client(int client) {
        return clients.get(client);
    }

    // --- other configurations

    /** Opens another session with the key of a client, as a second process would. */
    public ScriptedClient secondSession(int client) {
        return client(client).another();
    }

    /** Returns the identity of a replica or spare. From now on, messages in its name do not count as forged. */
    public Identity identity(int replica) {
        world.show(new Observation.KeyShared(world.now(), new ReplicaId(replica)));
        return world.members().replicas().get(replica);
    }

    /** Returns the public key of a replica or spare. */
    public PublicKey keyOf(int replica) {
        return world.members().keyOf(replica);
    }

    /** Starts a spare replica for the first time, with the given configuration. */
    public void startSpare(int replica, ClusterConfig config) {
        replica(replica).give(config);
        replica(replica).start();
        for (Peer other : new Places(config).all()) {
            if (!other.equals(replica(replica).peer())) {
                world.network().reconnect(replica(replica).peer(), other);
            }
        }
    }

    /** Returns a replica's current configuration. */
    public ClusterConfig config(int replica) {
        return replica(replica).config().orElseThrow(() -> new AssertionError("replica " + replica + " is down"));
    }

    // --- what the network does

    /** Starts dropping these messages. */
    public Valve lose(Flow flow) {
        return add(new Valve(world.network(), flow, false));
    }

    /** Starts holding these messages back. */
    public Valve hold(Flow flow) {
        return add(new Valve(world.network(), flow, true));
    }

    /** Sets the conditions of all links. Initially, they are lossless and take 0.1 ms. */
    public void network(LinkConditions conditions) {
        world.network().setConditions(conditions);
    }

    private Valve add(Valve valve) {
        valves.add(valve);
        return valve;
    }

    // --- time

    /** The virtual time since the scenario began. */
    Duration elapsed() {
        return Duration.ofNanos(world.now());
    }

    /** Advances virtual time. */
    public Scenario runFor(Duration duration) {
        run(world.now() + duration.toNanos(), () -> false);
        return this;
    }

    /** Advances virtual time until the condition holds, and fails if that takes longer than {@code limit}. */
    public Scenario runUntil(BooleanSupplier condition, Duration limit) {
        if (!run(world.now() + limit.toNanos(), condition)) {
            throw new AssertionError("not so within " + limit + "\n" + report());
        }
        return this;
    }

    private boolean run(long untilNanos, BooleanSupplier condition) {
        boolean met = condition.getAsBoolean();
        while (!met && world.scheduler().step(untilNanos)) {
            requireSafe();
            met = condition.getAsBoolean();
        }
        requireSafe();
        return met;
    }

    // --- what there is to see

    /** Returns the configuration and all members' keys. */
    public Members members() {
        return world.members();
    }

    /** Returns the requests that a replica has executed, in order. */
    public List<RequestId> executed(int replica) {
        return List.copyOf(executed.getOrDefault(new ReplicaId(replica), List.of()));
    }

    /** Returns a replica's protocol status. */
    public ProtocolStatus status(int replica) {
        return replica(replica).status().orElseThrow(() -> new AssertionError("replica " + replica + " is down"));
    }

    /** Returns how often an event has occurred; see {@link dev.quorate.simulator.Coverage}. */
    public long count(String what) {
        return world.coverage().of(what);
    }

    /** Returns how often a coverage mark was reached. */
    public long count(Situation situation) {
        return world.coverage().ofMark(situation);
    }

    /** Returns how often replicas gave a notice of this type. */
    public long count(Class<? extends Notice> notice) {
        return world.coverage().ofNotices(notice);
    }

    /** Describes the most recent events, one per line. */
    public String report() {
        List<String> words = world.journal().lastInWords();
        return String.join("\n", words.subList(Math.max(0, words.size() - SHOWN_EVENTS), words.size()));
    }

    private void requireSafe() {
        Optional<Violation> violation = world.violation();
        if (violation.isPresent()) {
            throw new AssertionError(
                    violation.get().invariant() + ": " + violation.get().explanation() + "\n" + report());
        }
    }

    /** Configures a scenario. */
    public static final class Builder {
        private Optional<Versions> versions = Optional.empty();
        private final Protocol protocol;
        private final int replicas;
        private final Set<Integer> played = new TreeSet<>();
        private int spares;
        private int clients = 1;
        private final Set<Integer> faultyClients = new TreeSet<>();
        private long seed;
        /** Without a history, so that who falls behind needs a state: a script can have one. */
        private Limits limits = Limits.defaults().with(Limit.HISTORY_BYTES, 0);

        private String signatures = SimulatedSignatures.NAME;
        private CoreFactory cores = CoreFactory.PRODUCTION;
        private final Map<Integer, UsigDurability> usigs = new TreeMap<>();
        private Supplier<? extends ReplicatedService> services = SimService::new;
        private boolean hasOwnService;
        private Duration longestSnapshot = Duration.ZERO;
        private boolean starting = true;

        private Builder(Protocol protocol, int replicas) {
            this.protocol = protocol;
            this.replicas = replicas;
        }

        /** Sets the replicas that the test controls. The others run the protocol themselves. */
        public Builder played(int... ids) {
            for (int id : ids) {
                played.add(id);
            }
            return this;
        }

        /** Sets the number of spare replicas, which are not yet members and are numbered after them; none by default. */
        public Builder spares(int number) {
            spares = number;
            return this;
        }

        /** Sets the number of clients; 1 by default. */
        public Builder clients(int number) {
            clients = number;
            return this;
        }

        /** Marks clients as faulty, so that the checkers accept any request in their names. */
        public Builder faultyClients(int... ids) {
            for (int id : ids) {
                faultyClients.add(id);
            }
            return this;
        }

        /** Overrides a limit. */
        public Builder limit(Limit limit, int value) {
            limits = limits.with(limit, value);
            return this;
        }

        /** Sets the initial versions; by default the newest feature level, and the newest version of your {@link #service}. */
        public Builder versions(Versions first) {
            versions = Optional.of(first);
            return this;
        }

        /** The registers begin where a scenario can raise their version. */
        private Versions firstVersions() {
            return versions.orElseGet(() -> hasOwnService ? Versions.newest(services.get()) : Versions.newest(0));
        }

        /** Replaces the registers with another service. */
        public Builder service(Supplier<? extends ReplicatedService> factory) {
            services = factory;
            hasOwnService = true;
            return this;
        }

        /** Sets the seed from which keys are derived; 0 by default. */
        public Builder seed(long value) {
            seed = value;
            return this;
        }

        /** Replaces the simulated signature scheme. */
        public Builder signatures(String scheme) {
            signatures = scheme;
            return this;
        }

        /** Replaces the production state machines, to show that the scenario detects a bug. */
        public Builder cores(CoreFactory factory) {
            cores = factory;
            return this;
        }

        /** Sets the durability of all USIG counters; by default, it is drawn for each replica. */
        public Builder usigs(UsigDurability durability) {
            for (int i = 0; i < replicas; i++) {
                usigs.put(i, durability);
            }
            return this;
        }

        /** Sets the durability of one replica's USIG counter. */
        public Builder usig(int replica, UsigDurability durability) {
            usigs.put(replica, durability);
            return this;
        }

        /** Sets the longest time that writing a snapshot takes; zero by default. */
        public Builder snapshotsTakeUpTo(Duration longest) {
            longestSnapshot = longest;
            return this;
        }

        /** Lets the test start the replicas, one by one. */
        public Builder startedByHand() {
            starting = false;
            return this;
        }

        /** Creates the scenario, and starts its replicas unless {@link #startedByHand} was called. */
        public Scenario start() {
            return new Scenario(this);
        }
    }
}
