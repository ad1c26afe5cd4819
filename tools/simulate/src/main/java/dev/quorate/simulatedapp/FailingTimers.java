package dev.quorate.simulatedapp;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * One client's timers whose handlers keep failing. A retry that fails leaves no journal entry, but ends its client's turn. So each retry that is
 * due can explain one batch that shows no timer.
 */
final class FailingTimers {
    private static final Duration FIRST_DELAY = Duration.ofSeconds(1);
    private static final Duration LONGEST_DELAY = Duration.ofMinutes(10);

    /** Both are lower bounds, because the journal does not show every retry. */
    private record Retry(Instant earliest, Duration delay) {}

    private final PriorityQueue<Retry> retries = new PriorityQueue<>(Comparator.comparing(Retry::earliest));

    void onFirstFailure(Instant time) {
        retries.add(new Retry(time.plus(FIRST_DELAY), FIRST_DELAY));
    }

    /** Assumes that a retry has failed at this time. Returns false if none was due. */
    boolean retryAt(Instant time) {
        if (retries.isEmpty() || retries.peek().earliest().isAfter(time)) {
            return false;
        }
        Duration doubled = retries.remove().delay().multipliedBy(2);
        Duration delay = doubled.compareTo(LONGEST_DELAY) < 0 ? doubled : LONGEST_DELAY;
        retries.add(new Retry(time.plus(delay), delay));
        return true;
    }
}
