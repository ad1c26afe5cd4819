package dev.quorate.core.smr;

import java.time.Duration;

/**
 * How a replica treats primaries.
 *
 * @param viewTimeout with its doublings, and the time for UIs
 * @param isRotating see {@link Notice.PrimariesRotate}
 */
public record ViewPatience(Duration viewTimeout, boolean isRotating) {
    /** For a replica that judges no primary. */
    public static final ViewPatience NONE = new ViewPatience(Duration.ZERO, false);
}
