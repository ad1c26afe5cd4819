package dev.quorate.core.smr.view;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import java.util.Map;
import java.util.TreeMap;

/**
 * Limits for how long a full uplink excuses complaints (docs/internals/replication.md, "Full links"). A faulty primary can feign one, and only another
 * primary shows the difference. So a replica that has needed the excuse for {@value #TIMEOUTS} view timeouts in all loses it for a period of
 * trials. At most {@code f} replicas are without it, so a cluster whose links really are full keeps the next primary.
 *
 * <p>Bound: one number for each replica.
 */
final class LinkExcuses {
    private static final int TIMEOUTS = 60;

    private final int f;
    private final long limitTicks;
    private final long periodTicks;
    private final long standingTicks;
    /** The ticks for which each replica was excused. Beyond the limit, they count its time without the excuse. */
    private final Map<ReplicaId, Long> used = new TreeMap<>();

    /** It is charged even after its view has ended, so that all replicas see it reach the limit. */
    private ReplicaId excused;

    private long ticksToCharge;

    LinkExcuses(Limits limits, int f) {
        long interval = limits.get(Limit.STATUS_INTERVAL);
        this.f = f;
        this.limitTicks = (long) TIMEOUTS * limits.get(Limit.VIEW_TIMEOUT) / interval;
        this.periodTicks = 1_000L * limits.get(Limit.PRIMARY_TRIAL_SECONDS) / interval;
        this.standingTicks = limitTicks * Tenure.TIMEOUTS / TIMEOUTS;
    }

    /** Only its uplink can excuse this primary from a complaint. Returns whether it does, and then charges the next tenure. */
    boolean excuse(ReplicaId primary) {
        if (hasLost(primary)) {
            return false;
        }
        excused = primary;
        ticksToCharge = standingTicks;
        return true;
    }

    /** A status interval has passed. */
    void onTick() {
        used.replaceAll((replica, ticks) -> ticks > limitTicks ? ticks + 1 : ticks);
        if (ticksToCharge-- > 0 && !hasLost(excused)) {
            boolean mayLose = used.keySet().stream().filter(this::hasLost).count() < f;
            used.put(excused, Math.min(used.getOrDefault(excused, 0L) + 1, mayLose ? limitTicks + 1 : limitTicks));
        }
        used.values().removeIf(ticks -> ticks > limitTicks + periodTicks);
    }

    private boolean hasLost(ReplicaId replica) {
        return used.getOrDefault(replica, 0L) > limitTicks;
    }

    Map<ReplicaId, Long> carryover() {
        return new TreeMap<>(used);
    }

    void inherit(Map<ReplicaId, Long> earlier) {
        used.putAll(earlier);
    }
}
