/** The default runtime, which runs replicas and clients on Netty and handles framing, TLS and connections. */
@NullMarked
package dev.quorate.transport;

import org.jspecify.annotations.NullMarked;
