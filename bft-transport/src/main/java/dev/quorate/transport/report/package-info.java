/**
 * What a replica or a client tells its operator and its application: counters, logs, liars, listeners.
 *
 * <p>API level: internal.
 */
package dev.quorate.transport.report;
