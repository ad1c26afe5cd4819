/**
 * The rare situations that a campaign has to reach, and how a run detects them.
 *
 * <p>API level: internal.
 */
package dev.quorate.simulator.situation;
