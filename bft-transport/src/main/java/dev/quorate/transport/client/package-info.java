/**
 * Runs a client's state machine on Netty: its connections, timers and futures.
 *
 * <p>API level: internal.
 */
package dev.quorate.transport.client;
