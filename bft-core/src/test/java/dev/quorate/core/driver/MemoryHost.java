package dev.quorate.core.driver;

import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The part of a host that needs no network: time is a number, and each job is done at once, on the one thread. */
public abstract class MemoryHost implements Host {
    private final LongSupplier clockMillis;
    private final String name;
    private int starts;

    protected MemoryHost(String name, LongSupplier clockMillis) {
        this.name = name;
        this.clockMillis = clockMillis;
    }

    @Override
    public long nanoTime() {
        return TimeUnit.MILLISECONDS.toNanos(clockMillis.getAsLong());
    }

    @Override
    public long wallClockMillis() {
        return clockMillis.getAsLong();
    }

    /** The same in every run of a test. A real host takes these bytes from a {@code SecureRandom}. */
    @Override
    public Bytes secret() {
        return Digest.sha256(("start " + ++starts + " of " + name).getBytes(StandardCharsets.UTF_8))
                .toBytes();
    }

    @Override
    public void wake() {
        // Whoever runs the rounds asks for work after each of them.
    }

    @Override
    public void run(Job job, Step step) {
        try {
            step.perform().run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void halted(String reason) {
        throw new AssertionError(name + " halts: " + reason);
    }

    @Override
    public void report(Notice notice) {
        // Nobody reads a log here.
    }

    @Override
    public void removed() {
        // Its driver runs no further round.
    }
}
