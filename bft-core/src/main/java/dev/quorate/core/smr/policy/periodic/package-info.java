/**
 * Decides what a replica repeats, forwards or reports in each status interval.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.smr.policy.periodic;
