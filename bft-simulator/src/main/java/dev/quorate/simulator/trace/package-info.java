/**
 * Deprecated names for the types in {@code dev.quorate.trace}.
 *
 * <p>API level: stable.
 */
package dev.quorate.simulator.trace;
