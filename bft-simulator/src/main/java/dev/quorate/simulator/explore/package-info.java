/**
 * Searches all histories of small worlds, on production's replicas and clients. See docs/internals/simulator.md.
 *
 * <p>A {@link dev.quorate.simulator.explore.SmallWorld} is a list of rounds. {@code Search} finds the different ways through
 * them, by asking {@code Reactions} what each party may do in a round. {@code Playback} then plays each history in one
 * simulated cluster, under all checkers, and demands progress from its end.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulator.explore;
