/**
 * What a replica or a client tells its operator and its application: counters, logs, Byzantine replicas, listeners.
 */
package dev.quorate.transport.report;
