/**
 * An adversary that searches for stalls (docs/internals/simulator.md). {@link dev.quorate.simulator.stall.StallSearch} varies the faulty replicas'
 * {@code Strategy}, and an {@code Attempt} measures how long each one keeps production's replicas from doing their work.
 *
 * <p>Links between correct replicas are lossless and take 1 to 4,000 ms, against an initial view timeout of one second. The
 * adversary controls the first primary, has fast links, overhears the replicas, knows their views and timeouts, and never answers
 * the client.
 *
 * <p>A strategy is a list of rules, each with a message, recipients, a trigger and a delay. Its score is the number of tenures
 * until {@code f+1} correct replicas have done the work. The search groups attempts by the notices they provoke, and mostly
 * mutates each group's best strategy.
 *
 * <p>Work has <i>stalled</i> if no correct replica's timeout reaches a new maximum for {@code 3n} tenures, which covers endless
 * views, cycles of views and timeouts stuck at their limit. A stall or a failed replica is reported with only the rules needed to
 * cause it.
 */
package dev.quorate.simulator.stall;
