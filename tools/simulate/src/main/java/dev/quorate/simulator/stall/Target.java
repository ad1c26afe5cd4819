package dev.quorate.simulator.stall;

import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.smr.Notice;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What the adversary knows of a correct replica: its view, what has happened there, and its timeout. */
final class Target {
    static final long FIRST_TIMEOUT_NANOS = Limit.VIEW_TIMEOUT.defaultValue() * 1_000_000L;

    private final World world;
    private final SimReplica replica;
    private final Map<Rule.Trigger, Long> triggeredAtNanos = new EnumMap<>(Rule.Trigger.class);
    private final Set<String> noticeTypes = new TreeSet<>();
    private View view = View.ZERO;
    private long longestTimeoutNanos = FIRST_TIMEOUT_NANOS;

    Target(World world, SimReplica replica) {
        this.world = world;
        this.replica = replica;
    }

    ReplicaId id() {
        return replica.id();
    }

    View view() {
        return view;
    }

    SequenceNumber stable() {
        return replica.status().orElseThrow().stable();
    }

    boolean isIn(Epoch epoch) {
        return replica.config()
                .filter(config -> config.epoch().code() == epoch.code())
                .isPresent();
    }

    /** The longest view timeout that the replica has had, so that one that shrinks and grows in turns does not pass for growing. */
    long longestTimeoutNanos() {
        longestTimeoutNanos = Math.max(longestTimeoutNanos, timeoutNanos());
        return longestTimeoutNanos;
    }

    private long timeoutNanos() {
        return Math.max(FIRST_TIMEOUT_NANOS, replica.viewTimeout().toNanos());
    }

    /** The triggers count anew, as if the replica had just entered view 0. */
    void startOver() {
        arriveIn(View.ZERO);
        trigger(Rule.Trigger.IT_ENTERS);
    }

    Set<String> noticeTypes() {
        return noticeTypes;
    }

    /** Returns whether the notice concerns a view or a state transfer. */
    boolean onNotice(Notice notice) {
        if (!(notice instanceof Notice.Rejected)) {
            noticeTypes.add(notice.getClass().getSimpleName());
        }
        switch (notice) {
            case Notice.ViewLeft left -> arriveIn(left.target());
            case Notice.ViewEntered _ -> trigger(Rule.Trigger.IT_ENTERS);
            case Notice.PrimarySuspected _ -> trigger(Rule.Trigger.IT_ASKS_TO_LEAVE);
            default -> {
                return notice instanceof Notice.StateTransferFinished;
            }
        }
        return true;
    }

    void compareWith(List<Target> all) {
        if (all.stream().allMatch(other -> other.view.compareTo(view) >= 0)) {
            trigger(Rule.Trigger.ALL_HAVE_ARRIVED);
        }
        if (all.stream().anyMatch(other -> other.view.compareTo(view) > 0)) {
            trigger(Rule.Trigger.ANOTHER_HAS_LEFT);
        }
    }

    private void arriveIn(View next) {
        view = next;
        triggeredAtNanos.clear();
        trigger(Rule.Trigger.IT_ARRIVES);
    }

    private void trigger(Rule.Trigger trigger) {
        triggeredAtNanos.putIfAbsent(trigger, world.now());
    }

    boolean isPast(Rule.Trigger trigger, double timeouts) {
        Long since = triggeredAtNanos.get(trigger);
        return since != null && world.now() - since >= (long) (timeouts * (double) timeoutNanos());
    }
}
