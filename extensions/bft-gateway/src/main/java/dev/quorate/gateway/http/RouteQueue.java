package dev.quorate.gateway.http;

import dev.quorate.gateway.api.Problem;
import dev.quorate.operator.inspect.ProblemKind;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The requests for one path. The larger its recent answers were, the fewer requests go to the cluster at a time. So an excess is
 * refused before it has cost anything, and other paths stay quick. For the event loop only.
 */
final class RouteQueue {
    static final int MIN_RUNNING = 8;

    /** What the answers of the running requests are expected to take together. */
    private static final long RUNNING_BYTES = 8 << 20;

    /** How long a request waits behind large answers. */
    static final int SHORT_WAIT_TICKS = 2 * Capacity.TICKS_PER_SECOND;

    /** How long a request waits behind small answers, which only a slow cluster holds up. */
    private static final int LONG_WAIT_TICKS = 10 * Capacity.TICKS_PER_SECOND;

    private final int maxRunning;
    private final Set<Exchange> running = new HashSet<>();

    /** Queued requests and their arrival ticks, oldest first. */
    private final Map<Exchange, Long> waiting = new LinkedHashMap<>();

    private long recentBytes;
    private long ticks;

    RouteQueue(int maxRunning) {
        this.maxRunning = Math.max(MIN_RUNNING, maxRunning);
    }

    void add(Exchange exchange) {
        waiting.put(exchange, ticks);
        startNext();
    }

    /** @param bytes {@link Long#MAX_VALUE} for an answer that did not fit */
    void onAnswer(long bytes) {
        recentBytes = Math.max(Math.min(bytes, RUNNING_BYTES), recentBytes / 2);
    }

    void remove(Exchange exchange) {
        waiting.remove(exchange);
        running.remove(exchange);
        startNext();
    }

    private long window() {
        return Math.max(MIN_RUNNING, Math.min(maxRunning, RUNNING_BYTES / (recentBytes + 1)));
    }

    private void startNext() {
        while (!waiting.isEmpty() && running.size() < window()) {
            Exchange next = takeOldest();
            running.add(next);
            next.start();
        }
    }

    private Exchange takeOldest() {
        Exchange oldest = waiting.keySet().iterator().next();
        waiting.remove(oldest);
        return oldest;
    }

    void tick() {
        ticks++;
        int longest = window() < maxRunning ? SHORT_WAIT_TICKS : LONG_WAIT_TICKS;
        while (!waiting.isEmpty() && ticks - waiting.values().iterator().next() > longest) {
            takeOldest()
                    .fail(new Problem(
                            ProblemKind.OVERLOADED, "Too many requests for this path are in flight. Try again later"));
        }
    }
}
