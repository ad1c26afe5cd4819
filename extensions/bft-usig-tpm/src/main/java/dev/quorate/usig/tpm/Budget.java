package dev.quorate.usig.tpm;

import dev.quorate.usig.UsigBudget;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.file.Path;

/**
 * How many identifiers the TPM may still make: a token bucket. Immutable.
 *
 * @param left at {@code atMillis}; negative while the reserve is in use
 * @param atMillis by a monotonic clock. Only the file has the time of day, so a clock that is set while the replica runs changes nothing
 */
record Budget(Settings settings, double left, long atMillis) {
    /** The magic number is "QTPB". It holds thousandths of identifiers, the burst, and the milliseconds since 1970, in 8 bytes each. */
    static final CheckedFile FILE = new CheckedFile(
            "tpm-budget", 0x51545042, "Delete this file, and start the replica again. It then has a full budget");

    private static final double THOUSANDTHS = 1000;

    /** This budget at a later time. */
    Budget at(long millis) {
        return new Budget(settings, refilled(settings, left, millis - atMillis), millis);
    }

    private static double refilled(Settings settings, double left, long millis) {
        return Math.min((double) settings.burst(), left + Math.max(0, millis) / settings.refillMillis());
    }

    Budget spendOne() {
        return new Budget(settings, left - 1, atMillis);
    }

    /** How long the next identifier has to wait, because the reserve is gone. */
    long waitMillis() {
        return (long) Math.ceil(Math.max(0, 1 - Settings.RESERVE - left) * settings.refillMillis());
    }

    Budget with(Settings next) {
        return new Budget(next, resized(left, settings.burst(), next.burst()), atMillis);
    }

    /** What was spent stays spent. But a smaller burst takes nothing from the reserve. */
    private static double resized(double left, long burst, long nextBurst) {
        return Math.max(left + (double) (nextBurst - burst), Math.min(left, 0));
    }

    UsigBudget inWholeUis() {
        return new UsigBudget((long) Math.floor(left), settings.burst(), Settings.RESERVE);
    }

    /** @param wallMillis the time of day at {@code atMillis} */
    void write(Path directory, long wallMillis) throws IOException {
        FILE.write(
                directory,
                new Out()
                        .u64((long) Math.floor(left * THOUSANDTHS))
                        .u64(settings.burst())
                        .u64(wallMillis));
    }

    /** Adds the refill since the file was written. A USIG that has made no identifier yet has no file, and a full budget. */
    static Budget read(Path directory, Settings settings, long wallMillis, long atMillis) throws IOException {
        try {
            double left = FILE.read(directory, in -> {
                        double stored = resized((double) in.u64() / THOUSANDTHS, in.u64(), settings.burst());
                        return refilled(settings, stored, wallMillis - in.u64());
                    })
                    .orElse((double) settings.burst());
            return new Budget(settings, left, atMillis);
        } catch (UsigStateException e) {
            // The counter is intact, so this must not ask for a new generation.
            throw new UsigStateException(UsigStateException.Reason.MISMATCH, e.getMessage());
        }
    }
}
