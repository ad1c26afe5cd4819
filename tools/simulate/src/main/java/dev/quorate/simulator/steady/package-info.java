/**
 * Measures how much service correct clients keep under attack, under load and on poor links: the commands {@code simulate steady} and
 * {@code simulate sites}. Both print rows of one {@link dev.quorate.simulator.steady.Table}.
 *
 * <p>In the cost model, signatures nested in a message are free, so view changes look cheaper than they are. Signatures take 64
 * bytes, like Ed25519's, and a checksum replaces SHA-256 to save time.
 */
package dev.quorate.simulator.steady;
