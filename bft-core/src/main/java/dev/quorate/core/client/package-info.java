/**
 * The client's side of the protocol: a pure state machine, like a replica's. This package has its events and effects.
 *
 * <p>API level: internal.
 */
package dev.quorate.core.client;
