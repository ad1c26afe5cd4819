package dev.quorate.simulatedapp.planted;

import dev.quorate.simulator.observation.Invariant;
import java.util.List;
import java.util.stream.Stream;

/** A mistake in production code, and the runs that have to find it under an invariant. */
record PlantedFault(Invariant invariant, String mistake, Edit edit, Runs runs) {
    static List<PlantedFault> all() {
        return Stream.of(LocalFaults.ALL, OutcomeFaults.ALL, LivenessFaults.ALL, StripeFaults.ALL)
                .flatMap(List::stream)
                .toList();
    }

    String name() {
        return invariant.label() + ": " + mistake;
    }
}
