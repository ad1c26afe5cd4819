/** Monitoring for replicas and clusters: Prometheus metrics, health probes and a web dashboard. */
@NullMarked
package dev.quorate.monitor;

import org.jspecify.annotations.NullMarked;
