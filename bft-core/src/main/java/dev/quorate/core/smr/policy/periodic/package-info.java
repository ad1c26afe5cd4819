/** Decides what a replica repeats, forwards or reports in each status interval. */
package dev.quorate.core.smr.policy.periodic;
