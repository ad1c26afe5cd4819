/**
 * Decides how much the primary proposes, and when it heads for a checkpoint.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.smr.policy.pacing;
