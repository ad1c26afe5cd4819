/**
 * Signatures for simulations: fast, and worthless outside of one.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulator.crypto;
