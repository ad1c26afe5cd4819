/**
 * Decides whether the primary is too slow.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.smr.policy.primary;
