/** Assembles a client's parts, dispatches its events, and decides when each call starts. */
package dev.quorate.core.client.protocol;
