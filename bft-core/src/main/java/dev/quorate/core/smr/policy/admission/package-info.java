/**
 * Keeps requests until they are ordered, and decides whose request goes next.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.smr.policy.admission;
