package dev.quorate.core.message;

import dev.quorate.core.View;
import dev.quorate.usig.UniqueIdentifier;
import java.util.Optional;

/**
 * The first place in a replica's stream that still matters after a checkpoint.
 *
 * @param counter the first message that concerns a position above the checkpoint, or that was not handled; at least 1
 * @param left the replica's VIEW-CHANGE for the highest view before {@code counter}, which is needed to validate later
 *     messages
 */
public record StreamPosition(long counter, Optional<Left> left) {
    /** The position of a stream's first message. */
    public static final StreamPosition FIRST = new StreamPosition(1, Optional.empty());

    /** A VIEW-CHANGE, with the UI that proves it. */
    public record Left(View view, UniqueIdentifier ui) {}

    public StreamPosition {
        if (counter < 1) {
            throw new IllegalArgumentException("counter " + counter);
        }
    }
}
