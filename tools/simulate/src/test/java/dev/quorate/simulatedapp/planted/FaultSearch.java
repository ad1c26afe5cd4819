package dev.quorate.simulatedapp.planted;

import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.observation.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/** Switches one planted fault on, and looks for a seed that finds it. Runs in the class loader that has the edited classes. */
public final class FaultSearch implements IntConsumer {
    private static final int MAX_RUNS = 100;
    private static final int MAX_SEEDS = 20_000;
    private static final int NONE = -1;

    private static volatile int active = NONE;

    /** The edited classes call this. */
    public static boolean isOn(int fault) {
        return active == fault;
    }

    /** Fails unless a seed breaks the invariant of the fault with this index, and passes without the fault. */
    @Override
    public void accept(int index) {
        PlantedFault fault = PlantedFault.all().get(index);
        Simulation simulation = fault.runs().simulation(fault.invariant());
        List<String> outcomes = new ArrayList<>();
        for (long seed = 0; seed < MAX_SEEDS && outcomes.size() < MAX_RUNS; seed++) {
            if (fault.runs().includes(simulation.plan(seed))) {
                Optional<Violation> found = runWith(index, simulation, seed);
                outcomes.add(found.map(Violation::invariant).orElse("passes"));
                if (found.filter(fault.invariant()::isViolatedBy).isPresent()) {
                    simulation.run(seed).requireHolds();
                    System.out.printf("%s: found in run %d%n", fault.name(), outcomes.size());
                    return;
                }
            }
        }
        throw new AssertionError("No seed finds " + fault.name() + ". The runs: " + outcomes);
    }

    private static Optional<Violation> runWith(int fault, Simulation simulation, long seed) {
        active = fault;
        try {
            return simulation.run(seed).violation();
        } finally {
            active = NONE;
        }
    }
}
