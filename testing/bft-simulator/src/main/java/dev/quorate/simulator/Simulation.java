package dev.quorate.simulator;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.MapService;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.check.ServiceCheck;
import dev.quorate.core.map.SharedWarnings;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.simulator.check.CallOrderChecker;
import dev.quorate.simulator.check.CheckpointRequestsChecker;
import dev.quorate.simulator.check.Invariants;
import dev.quorate.simulator.check.LinearizabilityChecker;
import dev.quorate.simulator.check.LocalReadsChecker;
import dev.quorate.simulator.check.ReceiptsChecker;
import dev.quorate.simulator.check.ReplayChecker;
import dev.quorate.simulator.check.ServiceModel;
import dev.quorate.simulator.check.ServiceWords;
import dev.quorate.simulator.check.WatchesChecker;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.determinism.DeterminismCheck;
import dev.quorate.simulator.determinism.Recording;
import dev.quorate.simulator.determinism.ReplaySubject;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.FeatureDraw;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.fault.Swarm;
import dev.quorate.simulator.incident.FlawedCode;
import dev.quorate.simulator.incident.Incident;
import dev.quorate.simulator.journal.Journal;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.ArbitraryHeuristics;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Violation;
import dev.quorate.simulator.workload.Application;
import dev.quorate.simulator.workload.SimService;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Simulates clusters that replicate a service, under faults drawn from a seed. In a test:
 *
 * <pre>{@code
 * Simulation simulation = Simulation.of(Counter::new, random -> Bytes.copyOf(new byte[] {(byte) random.below(10)}));
 * simulation.requireHolds(100);
 * }</pre>
 *
 * <p>The calls to your own service are then replayed, past its pending deadlines, in child JVMs with another clock, locale, time zone,
 * charset, environment and hash order. Any difference fails the run. The children get a deep copy of the service's factory; if
 * that fails, the {@link #remarks} say so.
 *
 * <p>Not thread-safe, but separate instances may run concurrently.
 */
public final class Simulation {
    private static final int KEPT_EVENTS = 400;

    /** This many seeds share their child JVMs, which bounds the calls kept in memory. */
    private static final int SEEDS_PER_GROUP = 25;

    /** A single run cannot share child JVMs, so a long loop over seeds would spend most of its time starting them. */
    private static final int SINGLE_RUNS_WITH_CHILDREN = 4;

    private final Supplier<? extends ReplicatedService> services;
    private final OperationGenerator operations;
    private final Set<String> logged = new ConcurrentSkipListSet<>();
    private final Set<Feature> forced = EnumSet.noneOf(Feature.class);
    private final Set<Feature> omitted = EnumSet.noneOf(Feature.class);
    private ServiceWords words = ServiceWords.BYTES;
    private Feature.Service service = Feature.Service.USERS;

    private Optional<Function<Bytes, Optional<Bytes>>> keys = Optional.empty();
    private Predicate<Bytes> reads = operation -> false;
    private Optional<OperationGenerator> faultyOperations = Optional.empty();
    private Protocol protocol = Protocol.PBFT;
    private OptionalInt replicas = OptionalInt.empty();
    private boolean mild;
    private String signatureScheme = SimulatedSignatures.NAME;
    private Reduction reduction = Reduction.NONE;
    private CoreFactory cores = CoreFactory.PRODUCTION;
    private Consumer<World> observer = world -> {};
    private Optional<Application> application = Optional.empty();
    private DeterminismCheck determinism;
    private boolean usesChildren = true;
    private long singleRuns;

    private Simulation(Supplier<? extends ReplicatedService> services, OperationGenerator operations) {
        this.services = services;
        this.operations = operations;
        this.determinism = new DeterminismCheck(services, services::get);
    }

    /** Creates a simulation of the built-in service, {@link SimService}. */
    public static Simulation ofRegisters() {
        Simulation registers = of(() -> new SimService(Integer.MAX_VALUE), SimService::randomOperation)
                .keys(SimService::keyOf)
                .reads(SimService::isRead)
                .operationsOfFaultyClients(SimService::faultyOperation);
        registers.service = Feature.Service.BUILT_IN;
        return registers;
    }

    /** Creates a simulation of an application and its processes, as {@code simulate --application} does. */
    public static Simulation ofApplication(Application application) {
        Simulation simulation =
                of(application::newService, application::nextOperation).reads(application::isRead);
        simulation.service = Feature.Service.APPLICATION;
        simulation.application = Optional.of(application);
        return simulation;
    }

    /**
     * Creates a simulation of your service, at its newest version, with a new cluster's feature level and call budget.
     *
     * @param services creates a service in its initial state whenever a replica starts; instances must share nothing
     * @param operations generates the clients' operations
     */
    public static Simulation of(Supplier<? extends ReplicatedService> services, OperationGenerator operations) {
        return new Simulation(services, operations);
    }

    /** Sets how reports describe operations and results. */
    public Simulation describedBy(ServiceWords words) {
        this.words = words;
        return this;
    }

    /** Sets how replays create and inspect the service. For internal use only. */
    public Simulation replayedAs(ReplaySubject subject) {
        this.determinism = new DeterminismCheck(services, subject);
        return this;
    }

    /** Starts no child JVMs. This saves a few seconds, but misses behaviour that differs between machines. */
    public Simulation inOneJvm() {
        this.usesChildren = false;
        return this;
    }

    /**
     * Enables a second linearizability check, which searches for any order of operations that explains the clients' histories. Use
     * it only if results depend on the operations alone, and not on the agreed time, random numbers or predictions.
     *
     * @param keyOf which part of the service's state an operation touches, or empty for one that may touch everything. If every
     *     operation has a key, operations on different keys must not influence each other.
     */
    public Simulation keys(Function<Bytes, Optional<Bytes>> keyOf) {
        this.keys = Optional.of(keyOf);
        return this;
    }

    /**
     * Sets which operations are read-only, and so skip consensus in runs with fast reads. By default, none are.
     *
     * <p>See {@link ReplicatedService#read}.
     */
    public Simulation reads(Predicate<Bytes> isRead) {
        this.reads = isRead;
        return this;
    }

    /**
     * Sets the operations that faulty clients send; by default, the same as for correct clients. With {@link #keys}, they must not
     * touch the correct clients' keys, because a faulty client's writes appear in no correct client's history. For that reason, runs
     * with faulty clients skip the second linearizability check unless this is set.
     */
    public Simulation operationsOfFaultyClients(OperationGenerator generator) {
        this.faultyOperations = Optional.of(generator);
        return this;
    }

    /** Sets the protocol; PBFT by default. */
    public Simulation protocol(Protocol protocol) {
        this.protocol = protocol;
        return this;
    }

    /** Sets the number of replicas; by default, it is drawn from the seed. */
    public Simulation replicas(int number) {
        this.replicas = OptionalInt.of(number);
        return this;
    }

    /**
     * Reconfigures the cluster several times in every run, changing replicas, clients, keys, administrators, limits and the
     * protocol. By default, few runs do. With {@link #ofRegisters}, some runs also raise the feature level and the service version.
     */
    public Simulation manyChanges() {
        return with(Feature.CHANGES);
    }

    /**
     * Draws only basic features. This omits unusual limits, lasting network faults, service faults, faults at protocol events,
     * strategies, slowdowns, upgrades, backups, health probes, earlier feature levels and, unless requested, maps.
     */
    public Simulation mild() {
        this.mild = true;
        return this;
    }

    /**
     * Runs the built-in service on a map in every run. Your own service runs on a map if it is a {@link MapService}.
     *
     * @throws IllegalStateException unless this simulation comes from {@link #ofRegisters}
     */
    public Simulation onMap() {
        if (service != Feature.Service.BUILT_IN) {
            throw new IllegalStateException("onMap is for ofRegisters: to simulate your own map, extend MapService");
        }
        return with(Feature.MAP);
    }

    /** Runs on a map as {@link #onMap} does, and lets correct clients also watch ranges of the map. */
    public Simulation withWatches() {
        return onMap().with(Feature.WATCHES);
    }

    /** Makes Byzantine members try to keep correct clients waiting in every run. */
    public Simulation withSlowdowns() {
        return with(Feature.SLOWDOWNS);
    }

    /**
     * Sends a poison request in every run, so that the replicas halt or diverge without a quorum. Their operators then restart,
     * recover or restore the cluster. These runs have no watches.
     *
     * @throws IllegalStateException unless this simulation comes from {@link #ofRegisters} or {@link #ofApplication}
     */
    public Simulation withOperators() {
        return with(Feature.OPERATORS);
    }

    /**
     * Enables these features and their prerequisites in every run whose cluster supports them.
     *
     * @throws IllegalStateException if a feature needs the simulator's own service, and this simulation has another
     */
    public Simulation with(Feature... features) {
        for (Feature feature : features) {
            if (!feature.appliesTo(service)) {
                throw new IllegalStateException(
                        "the feature " + feature.label() + " is for ofRegisters, the simulator's own service");
            }
            forced.add(feature);
            omitted.remove(feature);
        }
        return this;
    }

    /** Disables these features, and all that depend on them. */
    public Simulation without(Feature... features) {
        omitted.addAll(List.of(features));
        forced.removeAll(omitted);
        return this;
    }

    /** Sets the signature scheme. The default, {@link SimulatedSignatures}, is far faster than a real one. */
    public Simulation signatures(String scheme) {
        this.signatureScheme = scheme;
        return this;
    }

    /** Omits some of the faults, clients or operations that the seed draws. */
    public Simulation reduced(Reduction reduction) {
        this.reduction = reduction;
        return this;
    }

    /** Replaces the production state machines, in order to test the checkers. */
    public Simulation cores(CoreFactory cores) {
        this.cores = cores;
        return without(Feature.ARBITRARY_HEURISTICS); // Those would replace the state machines again.
    }

    /** Sets an observer that receives each run's {@code World} before the run begins. */
    public Simulation watchedBy(Consumer<World> observer) {
        this.observer = observer;
        return this;
    }

    /** Returns the plan that a seed draws, without running it. */
    public RunPlan plan(long seed) {
        RunPlan plan = Swarm.plan(new Seed(seed), featureDraw(), signatureScheme);
        return reduction.apply(
                application.map(own -> own.extend(new Seed(seed), plan)).orElse(plan));
    }

    /** The simulator's own service begins where upgrades can raise it. Any other one decides on its version and its map. */
    private FeatureDraw featureDraw() {
        if (service == Feature.Service.BUILT_IN) {
            return new FeatureDraw(service, Versions.newest(0), protocol, replicas, mild, forced, omitted);
        }
        ReplicatedService own = services.get();
        ServiceCheck.require(own);
        Set<Feature> always = EnumSet.copyOf(forced);
        Set<Feature> never = EnumSet.copyOf(omitted);
        (ForwardingService.unwrap(own) instanceof MapService ? always : never).add(Feature.MAP);
        return new FeatureDraw(service, Versions.newest(own), protocol, replicas, mild, always, never);
    }

    /**
     * Runs one seed. Only the first four seeds given to this method are replayed in child JVMs, so use
     * {@link #requireHolds(int)} for more.
     */
    public SimulationResult run(long seed) {
        SimulationResult result = runGroup(seed, 1, usesChildren && singleRuns++ < SINGLE_RUNS_WITH_CHILDREN);
        warnOnce(determinism.unchecked());
        return result;
    }

    /** Runs consecutive seeds. Returns a run that fails, or else the last. */
    private SimulationResult runGroup(long first, int seeds, boolean withChildren) {
        boolean isReplayed = service == Feature.Service.USERS;
        DeterminismCheck.Group group = determinism.newGroup(words, isReplayed && withChildren);
        List<SimulationResult> results = new ArrayList<>();
        for (int i = 0; i < seeds; i++) {
            SimulationResult result =
                    isReplayed ? runAndReplay(first + i, group) : run(first + i, UnaryOperator.identity());
            if (!result.holds()) {
                return result;
            }
            results.add(result);
        }
        return group.compare()
                .map(failure -> results.get(failure.run()).with(failure.violation()))
                .orElse(results.get(seeds - 1));
    }

    private SimulationResult runAndReplay(long seed, DeterminismCheck.Group group) {
        return SharedWarnings.during(logged, () -> {
            Recording recording = new Recording(reads);
            SimulationResult result =
                    simulate(seed, plan(seed), observer.andThen(world -> world.observe(recording::observe)));
            return result.holds() ? group.add(recording).map(result::with).orElse(result) : result;
        });
    }

    /** Runs a plan that a test has edited, to script what chance rarely draws. No command repeats such a run. */
    SimulationResult run(long seed, UnaryOperator<RunPlan> edit) {
        try {
            return SharedWarnings.during(logged, () -> simulate(seed, edit.apply(plan(seed)), observer));
        } finally {
            application.ifPresent(Application::stop);
        }
    }

    private SimulationResult simulate(long seed, RunPlan plan, Consumer<World> watcher) {
        CoreFactory machines = plan.has(Feature.ARBITRARY_HEURISTICS) ? new ArbitraryHeuristics(new Seed(seed)) : cores;
        Keyring keyring = new Keyring(machines, new Seed(seed), SignatureScheme.named(signatureScheme));
        if (plan.has(Feature.OPERATORS)) {
            Incident incident = application.isPresent() ? Incident.OF_APPLICATION : Incident.draw(new Seed(seed));
            FlawedCode code = new FlawedCode(incident, plan.service().hasTimersAndReceipts(), application);
            World world = world(new Seed(seed), plan, keyring, code::deployed);
            watcher.accept(world);
            new IncidentRun(world, keyring, plan, incident, code).execute(!mild);
            return result(world, plan, List.of());
        }
        Supplier<? extends ReplicatedService> deployed =
                () -> application.map(Application::deployedService).orElseGet(services);
        World world = world(new Seed(seed), plan, keyring, new RunServices(deployed, plan)::forReplica);
        List<Checker> checkers = checkers(world, plan);
        checkers.forEach(world::check);
        watcher.accept(world);
        SimCluster cluster =
                new SimCluster(world, keyring, plan, operations, reads, faultyOperations.orElse(operations));
        application.ifPresent(own -> own.start(world, plan, cluster.activeClients()));
        new Run(world, plan, cluster).execute(!mild);
        return result(world, plan, checkers);
    }

    /** Runs the seeds from 0 to {@code seeds - 1}; throws an {@link AssertionError} with the report of the first that fails. */
    public void requireHolds(int seeds) {
        for (long seed = 0; seed < seeds; seed += SEEDS_PER_GROUP) {
            runGroup(seed, (int) Math.min(SEEDS_PER_GROUP, seeds - seed), usesChildren)
                    .requireHolds();
        }
        warnOnce(remarks());
    }

    private void warnOnce(List<String> remarks) {
        for (String remark : remarks) {
            if (logged.add(remark)) {
                LoggerFactory.getLogger(Simulation.class).warn(remark);
            }
        }
    }

    /**
     * Returns what the runs so far have left untested, such as methods that never succeeded and timer handlers that never ran.
     * {@link #requireHolds(int)} logs these remarks.
     */
    public List<String> remarks() {
        return Stream.of(words.remarks(), determinism.untestedHandlers(), determinism.unchecked())
                .flatMap(List::stream)
                .toList();
    }

    private World world(Seed seed, RunPlan plan, Keyring keyring, Supplier<ReplicatedService> deployed) {
        int atFirst = plan.clients().size()
                + plan.byzantineClients()
                + (plan.changes().isEmpty() ? 0 : 1);
        boolean hasBackups = plan.has(Feature.BACKUPS);
        Members all = Members.create(
                seed,
                plan.protocol(),
                plan.signatureScheme(),
                plan.replicas(),
                plan.spares(),
                atFirst + plan.newClients() + (hasBackups ? 1 : 0),
                plan.limits(),
                plan.fastReads());
        List<ClientInfo> admitted = new ArrayList<>(all.config().clients().subList(0, atFirst));
        if (hasBackups) {
            ClientInfo last = all.config().clients().get(all.clients().size() - 1);
            admitted.add(new ClientInfo(last.id(), last.key(), true));
        }
        Members members = new Members(
                all.config().toBuilder().clients(admitted).build().withVersions(plan.versions()),
                all.replicas(),
                all.clients());
        return new World(seed, members, plan.timing(), keyring, deployed, new Journal(KEPT_EVENTS));
    }

    private List<Checker> checkers(World world, RunPlan plan) {
        Set<ClientId> correct = new TreeSet<>();
        for (int i = 0; i < plan.clients().size(); i++) {
            correct.add(new ClientId(i));
        }
        RunServices wrapped = new RunServices(services, plan);
        Supplier<ReplicatedService> faultless = wrapped::faultless;
        List<Checker> checkers = new ArrayList<>(Invariants.of(world.members().config(), correct));
        checkers.add(new CallOrderChecker());
        checkers.add(new ReceiptsChecker());
        if (plan.has(Feature.CHECKPOINT_REQUESTS)) {
            checkers.add(new CheckpointRequestsChecker());
        }
        wrapped.watched().ifPresent(watched -> checkers.add(new WatchesChecker(watched, plan.limits())));
        if (plan.has(Feature.LOCAL_READS)) {
            checkers.add(new LocalReadsChecker(faultless, plan.limits()));
        }
        checkers.add(new ReplayChecker(faultless, plan.limits(), words));
        // No history has migrations, or the ballast that spends a budget. Only the replay can explain their effects.
        boolean seesAllWrites = !plan.raisesVersions()
                && !plan.hasTightBudgets()
                && (plan.byzantineClients() + plan.newClients() == 0 || faultyOperations.isPresent());
        if (keys.isPresent() && seesAllWrites) {
            checkers.add(new LinearizabilityChecker<>(new ServiceModel(
                    faultless,
                    CallRules.of(world.members().config()),
                    keys.get(),
                    world.members().config().versions().service())));
        }
        return checkers;
    }

    private SimulationResult result(World world, RunPlan plan, List<Checker> checkers) {
        List<String> undecided = new ArrayList<>();
        checkers.forEach(checker -> undecided.addAll(checker.undecided()));
        Optional<Violation> violation = world.violation().map(found -> explained(found, checkers));
        boolean showsEvents = violation.isPresent()
                && (service != Feature.Service.USERS || checkers.stream().noneMatch(Checker::blamesService));
        return new SimulationResult(
                world.seed(),
                plan,
                reduction,
                violation,
                undecided,
                world.coverage(),
                world.now() / 1e9,
                world.journal().events(),
                world.journal().digest(),
                showsEvents ? world.journal().lastInWords() : List.of(),
                service != Feature.Service.USERS
                        ? command(world.seed(), plan)
                        : words.repeat(world.seed().value()));
    }

    /** If the service is to blame, the first operation that it answered wrongly says more than what followed. */
    private static Violation explained(Violation violation, List<Checker> checkers) {
        return checkers.stream()
                .filter(checker -> checker instanceof ReplayChecker)
                .flatMap(checker -> checker.finish().stream())
                .map(Violation::explanation)
                .filter(explanation -> !explanation.equals(violation.explanation()))
                .findFirst()
                .map(explanation -> new Violation(
                        violation.invariant(), explanation + System.lineSeparator() + "  " + violation.explanation()))
                .orElse(violation);
    }

    private String command(Seed seed, RunPlan plan) {
        StringBuilder command = new StringBuilder("tools/simulate/simulate --protocol ")
                .append(protocol.configName())
                .append(" --seed ")
                .append(seed);
        replicas.ifPresent(n -> command.append(" --replicas ").append(n));
        application.ifPresent(any -> command.append(" --application"));
        if (mild) {
            command.append(" --mild");
        }
        if (!forced.isEmpty()) {
            command.append(" --with ").append(Feature.labels(forced));
        }
        if (!omitted.isEmpty()) {
            command.append(" --without ").append(Feature.labels(omitted));
        }
        if (!plan.signatureScheme().equals(SimulatedSignatures.NAME)) {
            command.append(" --signatures ").append(plan.signatureScheme());
        }
        return command.append(reduction.options()).toString();
    }
}
