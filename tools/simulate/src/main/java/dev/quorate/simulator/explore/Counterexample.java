package dev.quorate.simulator.explore;

import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Violation;
import java.util.List;
import java.util.function.Consumer;

/** A history that violates an invariant. */
public record Counterexample(Violation violation, Replay history) {
    /** Plays a history again. */
    @FunctionalInterface
    public interface Replay {
        /**
         * Returns its last events in words.
         *
         * @param watcher gets the cluster before anything happens in it
         */
        List<String> play(int events, Consumer<World> watcher);
    }
}
