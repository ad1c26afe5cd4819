package dev.quorate.simulatedapp.planted;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.observation.Invariant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Execution(ExecutionMode.SAME_THREAD)
final class LeakSearchTest {
    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void noCollectionKeepsGrowing(Protocol protocol) {
        Runs.leakSearch(protocol).simulation(Invariant.BOUNDED_MEMORY).requireHolds(4);
    }
}
