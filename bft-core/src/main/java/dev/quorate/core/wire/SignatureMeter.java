package dev.quorate.core.wire;

import dev.quorate.crypto.Signer;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Signs, and measures how long that takes if the key is external. */
public final class SignatureMeter {
    private final Signer signer;
    private LongSupplier clock = () -> 0;
    private Runnable onSignature = () -> {};
    private long count;
    private long lastNanos;
    private long usualNanos;

    SignatureMeter(Signer signer) {
        this.signer = signer;
    }

    public void useClock(LongSupplier nanoTime) {
        clock = nanoTime;
    }

    /** From now on, the listener runs as each measured signature begins. */
    public void whenSigning(Runnable listener) {
        onSignature = listener;
    }

    byte[] sign(byte[] content) {
        if (!signer.isExternal()) {
            return signer.sign(content);
        }
        long began = clock.getAsLong();
        onSignature.run();
        byte[] signature = signer.sign(content);
        long nanos = clock.getAsLong() - began;
        usualNanos = Math.min(lastNanos, nanos);
        lastNanos = nanos;
        count++;
        return signature;
    }

    /** How many signatures have been measured. */
    public long count() {
        return count;
    }

    /** The shorter of the last two times, since one may span an outage. Empty before the second signature. */
    public Optional<Duration> usual() {
        return count < 2 ? Optional.empty() : Optional.of(Duration.ofNanos(usualNanos));
    }
}
