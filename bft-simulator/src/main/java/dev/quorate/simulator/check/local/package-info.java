/**
 * One check for each step of the protocols' arguments. A check fails as soon as one correct replica or client breaks its
 * invariant, whether or not that does harm in this run.
 *
 * <p>The checks use only events, effects and records. They never call the protocols' rules, so a mistake there cannot hide
 * itself. They depend on the order of observations, but not on their times.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulator.check.local;
