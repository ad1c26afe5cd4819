/**
 * What happened in a run, event by event: recorded within bounds, and shown as text or as a space-time diagram.
 *
 * <p>API level: stable.
 */
package dev.quorate.trace;
