package dev.quorate.core.message;

import dev.quorate.crypto.Bytes;

/**
 * The values that a primary proposes with a batch, because replicas could not compute them deterministically (Castro
 * and Liskov 1999, section 4.6, "non-determinism").
 *
 * @param timeMillis the primary's wall-clock time, in milliseconds since 1970; at least 0
 * @param seed {@value #SEED_BYTES} bytes that nobody else could foresee; empty in a null batch
 * @param prediction the prediction of the primary's service; empty if it makes none
 * @param timerTurn how many timers of one client may fire, if that is below {@code timersPerBatch}; 0 for a full turn
 */
public record ProposedValues(long timeMillis, Bytes seed, Bytes prediction, int timerTurn) {
    public static final int SEED_BYTES = 32;

    /** The values of a null batch. */
    public static final ProposedValues NONE = new ProposedValues(0, Bytes.EMPTY, Bytes.EMPTY);

    /** Values with a full turn for timers. */
    public ProposedValues(long timeMillis, Bytes seed, Bytes prediction) {
        this(timeMillis, seed, prediction, 0);
    }
}
