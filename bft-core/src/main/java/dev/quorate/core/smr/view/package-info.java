/**
 * Moves from view to view when enough replicas ask for it.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.smr.view;
