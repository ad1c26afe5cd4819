package dev.quorate.core.service;

import dev.quorate.core.Operation;
import dev.quorate.core.map.SharedWarnings;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the timers that fail, and logs their keys: without a journal, nothing else tells which work is undone. */
final class FailedTimers {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceRunner.class);

    /** Retries never end by themselves, so they must not fill the log. */
    private static final int LINES_PER_MINUTE = 10;

    private final Function<Operation, String> names;
    private final AtomicLong count = new AtomicLong();
    private Instant minuteEnds = Instant.MIN;
    private int linesLeft;

    FailedTimers(Function<Operation, String> names) {
        this.names = names;
    }

    /** On any thread. */
    long count() {
        return count.get();
    }

    /** The timer is gone, so this is the only trace of it. */
    void onDropped(Operation timer, String cause) {
        count.incrementAndGet();
        log("A timer was dropped", timer, cause);
    }

    /** The timer stays set, so a later failure can name it. */
    void onFailed(Operation timer, String cause) {
        count.incrementAndGet();
        if (!timer.time().isBefore(minuteEnds)) {
            minuteEnds = timer.time().plusSeconds(60);
            linesLeft = LINES_PER_MINUTE;
        }
        if (linesLeft > 0) {
            linesLeft--;
            log("A timer failed", timer, cause + ". Fix its handler, or cancel it");
        }
    }

    private void log(String what, Operation timer, String cause) {
        if (!SharedWarnings.areShared()) {
            LOG.warn(
                    "{}: {} by {} at position {}: {}. Failures of timers so far: {}",
                    what,
                    names.apply(timer),
                    timer.client(),
                    timer.sequenceNumber().value(),
                    cause,
                    count());
        }
    }
}
