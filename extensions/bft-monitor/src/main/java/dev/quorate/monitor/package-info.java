/** Monitoring for replicas and clusters: Prometheus metrics, health probes and a web dashboard. */
package dev.quorate.monitor;
