/**
 * An adversary that searches for stalls (docs/internals/simulator.md). {@link dev.quorate.simulator.stall.StallSearch} varies the faulty replicas'
 * {@code Strategy}, and an {@code Attempt} measures how long each one keeps production's replicas from doing their work.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulator.stall;
