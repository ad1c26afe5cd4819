/** The metrics that the Netty runtime collects. */
package dev.quorate.transport.metrics;
