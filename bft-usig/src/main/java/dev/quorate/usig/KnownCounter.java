package dev.quorate.usig;

/**
 * What a replica's own synced log knows about its USIG. It lets a USIG detect that its state was rolled back, and for
 * {@link UsigDurability#LOG} it is where the counter is kept.
 *
 * @param epoch the USIG's generation that the log is in; at least 0
 * @param counter the last counter of that generation in the log, 0 when the log shows only that the generation has begun
 */
public record KnownCounter(long epoch, long counter) {
    public KnownCounter {
        if (epoch < 0 || counter < 0) {
            throw new IllegalArgumentException("generation " + epoch + ", counter " + counter);
        }
    }
}
