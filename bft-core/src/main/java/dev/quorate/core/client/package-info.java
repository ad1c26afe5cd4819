/**
 * The client's side of the protocol: a pure state machine, like a replica's. This package has its events and effects.
 */
package dev.quorate.core.client;
