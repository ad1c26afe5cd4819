package dev.quorate.simulator.steady;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Message;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.simulator.byzantine.Adversary;
import dev.quorate.simulator.byzantine.Behaviour;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.byzantine.Loot;
import dev.quorate.simulator.byzantine.LyingOutboxes;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.journal.Journal;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Ending;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.node.Outbox;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.NodeTiming;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Violation;
import dev.quorate.usig.UsigDurability;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Production's replicas and clients at the newest level, for one measurement. No checker watches them, which saves time. */
final class Testbed {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000 * MILLI;

    /** The measurement begins at this time. */
    static final long WARM_NANOS = 400 * MILLI;

    /** All replicas have started by then, and the clients begin. */
    static final long STARTED_NANOS = 100 * MILLI;

    /** A cluster has so many more clients than its workload. */
    static final int FAULTY_CLIENTS = 2;

    private final World world;
    private final Workload workload;
    private final LinkModel links;
    private final List<SimReplica> replicas = new ArrayList<>();
    private final List<Caller> callers = new ArrayList<>();
    private final List<Peer> everybody = new ArrayList<>();
    private final List<FaultyClient> faultyClients = new ArrayList<>();
    private final Map<ReplicaId, LyingOutboxes> liars = new TreeMap<>();

    /** How many views each correct replica has entered. */
    private final Map<ReplicaId, Integer> views = new TreeMap<>();
    /** How many complaints of correct clients the {@link #witness} has accepted. */
    private int complaints;

    private boolean areLiarsImpatient;

    private final class Cores implements CoreFactory {
        @Override
        public ReplicaCore replica(
                ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
            ReplicaCore core = PRODUCTION.replica(config, identity, service, usig);
            return areLiarsImpatient && liars.containsKey(core.id()) ? Impatient.of(core) : core;
        }
    }

    Testbed(Setting setting, Workload workload) {
        this(
                new Seed(setting.seed()),
                members(setting, workload),
                workload,
                workload.calls() == Workload.Calls.CHECKPOINTS
                        ? BlankResults.OnMap::new
                        : () -> new BlankResults(workload.resultBytes()));
    }

    Testbed(Seed seed, Members members, Workload workload, Supplier<ReplicatedService> services) {
        this.workload = workload;
        this.world = new World(seed, members, NodeTiming.usual(), new Cores(), services, new Journal(1));
        this.links = new LinkModel(world, workload);
        for (int i = 0; i < members.config().n(); i++) {
            addReplica(new ReplicaId(i));
        }
        long firstSession = 1 + 1_000L * Math.floorMod(seed.value() - 1, 1_000);
        for (int i = 0; i < workload.clients(); i++) {
            // With equal session ids, all clients would get their large results from the same replica.
            callers.add(new Caller(world, new ClientId(i), firstSession + i, workload, links));
            attach(new Peer.OfClient(new ClientId(i)), callers.get(i));
        }
        for (int i = 0; i < FAULTY_CLIENTS; i++) {
            ClientId id = new ClientId(workload.clients() + i);
            faultyClients.add(new FaultyClient(this, world, id));
            attach(new Peer.OfClient(id), faultyClients.get(i));
        }
        onNotice(this::count);
    }

    private void count(SimReplica replica, Notice notice) {
        if (notice instanceof Notice.ViewEntered && !liars.containsKey(replica.id())) {
            views.merge(replica.id(), 1, Integer::sum);
        } else if (replica.equals(witness()) && notice instanceof Notice.ClientComplains complaint) {
            complaints += isFaulty(complaint.client()) ? 0 : 1;
        }
    }

    private boolean isFaulty(ClientId client) {
        return client.value() >= callers.size();
    }

    private static Members members(Setting setting, Workload workload) {
        return Members.create(
                new Seed(setting.seed()),
                setting.protocol(),
                SimulatedSignatures.NAME,
                setting.replicas(),
                workload.clients() + FAULTY_CLIENTS,
                workload.limits().apply(setting.limits()).ofNewCluster(setting.replicas(), Versions.newest(0)),
                workload.calls() == Workload.Calls.FAST_READS || workload.calls() == Workload.Calls.ORDERED_READS);
    }

    private void addReplica(ReplicaId id) {
        world.usigs().set(id, workload.uiMillis() > 0 ? UsigDurability.DURABLE : UsigDurability.LOG);
        if (workload.uiMillis() > 0) {
            world.usigs().block(id);
            world.usigs().setUiMillis(id, workload.uiMillis());
        }
        Outbox direct = Outbox.direct(world.network(), new Peer.OfReplica(id));
        SimReplica replica = new SimReplica(
                world, id, 0, config -> liars.containsKey(id) ? liars.get(id).apply(config) : direct, false);
        replicas.add(replica);
        attach(replica.peer(), replica);
    }

    private void attach(Peer peer, SimNetwork.Node node) {
        everybody.add(peer);
        links.attach(peer, node);
    }

    void start() {
        Randomness random = world.seed().stream("start");
        replicas.forEach(replica -> after(random.between(0, STARTED_NANOS - 1), replica::start));
        after(STARTED_NANOS, () -> {
            callers.forEach(Caller::callLater);
            for (int loops = 1; loops < workload.pipeline(); loops++) {
                callers.get(0).callLater();
            }
        });
    }

    /** Runs until the condition holds, or at most until the deadline. */
    void runUntil(long deadlineNanos, BooleanSupplier condition) {
        boolean goesOn = true;
        while (goesOn && !condition.getAsBoolean()) {
            goesOn = world.scheduler().step(deadlineNanos) && world.violation().isEmpty();
        }
        if (world.violation().isPresent() || world.coverage().ofMark(Situation.REPLICA_STOPPED) > 0) {
            throw new IllegalStateException(
                    world.violation().map(Violation::explanation).orElse("a replica has stopped"));
        }
    }

    /** Starts everybody, and runs to the end. */
    Measurement measure(int seconds) {
        start();
        runUntil(WARM_NANOS + seconds * SECOND, () -> false);
        List<Double> rates = callers.stream()
                .map(caller -> (double) caller.completed() / seconds)
                .toList();
        Map<Figure, Double> figures = totals();
        figures.put(Figure.DELAY, (double) workload.linkMillis());
        figures.put(Figure.SECONDS, (double) seconds);
        figures.put(Figure.RATE, rates.stream().mapToDouble(rate -> rate).sum());
        figures.put(Figure.FAILED, callers.stream().mapToDouble(Caller::failed).sum());
        return new Measurement(callers.size() + " x " + workload.requestBytes() + " B", figures, rates);
    }

    /** The figures that cover the whole run, including its warm-up. */
    Map<Figure, Double> totals() {
        int viewChanges = views.values().stream().reduce(0, Math::max);
        long longestWait =
                callers.stream().mapToLong(Caller::longestWaitNanos).max().orElseThrow() / MILLI;
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        figures.put(Figure.REPLICAS, (double) replicas.size());
        figures.put(Figure.LONGEST_WAIT, (double) longestWait);
        figures.put(Figure.VIEWS, (double) viewChanges);
        figures.put(Figure.ROTATION, 60.0 * SECOND * Math.max(0, viewChanges - config().f()) / world.now());
        figures.put(Figure.COMPLAINTS, (double) complaints);
        return figures;
    }

    // --- what cases use, before the start

    World world() {
        return world;
    }

    List<SimReplica> replicas() {
        return replicas;
    }

    List<Caller> callers() {
        return callers;
    }

    List<Peer> othersThan(Peer one) {
        return everybody.stream().filter(other -> !other.equals(one)).toList();
    }

    LinkModel links() {
        return links;
    }

    FaultyClient faultyClient() {
        return faultyClients.get(0);
    }

    /** For requests that must not evict the first one's sessions. */
    FaultyClient secondFaultyClient() {
        return faultyClients.get(1);
    }

    /** Replaces the faulty client with a correct one that is not measured. */
    void addNeighbour(Attack.Bulk bulk) {
        ClientId id = new ClientId(callers.size());
        List<Caller> sessions = new ArrayList<>();
        for (int session = 1; session <= bulk.sessions(); session++) {
            Caller caller = new Caller(world, id, session, workload, links);
            caller.setRequestBytes(bulk.bytes());
            caller.setPauseNanos(bulk.pauseNanos());
            after(WARM_NANOS, caller::callLater);
            sessions.add(caller);
        }
        links.attach(
                new Peer.OfClient(id),
                (packet, sentAtNanos) -> sessions.forEach(session -> session.receive(packet, sentAtNanos)));
    }

    ClusterConfig config() {
        return world.members().config();
    }

    /** The last replica, which no case corrupts. */
    SimReplica witness() {
        return replicas.getLast();
    }

    /** The id of the current primary. */
    int primary() {
        return witness().status().map(status -> status.primary().value()).orElse(0);
    }

    /** Makes a replica faulty from its start on. */
    void corrupt(int replica, Behaviour... behaviours) {
        ReplicaId id = new ReplicaId(replica);
        Identity identity = world.members().replicas().get(replica);
        Randomness random = world.seed().stream("byzantine", replica);
        world.usigs().share(id);
        liars.put(
                id,
                new LyingOutboxes(
                        world,
                        () -> replicas.get(replica),
                        config -> new Adversary(config, id, identity, world.usigs(), new Loot(), random),
                        List.of(behaviours),
                        false));
    }

    /** Rejoins in every epoch, and as the primary ignores the delay for repetitions. */
    Behaviour spin() {
        areLiarsImpatient = true;
        return behaviour(ByzantineKind.REJOINS);
    }

    /** A behaviour of that kind. */
    Behaviour behaviour(ByzantineKind kind) {
        return kind.create(world.seed().stream("byzantine: " + kind));
    }

    /** Stops a replica when the measurement begins. Its connections stay open. */
    void hang(int replica) {
        after(WARM_NANOS, () -> replicas.get(replica).crash(Ending.KILLED));
    }

    /** Stops a replica when the measurement begins, and breaks its connections. */
    void kill(int replica) {
        hang(replica);
        Peer killed = replicas.get(replica).peer();
        after(
                WARM_NANOS,
                () -> othersThan(killed).forEach(other -> world.network().disconnect(killed, other)));
    }

    /** Each snapshot keeps a service from executing for so long. */
    void holdUpServicesAtCheckpoints(long nanos) {
        int interval = config().limits().get(Limit.CHECKPOINT_INTERVAL);
        onNotice((replica, notice) -> {
            if (notice instanceof Notice.BatchScheduled batch
                    && batch.sequenceNumber().value() % interval == 0) {
                replica.hangService();
                after(nanos, replica::resumeService);
            }
        });
    }

    /** A batch takes the service one of these times, in turns of twelve seconds. */
    void alternateServiceTime(int millis, int otherMillis) {
        onNotice((replica, notice) -> {
            if (notice instanceof Notice.BatchScheduled batch
                    && !batch.requests().isEmpty()) {
                replica.hangService();
                after((world.now() / (12 * SECOND) % 2 == 0 ? millis : otherMillis) * MILLI, replica::resumeService);
            }
        });
    }

    void after(long nanos, Runnable step) {
        world.scheduler().after(nanos, step);
    }

    /** Repeats a step from the beginning of the measurement on. */
    void every(long nanos, Runnable step) {
        after(WARM_NANOS, () -> repeat(nanos, step));
    }

    private void repeat(long nanos, Runnable step) {
        step.run();
        after(nanos, () -> repeat(nanos, step));
    }

    void onAcceptedFromFaultyClient(Consumer<Message> listener) {
        world.journal().listen(event -> {
            if (event instanceof SimEvent.Delivered delivered
                    && delivered.from() instanceof Peer.OfClient client
                    && isFaulty(client.id())
                    && delivered.validation() instanceof Validation.Accepted accepted) {
                listener.accept(accepted.message().message());
            }
        });
    }

    void onNotice(BiConsumer<SimReplica, Notice> listener) {
        world.journal().listen(event -> {
            if (event instanceof SimEvent.Noticed noticed) {
                listener.accept(replicas.get(noticed.replica().value()), noticed.notice());
            }
        });
    }
}
