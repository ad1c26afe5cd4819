package dev.quorate.simulator.node;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.Coverage;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.journal.Journal;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.kernel.Scheduler;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.NodeTiming;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Occasions;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Violation;
import dev.quorate.simulator.situation.Situations;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** What all nodes of one run share: time, network, journal, and who watches. Not thread-safe. */
public final class World {
    private final Seed seed;
    private final Members members;
    private final NodeTiming timing;
    private final CoreFactory cores;
    private final SimulatedUsigs usigs;
    private final WorkTimes workTimes;
    private final Set<RequestId> changes = new HashSet<>();
    private final Supplier<? extends ReplicatedService> services;
    private final Scheduler scheduler = new Scheduler();
    private final Journal journal;
    private final SimNetwork network;
    private final Coverage coverage = new Coverage();
    private final Situations situations;
    private final ValidatedFrames validatedFrames = new ValidatedFrames();
    private final List<Checker> checkers = new ArrayList<>();
    private final List<Consumer<Observation>> observers = new ArrayList<>();
    private final List<BiConsumer<ReplicaId, Notice>> noticeListeners = new ArrayList<>();
    private final List<BiConsumer<Peer, Peer>> handlingListeners = new ArrayList<>();

    private final Set<Invariant> ignored = EnumSet.noneOf(Invariant.class);
    private boolean skipsSlowStart;
    private long skippedNanos;
    private Violation violation;
    private Predicate<SequenceNumber> isSplit = at -> false;

    public World(
            Seed seed,
            Members members,
            NodeTiming timing,
            CoreFactory cores,
            Supplier<? extends ReplicatedService> services,
            Journal journal) {
        this.seed = seed;
        this.members = members;
        this.timing = timing;
        this.workTimes = new WorkTimes(timing::nanosOf);
        this.cores = cores;
        this.usigs = new SimulatedUsigs(members.replicas().size(), seed.stream("usigs"));
        this.services = services;
        this.journal = journal;
        this.situations = new Situations(coverage, members.config());
        journal.listen(situations::journaled);
        observers.add(situations::observe);
        observers.add(new Occasions(coverage.judgements())::observe);
        noticeListeners.add(situations::noticed);
        this.network = new SimNetwork(
                scheduler,
                journal,
                seed,
                members.replicas().size(),
                members.clients().size());
    }

    public Seed seed() {
        return seed;
    }

    /** The requests that are for the replicas themselves: no service gets to see them. */
    public Set<RequestId> changes() {
        return changes;
    }

    /** The replicas' trusted counters. */
    public SimulatedUsigs usigs() {
        return usigs;
    }

    public Members members() {
        return members;
    }

    public NodeTiming timing() {
        return timing;
    }

    /** For scripts, which need several calls of a client in flight from the start. */
    public void skipSlowStart() {
        skipsSlowStart = true;
    }

    /** The event as a replica's protocol gets it. */
    Event adapt(Event event) {
        if (!skipsSlowStart || !(event instanceof Event.Recovered memory)) {
            return event;
        }
        Map<ClientId, Carryover.Usage> instant = new TreeMap<>();
        members.config()
                .clients()
                .forEach(client -> instant.put(
                        client.id(), new Carryover.Usage(new Carryover.Mean(0, 1), 0, Integer.MAX_VALUE, 0, 0)));
        Carryover own = memory.carryover();
        return memory.with(new Carryover(
                own.timing(),
                own.judging(),
                own.coolDown(),
                own.ends(),
                own.epochsWithLaggard(),
                own.chunks(),
                own.expired(),
                own.credits(),
                instant));
    }

    public WorkTimes workTimes() {
        return workTimes;
    }

    public CoreFactory cores() {
        return cores;
    }

    ReplicatedService newService() {
        return services.get();
    }

    public Scheduler scheduler() {
        return scheduler;
    }

    public Journal journal() {
        return journal;
    }

    public SimNetwork network() {
        return network;
    }

    public Coverage coverage() {
        return coverage;
    }

    public Situations situations() {
        return situations;
    }

    ValidatedFrames validatedFrames() {
        return validatedFrames;
    }

    public long now() {
        return scheduler.now();
    }

    /** What a replica's wall clock shows if it is exact. */
    public long wallClockMillis() {
        return SimReplica.WALL_CLOCK_AT_START + (now() + skippedNanos) / 1_000_000;
    }

    /** Sets the wall clocks of all replicas forward. No virtual time passes. */
    public void advanceWallClocks(long nanos) {
        skippedNanos += nanos;
    }

    /** By how much the wall clocks have been set forward. */
    public long skippedNanos() {
        return skippedNanos;
    }

    /** From now on {@code checker} sees every observation. */
    public void check(Checker checker) {
        checkers.add(checker);
    }

    /** From now on {@code observer} gets every observation. */
    public void observe(Consumer<Observation> observer) {
        observers.add(observer);
    }

    /** From now on {@code listener} gets every notice of a correct replica, with the replica's machine. */
    public void onNotice(BiConsumer<ReplicaId, Notice> listener) {
        noticeListeners.add(listener);
    }

    void noticed(ReplicaId machine, Notice notice) {
        for (BiConsumer<ReplicaId, Notice> listener : noticeListeners) {
            listener.accept(machine, notice);
        }
    }

    /** From now on {@code listener} gets the machines of the sender and the receiver whenever a replica has handled a message. */
    public void onHandled(BiConsumer<Peer, Peer> listener) {
        handlingListeners.add(listener);
    }

    void handled(Peer from, Peer to) {
        handlingListeners.forEach(listener -> listener.accept(from, to));
    }

    /** Shows the checkers something that a correct replica or client did. */
    public void show(Observation observation) {
        for (Consumer<Observation> observer : observers) {
            observer.accept(observation);
        }
        for (int i = 0; i < checkers.size(); i++) {
            Optional<Violation> found = checkers.get(i).observe(observation);
            if (found.isPresent()) {
                violated(found.get());
            }
        }
    }

    /** Notes something that is neither a message nor a timer, in words. */
    public void note(String kind, Object who, String what) {
        coverage.count(kind);
        journal.add(new SimEvent.Happened(now(), kind, who, what));
    }

    /** Notes a situation, in words. */
    public void note(Situation situation, Object who, String what) {
        situations.reached(situation);
        journal.add(new SimEvent.Happened(now(), situation.description(), who, what));
    }

    /** Records that this run has put these invariants to the test. */
    public void judged(Invariant... invariants) {
        coverage.judgements().judged(invariants);
    }

    /** Records that an exemption applies to this run. */
    public void exempt(Exemption exemption) {
        coverage.judgements().exempt(exemption);
    }

    /** From now on violations of these invariants do not end the run, so that a test can see what follows from them. */
    public void ignore(Set<Invariant> invariants) {
        ignored.addAll(invariants);
    }

    /** An invariant is broken. The first violation counts: what comes after may be its consequence. */
    public void violated(Violation found) {
        if (violation == null && ignored.stream().noneMatch(invariant -> invariant.isViolatedBy(found))) {
            violation = found;
            note(SimEvent.Happened.VIOLATION, found.invariant(), "is violated: " + found.explanation());
        }
    }

    /** At these positions, the service is nondeterministic on purpose. */
    public void expectSplit(Predicate<SequenceNumber> positions) {
        isSplit = positions;
    }

    boolean isSplit(SequenceNumber at) {
        return isSplit.test(at);
    }

    /** The first violation, if there was one. */
    public Optional<Violation> violation() {
        return Optional.ofNullable(violation);
    }

    /** Asks the checkers what they can only say at the end. */
    public void finish() {
        for (Checker checker : checkers) {
            if (violation == null) {
                checker.finish().ifPresent(this::violated);
                checker.report(coverage.judgements());
            }
        }
    }
}
