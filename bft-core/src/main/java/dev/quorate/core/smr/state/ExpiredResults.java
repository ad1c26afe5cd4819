package dev.quorate.core.smr.state;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The results that sweeps have just dropped from the state. A faulty primary of MinBFT can backdate a call and a sweep, so only the
 * replica's own status intervals show that the client has stopped waiting. Not replicated, and not stored.
 *
 * <p>Bounds: those of {@link KeptResults}, once more.
 */
public final class ExpiredResults {
    /** A result that the next epoch keeps for another {@code millisLeft}. */
    public record Carried(RequestId request, Result result, long millisLeft) {}

    private final KeptResults results;
    private final Map<RequestId, Long> deadlines = new LinkedHashMap<>();
    private final long tickMillis;
    private final long timeoutMillis;
    private long nowMillis;

    ExpiredResults(Limits limits) {
        this.results = new KeptResults(limits);
        this.tickMillis = limits.get(Limit.STATUS_INTERVAL);
        this.timeoutMillis = limits.get(Limit.CLIENT_TIMEOUT);
    }

    void add(KeptResult swept) {
        // The current interval may be almost over.
        keep(new Carried(swept.request(), swept.result(), timeoutMillis + tickMillis));
    }

    public void keep(Carried carried) {
        results.add(carried.request(), carried.result(), 0);
        deadlines.put(carried.request(), nowMillis + carried.millisLeft());
    }

    /** Null if it is not kept. */
    KeptResult entry(RequestId request) {
        return results.entry(request);
    }

    Optional<Result> find(RequestId request) {
        return Optional.ofNullable(results.find(request));
    }

    /** A status interval has passed. */
    public void onTick() {
        nowMillis = deadlines.isEmpty() ? 0 : nowMillis + tickMillis;
        deadlines.forEach((request, deadline) -> {
            if (deadline <= nowMillis) {
                results.remove(request);
            }
        });
        deadlines.keySet().removeIf(request -> !results.has(request));
    }

    public List<Carried> carryover() {
        return deadlines.keySet().stream()
                .filter(results::has)
                .map(request -> new Carried(request, results.find(request), deadlines.get(request) - nowMillis))
                .toList();
    }
}
