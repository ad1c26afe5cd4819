package dev.quorate.transport.metrics;

import dev.quorate.core.Limit;
import java.time.Duration;
import java.util.Map;

/**
 * The quotas and timers of a replica's service. Immutable.
 *
 * @param quotaRatios the highest fraction of each quota used by any client, keyed by the limit that sets it. At 1, calls are refused
 * @param quotaForecasts the time until a client fills a quota, for those that one is on course to fill
 * @param failedTimers how often the handlers of timers have failed since the replica started, including retries
 */
public record ServiceMetrics(Map<Limit, Double> quotaRatios, Map<Limit, Duration> quotaForecasts, long failedTimers) {
    public ServiceMetrics {
        quotaRatios = Map.copyOf(quotaRatios);
        quotaForecasts = Map.copyOf(quotaForecasts);
    }
}
