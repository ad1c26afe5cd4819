/** The default runtime, which runs replicas and clients on Netty and handles framing, TLS and connections. */
package dev.quorate.transport;
