/**
 * Measures how much service correct clients keep under attack, under load and on poor links: the commands {@code simulate steady} and
 * {@code simulate sites}. Both print rows of one {@link dev.quorate.simulator.steady.Table}.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulator.steady;
