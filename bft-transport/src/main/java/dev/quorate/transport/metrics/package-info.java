/**
 * The metrics that the Netty runtime collects.
 *
 * <p>API level: stable.
 */
package dev.quorate.transport.metrics;
