/** The metrics that the Netty runtime collects. */
@NullMarked
package dev.quorate.transport.metrics;

import org.jspecify.annotations.NullMarked;
