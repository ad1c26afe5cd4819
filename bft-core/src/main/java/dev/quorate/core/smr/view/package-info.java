/**
 * Decides when to suspect the primary, and when to move to the next view.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.smr.view;
