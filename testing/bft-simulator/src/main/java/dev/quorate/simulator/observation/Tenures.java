package dev.quorate.simulator.observation;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.TimerId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Infers from a replica's views and ticks whether it grants its primary a long tenure.
 *
 * <p>The checkers count each replica's view changes since it started or was reconfigured. From the {@code f}-th on, the replica
 * grants long tenures, whose age they measure in its ticks. After a view that lasts {@code n-f} long tenures, the count restarts
 * at one.
 *
 * <p>Across a rejoin the count is known only within bounds: the next {@code f+1} view changes may interrupt or resume a tenure,
 * and a replica whose timeout has doubled may count afresh. {@code replaces-primary} and {@code bounded-store} use the upper
 * bound, and {@code keeps-tenure} the lower one.
 */
public final class Tenures {
    /** A short tenure lasts for so many view timeouts. */
    public static final int SHORT_TIMEOUTS = 3;

    /** A long tenure lasts for so many configured view timeouts, and at least as long as a short one. */
    public static final int LONG_TIMEOUTS = 20;

    /** A busy primary may get so many configured view timeouts to wind down, once a complaint counts. */
    public static final int NOTICE_TIMEOUTS = 3;

    /** A primary may resign so many configured view timeouts before its long tenure ends. */
    public static final int WIND_DOWN_TIMEOUTS = 2;

    /** By machine. */
    private final Map<ReplicaId, Count> counts = new TreeMap<>();

    public void observe(Observation observation) {
        if (observation instanceof Observation.Began began) {
            counts.put(began.replica(), countAfter(began));
        } else if (observation instanceof Observation.Handled handled
                && handled.event() instanceof Event.TimerFired fired
                && fired.timer().kind() == TimerId.Kind.STATUS) {
            countOf(handled.replica()).ifPresent(Count::onTick);
        } else if (observation instanceof Observation.Applied applied
                && applied.effect() instanceof Effect.Report report) {
            if (report.notice() instanceof Notice.ViewLeft left) {
                countOf(applied.replica()).ifPresent(count -> count.moveTo(left.target()));
            } else if (report.notice() instanceof Notice.ViewEntered entered) {
                countOf(applied.replica()).ifPresent(count -> count.enter(entered.view()));
            }
        }
    }

    private Count countAfter(Observation.Began began) {
        Count count = new Count(began.config());
        Carryover.Timing carried = began.memory().carryover().timing();
        if (carried.tenure().isPresent()) {
            // Stuck work, after which a replica counts afresh, has always doubled its timeout.
            countOf(began.replica()).ifPresent(earlier -> count.inherit(earlier, carried.doublings() > 0));
        }
        count.resume(began.status().view());
        return count;
    }

    private Optional<Count> countOf(ReplicaId machine) {
        return Optional.ofNullable(counts.get(machine));
    }

    /** Whether this replica may be ignoring complaints now, because a long tenure is running. */
    public boolean mayBeInLongTenure(ReplicaId machine) {
        return countOf(machine).filter(Count::mayBeInLongTenure).isPresent();
    }

    /** Whether this replica is in that view, and has counted enough primaries to grant a long tenure. */
    public boolean owesLongTenure(ReplicaId machine, View view) {
        return countOf(machine).filter(count -> count.owesLongTenure(view)).isPresent();
    }

    /** What one replica has seen in one epoch, since it last started. */
    private static final class Count {
        private final int f;
        private final long longTicks;
        private final long ticksToCountAfresh;

        private View view;

        // How many primaries have come before the present one.
        private int least;
        private int most;

        // The age of the tenure, in ticks.
        private long leastAge;
        private long mostAge;

        /** How many more view changes may only interrupt or resume the tenure of an earlier epoch. */
        private int unsure;

        private boolean hasEntered = true;

        Count(ClusterConfig config) {
            long interval = config.limits().get(Limit.STATUS_INTERVAL);
            long timeoutTicks = Math.max(2, Math.ceilDiv(config.limits().get(Limit.VIEW_TIMEOUT), interval));
            f = config.f();
            longTicks = LONG_TIMEOUTS * timeoutTicks;
            ticksToCountAfresh = (config.n() - f) * longTicks;
            view = config.epoch().firstView(config.n());
        }

        void inherit(Count earlier, boolean mayCountAfresh) {
            least = mayCountAfresh ? 0 : earlier.least;
            most = earlier.most + 1;
            mostAge = earlier.mostAge + 1;
            unsure = f + 1;
        }

        void onTick() {
            leastAge++;
            mostAge++;
        }

        void moveTo(View target) {
            if (target.compareTo(view) > 0) {
                least = mostAge >= ticksToCountAfresh ? 0 : least;
                most = hasEntered && leastAge >= ticksToCountAfresh ? 1 : most + 1;
                view = target;
                if (unsure == 0) {
                    least++;
                    mostAge = 0;
                }
                unsure = Math.max(0, unsure - 1);
                hasEntered = false;
                leastAge = 0;
            }
        }

        /** The tenure has not run while a quorum gathered. */
        void enter(View entered) {
            moveTo(entered);
            hasEntered = true;
            leastAge = 0;
        }

        /** A recovery reports none of the views that it passes. */
        void resume(View stored) {
            long passed = stored.number() - view.number();
            moveTo(stored);
            most = Math.max(most, (int) Math.min(f, passed));
        }

        boolean mayBeInLongTenure() {
            return most >= f && leastAge <= longTicks;
        }

        boolean owesLongTenure(View some) {
            return some.equals(view) && least >= f;
        }
    }
}
