package dev.quorate.core.map;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how full a service's quotas are, and warns before they refuse calls. A quota is named after the limit that raises it. No result
 * depends on this class. For the service's thread, except {@link #fullest}.
 */
public final class QuotaGauges {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaGauges.class);
    private static final double FIRST_WARNING = 0.5;

    // The next warning needs this factor more, or so many positions. So a client that fills and frees its quota cannot
    // flood the log.
    private static final double GROWTH = 1.25;
    private static final long QUIET_POSITIONS = 100_000;

    /** Stands for all clients in {@link Limit#QUOTA_MIB}, which they share. */
    private static final ClientId ALL = new ClientId(0);

    private record Quota(
            ToDoubleFunction<Operation> gauge, Map<ClientId, Double> used, Map<ClientId, Warning> warned) {}

    private record Warning(double used, long position) {}

    private final Map<Limit, Quota> quotas = new EnumMap<>(Limit.class);

    void add(Limit limit, ToDoubleFunction<Operation> gauge) {
        quotas.put(limit, new Quota(gauge, new TreeMap<>(), new TreeMap<>()));
    }

    /** Measures all quotas of a read's client in the present state. */
    public void measure(Operation read) {
        quotas.forEach((limit, quota) -> {
            try {
                note(limit, read, quota.gauge().applyAsDouble(read));
            } catch (RuntimeException e) {
                LOG.debug("Cannot measure {}", limit.configName(), e); // A gauge must not stop the replica.
            }
        });
    }

    private synchronized void note(Limit limit, Operation read, double ratio) {
        Quota quota = quotas.get(limit);
        boolean isShared = limit == Limit.QUOTA_MIB;
        ClientId owner = isShared ? ALL : read.client();
        double used = Double.isFinite(ratio) ? ratio : 0; // A quota of 0 switches its feature off.
        quota.used().put(owner, used);
        long position = read.sequenceNumber().value();
        Warning last = quota.warned().get(owner);
        boolean isNews = last == null || used >= GROWTH * last.used() || position - last.position() >= QUIET_POSITIONS;
        if (used >= FIRST_WARNING && isNews && SharedWarnings.isNew(limit.configName())) {
            quota.warned().put(owner, new Warning(used, position));
            LOG.warn(
                    "A quota is filling up: {} has used {} %. Calls are refused when it is full, so free some space, or raise the limit {}",
                    isShared ? "the service" : owner, (long) (100 * used), limit.configName());
        }
    }

    /** Forgets all measurements, because the state, the limits or the clients have changed. */
    public synchronized void clear() {
        for (Quota quota : quotas.values()) {
            quota.used().clear();
            quota.warned().clear();
        }
    }

    /** For each quota, the largest part that a client has used. */
    public synchronized Map<Limit, Double> fullest() {
        Map<Limit, Double> fullest = new EnumMap<>(Limit.class);
        quotas.forEach((limit, quota) ->
                fullest.put(limit, quota.used().values().stream().reduce(0.0, Math::max)));
        return fullest;
    }
}
