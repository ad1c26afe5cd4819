package dev.quorate.transport.metrics;

import java.time.Duration;

/**
 * How a replica judges primaries. Immutable.
 *
 * @param timeout for how long a primary may be silent. It exceeds {@code viewTimeoutMillis} while it is doubled, and with a slow USIG
 * @param isRotating whether complaints have replaced more than <i>f</i> primaries in a row, so that no primary is to blame
 */
public record ViewMetrics(Duration timeout, boolean isRotating) {}
