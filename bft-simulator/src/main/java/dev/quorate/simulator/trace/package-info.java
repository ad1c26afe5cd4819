/**
 * Recording what happened in a run, under the names that this had before {@code dev.quorate.trace}.
 *
 * <p>API level: stable.
 */
package dev.quorate.simulator.trace;
