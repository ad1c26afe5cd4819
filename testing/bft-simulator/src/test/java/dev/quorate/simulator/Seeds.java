package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.FaultyReplica;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.PlannedChange;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.observation.NodeTiming;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.observation.Violation;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A bounded search for a run. A change to the code gives every seed another run, so a test names what it needs, and never a seed. */
public final class Seeds {
    private static final int MAX_PLANS = 20_000;

    private final Simulation simulation;
    private Predicate<RunPlan> fits = plan -> true;
    private Consumer<RunPlan.Draft> edit = draft -> {};
    private int maxRuns = 40;

    private Seeds(Simulation simulation) {
        this.simulation = simulation;
    }

    public static Seeds of(Simulation simulation) {
        return new Seeds(simulation);
    }

    /** A cheap simulation: the smallest cluster with one correct client, and only these features. Name those that they need, too. */
    public static Simulation only(Protocol protocol, Feature... features) {
        return Simulation.ofRegisters()
                .protocol(protocol)
                .replicas(protocol == Protocol.PBFT ? 4 : 3)
                .reduced(Reduction.NONE.withClients(1))
                .without(Feature.values())
                .with(features);
    }

    public static List<Peer> replicas(int... ids) {
        return IntStream.of(ids)
                .<Peer>mapToObj(id -> new Peer.OfReplica(new ReplicaId(id)))
                .toList();
    }

    /** Skips the seeds whose plans do not fit. */
    public Seeds where(Predicate<RunPlan> condition) {
        fits = fits.and(condition);
        return this;
    }

    /** Edits each plan before it runs. */
    public Seeds edited(Consumer<RunPlan.Draft> next) {
        edit = edit.andThen(next);
        return this;
    }

    /** Gives each run fast machines, a timely network, and a fault phase of this length. */
    public Seeds timely(long faultPhaseNanos) {
        return edited(draft -> {
            draft.timing = NodeTiming.usual();
            draft.conditions = LinkConditions.timely();
            draft.maxStartNanos = 0;
            draft.faultPhaseNanos = faultPhaseNanos;
        });
    }

    /** Makes this replica the only faulty one. */
    public Seeds withLiar(int id, ByzantineKind... kinds) {
        return edited(draft -> draft.faulty =
                List.of(new FaultyReplica(new ReplicaId(id), FaultyReplica.Nature.BYZANTINE, List.of(kinds))));
    }

    public Seeds withFaults(Fault... faults) {
        return edited(draft -> draft.faults = List.of(faults));
    }

    public Seeds withChanges(PlannedChange... changes) {
        return edited(draft -> draft.changes = List.of(changes));
    }

    public Seeds maxRuns(int runs) {
        maxRuns = runs;
        return this;
    }

    /** The runs, each made only when it is needed. */
    public Stream<SimulationResult> runs() {
        return LongStream.range(0, MAX_PLANS)
                .filter(seed -> fits.test(simulation.plan(seed)))
                .limit(maxRuns)
                .mapToObj(seed -> simulation.run(seed, plan -> plan.with(edit)));
    }

    /** The first run that reaches a situation. It must hold, and so must those before it. */
    public SimulationResult first(Predicate<SimulationResult> reaches) {
        return runs().map(SimulationResult::requireHolds)
                .filter(reaches)
                .findFirst()
                .orElseThrow(() -> new AssertionError("None of " + maxRuns + " runs reaches the situation"));
    }

    /** The first run that reaches all of these. */
    public SimulationResult firstReaching(Situation... situations) {
        return firstCounting(Stream.of(situations).map(Situation::description).toArray(String[]::new));
    }

    /** The first run whose coverage has all of these counters. For a {@link Situation}, use {@link #firstReaching}. */
    public SimulationResult firstCounting(String... counted) {
        return first(run -> Stream.of(counted).allMatch(what -> run.coverage().of(what) > 0));
    }

    /** Makes runs until each situation was reached in one of them. All must hold. */
    public void reach(Situation... situations) {
        Set<Situation> missed = new TreeSet<>(List.of(situations));
        for (Iterator<SimulationResult> runs = runs().iterator(); !missed.isEmpty() && runs.hasNext(); ) {
            Coverage coverage = runs.next().requireHolds().coverage();
            missed.removeIf(situation -> coverage.ofMark(situation) > 0);
        }
        assertThat(missed)
                .as("the situations that %d runs have missed", maxRuns)
                .isEmpty();
    }

    public Violation firstViolation() {
        return runs().flatMap(run -> run.violation().stream())
                .findFirst()
                .orElseThrow(() -> new AssertionError("All " + maxRuns + " runs hold"));
    }
}
