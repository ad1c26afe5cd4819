package dev.quorate.simulator.cli;

import dev.quorate.crypto.Digest;
import dev.quorate.simulator.Coverage;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.SimulationResult;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.RunPlan;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs seeds of one simulation, and adds up what they show. Read the sums when all runs have ended. */
final class Campaign {
    /** The standard campaign runs the seeds from 0 to this one. */
    static final int LAST_STANDARD_SEED = 499;

    /** Failures are kept whole, with their last events; after so many a campaign has said enough, and ends. */
    private static final int MAX_FAILURES = 20;

    private final Supplier<Simulation> simulations;
    private final Consumer<SimulationResult> progress;
    private final long start = System.nanoTime();
    private final Coverage coverage = new Coverage();
    private final SortedMap<Long, SimulationResult> failures = new TreeMap<>();
    private final SortedMap<Long, Digest> digests = new TreeMap<>();
    private double virtualSeconds;
    private long events;
    private long undecided;
    private long realNanos;

    /** @param progress is told of each run at once, on its thread: a long campaign may not see its end */
    Campaign(Supplier<Simulation> simulations, Consumer<SimulationResult> progress) {
        this.simulations = simulations;
        this.progress = progress;
    }

    /** Runs one seed, on any thread. Returns whether to go on. */
    boolean run(long seed) {
        SimulationResult result;
        try {
            result = simulations.get().run(seed);
        } catch (RuntimeException | OutOfMemoryError | StackOverflowError e) {
            RunPlan plan = simulations.get().plan(seed);
            String run = plan.protocol().configName() + " with " + Feature.labels(plan.features());
            throw new IllegalStateException("the simulator itself failed at seed " + seed + " of " + run + ": " + e, e);
        }
        boolean goesOn = add(seed, result);
        progress.accept(result);
        return goesOn;
    }

    private synchronized boolean add(long seed, SimulationResult result) {
        coverage.add(result.coverage());
        virtualSeconds += result.virtualSeconds();
        events += result.events();
        undecided += result.undecided().isEmpty() ? 0 : 1;
        digests.put(seed, result.digest());
        if (!result.holds()) {
            failures.put(seed, result);
        }
        realNanos = System.nanoTime() - start;
        return failures.size() < MAX_FAILURES;
    }

    Coverage coverage() {
        return coverage;
    }

    /** The runs that broke an invariant, by seed. */
    SortedMap<Long, SimulationResult> failures() {
        return failures;
    }

    long runs() {
        return digests.size();
    }

    long events() {
        return events;
    }

    /** How many runs have something that a checker could not decide. */
    long undecided() {
        return undecided;
    }

    double virtualSeconds() {
        return virtualSeconds;
    }

    double realSeconds() {
        return realNanos / 1e9;
    }

    /** A digest over the digests of all runs: the same for the same seeds, everywhere. */
    Digest digest() {
        return Digest.sha256(digests.values().stream().map(Digest::toArray).toArray(byte[][]::new));
    }
}
