/** Decides how much the primary proposes, and when it heads for a checkpoint. */
package dev.quorate.core.smr.policy.pacing;
