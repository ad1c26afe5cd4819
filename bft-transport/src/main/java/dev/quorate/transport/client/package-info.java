/** Runs a client's state machine on Netty: its connections, timers and futures. */
package dev.quorate.transport.client;
