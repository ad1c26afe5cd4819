package dev.quorate.simulator.explore;

import java.util.Optional;

/**
 * The result of a {@link Search}.
 *
 * @param depth how far it went; {@link Depth#ALL} if more disturbances lead to no new state
 * @param states the different states of the whole cluster between two rounds
 * @param histories how many were played, and then had to make progress
 */
public record Exploration(
        SmallWorld world, Depth depth, long states, long histories, Optional<Counterexample> counterexample) {
    /** What two searches of one world have covered together, if neither has found a counterexample. */
    public Exploration and(Exploration other) {
        return new Exploration(
                world,
                new Depth(
                        Math.max(depth.safety(), other.depth.safety()),
                        Math.max(depth.progress(), other.depth.progress())),
                Math.max(states, other.states),
                histories + other.histories,
                Optional.empty());
    }
}
