/**
 * Assembles a client's parts, dispatches its events, and decides when each call starts.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.client.protocol;
