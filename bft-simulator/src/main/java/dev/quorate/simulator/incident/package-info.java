/**
 * Runs in which a call halts or splits the replicas, and their operators find the way out.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulator.incident;
