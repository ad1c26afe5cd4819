package dev.quorate.core.map;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how full a service's quotas are, and warns before they refuse calls. A quota is named after the limit that raises it. No result
 * depends on this class. For the service's thread, except {@link #fullest} and {@link #soonestFull}.
 */
public final class QuotaGauges {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaGauges.class);
    private static final double FIRST_WARNING = 0.5;

    // The next warning needs this factor more, or so many positions. So a client that fills and frees its quota cannot
    // flood the log.
    private static final double GROWTH = 1.25;
    private static final long QUIET_POSITIONS = 100_000;

    private static final Duration BETWEEN_FORECASTS = Duration.ofHours(6);

    /** Stands for all clients in {@link Limit#QUOTA_MIB}, which they share. */
    private static final ClientId ALL = new ClientId(0);

    private record Quota(
            ToDoubleFunction<Operation> gauge,
            Map<ClientId, Double> used,
            Map<ClientId, Warning> warned,
            Map<ClientId, QuotaForecast> forecasts,
            Map<ClientId, Instant> foretold) {}

    private record Warning(double used, long position) {}

    private final Map<Limit, Quota> quotas = new EnumMap<>(Limit.class);
    private final Map<Limit, Function<Operation, Optional<Duration>>> retentions = new EnumMap<>(Limit.class);

    void add(Limit limit, ToDoubleFunction<Operation> gauge) {
        quotas.put(limit, new Quota(gauge, new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), new TreeMap<>()));
    }

    /** Says for how long an entry counts towards a quota, under the rules of a read. */
    void setRetention(Limit limit, Function<Operation, Optional<Duration>> retention) {
        retentions.put(limit, retention);
    }

    /** Measures all quotas of a read's client in the present state. The agreed time is empty until a call has run. */
    public void measure(Operation read, Optional<Instant> time) {
        quotas.forEach((limit, quota) -> {
            try {
                double ratio = quota.gauge().applyAsDouble(read);
                double used = Double.isFinite(ratio) ? ratio : 0; // A quota of 0 switches its feature off.
                note(limit, read, used);
                time.ifPresent(now -> foretell(limit, read, used, now));
            } catch (RuntimeException e) {
                LOG.debug("Cannot measure {}", limit.configName(), e); // A gauge must not stop the replica.
            }
        });
    }

    private static ClientId ownerOf(Limit limit, Operation read) {
        return limit == Limit.QUOTA_MIB ? ALL : read.client();
    }

    private static Object nameOfOwner(Limit limit, Operation read) {
        return limit == Limit.QUOTA_MIB ? "the service" : read.client();
    }

    private synchronized void foretell(Limit limit, Operation read, double used, Instant now) {
        Quota quota = quotas.get(limit);
        ClientId owner = ownerOf(limit, read);
        QuotaForecast forecast = quota.forecasts().computeIfAbsent(owner, first -> new QuotaForecast(now, used));
        forecast.add(
                now,
                used,
                retentions.getOrDefault(limit, any -> Optional.empty()).apply(read));
        boolean isDue = !now.minus(BETWEEN_FORECASTS).isBefore(quota.foretold().getOrDefault(owner, Instant.MIN));
        if (forecast.untilFull().isPresent() && isDue && SharedWarnings.isNew("forecast of " + limit.configName())) {
            quota.foretold().put(owner, now);
            LOG.warn(
                    "A quota will be full: at its present rate, {} will reach it at about {}, and calls will be refused. Raise the limit {}",
                    nameOfOwner(limit, read),
                    now.plus(forecast.untilFull().get()).truncatedTo(ChronoUnit.MINUTES),
                    limit.configName());
        }
    }

    private synchronized void note(Limit limit, Operation read, double used) {
        Quota quota = quotas.get(limit);
        ClientId owner = ownerOf(limit, read);
        quota.used().put(owner, used);
        long position = read.sequenceNumber().value();
        Warning last = quota.warned().get(owner);
        boolean isNews = last == null || used >= GROWTH * last.used() || position - last.position() >= QUIET_POSITIONS;
        if (used >= FIRST_WARNING && isNews && SharedWarnings.isNew(limit.configName())) {
            quota.warned().put(owner, new Warning(used, position));
            LOG.warn(
                    "A quota is filling up: {} has used {} %. Calls are refused when it is full, so free some space, or raise the limit {}",
                    nameOfOwner(limit, read), (long) (100 * used), limit.configName());
        }
    }

    /** Forgets all measurements, because the state, the limits or the clients have changed. */
    public synchronized void clear() {
        for (Quota quota : quotas.values()) {
            quota.used().clear();
            quota.warned().clear();
            quota.forecasts().clear();
            quota.foretold().clear();
        }
    }

    /** For each quota, the largest part that a client has used. */
    public synchronized Map<Limit, Double> fullest() {
        Map<Limit, Double> fullest = new EnumMap<>(Limit.class);
        quotas.forEach((limit, quota) ->
                fullest.put(limit, quota.used().values().stream().reduce(0.0, Math::max)));
        return fullest;
    }

    /** For each quota that some client is on course to fill, the shortest time until then. */
    public synchronized Map<Limit, Duration> soonestFull() {
        Map<Limit, Duration> soonest = new EnumMap<>(Limit.class);
        quotas.forEach((limit, quota) -> quota.forecasts().values().stream()
                .flatMap(forecast -> forecast.untilFull().stream())
                .min(Duration::compareTo)
                .ifPresent(time -> soonest.put(limit, time)));
        return soonest;
    }
}
