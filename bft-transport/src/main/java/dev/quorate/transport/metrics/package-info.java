/**
 * What the runtime counts.
 *
 * <p>API level: stable.
 */
package dev.quorate.transport.metrics;
