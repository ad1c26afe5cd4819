/**
 * Monitoring for replicas and clusters: Prometheus metrics, health probes and a web dashboard.
 *
 * <p>API level: stable.
 */
package dev.quorate.monitor;
