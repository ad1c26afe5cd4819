package dev.quorate.usig;

import dev.quorate.crypto.Bytes;

/**
 * A unique identifier (UI): the certified counter value that a USIG assigns to a message (Veronese et al. 2013, section 4.1).
 *
 * <p>Check {@link #isWellFormed} first when decoding untrusted input.
 *
 * @param epoch the USIG's <em>generation</em>, at least 0. A USIG that has lost its counter starts a new one, with a new key. This API
 *     calls it an epoch, but it is unrelated to the cluster's epochs
 * @param counter 1 for the first message of a generation, then consecutive
 * @param certificate the USIG's proof that it bound this counter to this message and to no other; at most
 *     {@value #MAX_CERTIFICATE_BYTES} bytes
 */
public record UniqueIdentifier(long epoch, long counter, Bytes certificate) {
    private static final int COUNTER_BITS = 40;
    /** The highest counter that a replica can use: a trillion. */
    public static final long MAX_COUNTER = (1L << COUNTER_BITS) - 1;
    /** The highest generation that a replica can use. */
    public static final long MAX_EPOCH = (1L << 22) - 1;

    /** The maximum size of a certificate, which is enough for any signature in use. */
    public static final int MAX_CERTIFICATE_BYTES = 1024;

    /** Throws {@link IllegalArgumentException} unless {@link #isWellFormed}. */
    public UniqueIdentifier {
        if (!isWellFormed(epoch, counter, certificate.length())) {
            throw new IllegalArgumentException("no unique identifier has generation " + epoch + ", counter " + counter
                    + " and a certificate of " + certificate.length() + " bytes");
        }
    }

    /** Returns whether these numbers and this certificate length form a valid identifier. */
    public static boolean isWellFormed(long epoch, long counter, int certificateBytes) {
        return epoch >= 0 && counter >= 1 && certificateBytes >= 0 && certificateBytes <= MAX_CERTIFICATE_BYTES;
    }

    /**
     * Returns the message's place among all that its sender certifies with its USIGs, ordered first by generation, then by
     * counter. In generation 0 this is the counter.
     */
    public long place() {
        return epoch << COUNTER_BITS | counter;
    }

    /** Returns the place of the first message in {@code epoch}. */
    public static long firstPlace(long epoch) {
        return epoch << COUNTER_BITS | 1;
    }

    /** Returns the generation of the message at a place. */
    public static long epochOf(long place) {
        return place >>> COUNTER_BITS;
    }
}
