/**
 * Netty: framing, TLS, connections; and the runtime that drives a replica and a client.
 *
 * <p>API level: stable.
 */
package dev.quorate.transport;
