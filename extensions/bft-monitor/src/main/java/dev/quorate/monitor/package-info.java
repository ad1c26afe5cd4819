/**
 * Shows how replicas and clusters are doing: to Prometheus, to probes, and to people.
 *
 * <p>API level: stable.
 */
package dev.quorate.monitor;
