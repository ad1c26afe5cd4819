/** Decides whether the primary is too slow. */
package dev.quorate.core.smr.policy.primary;
