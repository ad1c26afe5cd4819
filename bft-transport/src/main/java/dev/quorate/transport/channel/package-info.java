/**
 * Authenticated channels between the members of a cluster: TLS, the HELLO exchange, framing, bounded queues, and
 * reconnection. Applications do not use this package.
 */
package dev.quorate.transport.channel;
