package dev.quorate.objects.local;

import dev.quorate.objects.LocalClient;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/** Logs the current step of a long job every few seconds. */
public final class ProgressLog implements Consumer<String> {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(2);

    private long dueNanos = System.nanoTime();

    @Override
    public void accept(String step) {
        if (System.nanoTime() - dueNanos >= 0) {
            dueNanos = System.nanoTime() + PERIOD_NANOS;
            LoggerFactory.getLogger(LocalClient.class).info("Progress: {}", step);
        }
    }
}
