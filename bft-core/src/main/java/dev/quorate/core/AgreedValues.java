package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import java.time.Instant;

/**
 * The values that the replicas agree on along with a batch, for services that need a clock, randomness or external input.
 *
 * @param time the primary's clock, which correct replicas checked against theirs; never decreases
 * @param seed bytes that clients cannot predict. A Byzantine primary can choose them freely, so do not use them for lotteries
 * @param prediction what {@link PredictingService#predict} returned at the primary, and enough replicas accepted; empty
 *     for services that do not predict
 */
public record AgreedValues(Instant time, Bytes seed, Bytes prediction) {
    /** The values of an operation that is not part of a batch. */
    public static final AgreedValues NONE = new AgreedValues(Instant.EPOCH, Bytes.EMPTY, Bytes.EMPTY);
}
