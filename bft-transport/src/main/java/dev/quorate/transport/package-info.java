/**
 * The default runtime, which runs replicas and clients on Netty and handles framing, TLS and connections.
 *
 * <p>API level: stable.
 */
package dev.quorate.transport;
