/**
 * Measures how much of their service correct clients keep while members misbehave or links are odd: the command {@code simulate
 * steady}.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulator.steady;
