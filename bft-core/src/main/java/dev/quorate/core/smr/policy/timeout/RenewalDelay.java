package dev.quorate.core.smr.policy.timeout;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.smr.Carryover;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Keeps a member from ending one epoch after another. A replica can do that by rejoining, and a client by replaying a signed change whose
 * migration fails. So a repetition of either waits for {@value #IDLE_INTERVALS} idle status intervals and {@value #COOL_DOWNS} cool-downs:
 * a renewal can cost a second snapshot, which has its own. The idle intervals double with each further REJOIN of the same replica, up to
 * {@value #MOST_DOUBLINGS} times, so that it can neither keep large calls from finishing nor hurry the primaries along.
 *
 * <p>A faulty primary can end each epoch before that delay is over. So a REJOIN is a repetition only within n² epochs of the last.
 * That leaves a whole rotation of first primaries in which no Byzantine replica skips the delay.
 */
public final class RenewalDelay {
    private static final int IDLE_INTERVALS = 5;
    private static final int COOL_DOWNS = 3;
    private static final int MOST_DOUBLINGS = 4;

    private final ClusterConfig config;

    private final long idleTicks;

    private Carryover.CoolDown coolDown = Carryover.NONE.coolDown();
    private int doublings;
    private long ticks;

    /** A restart forgets this, so corrected code can migrate at once. */
    private Carryover.Ends ends = Carryover.Ends.NONE;

    public RenewalDelay(ClusterConfig config) {
        this.config = config;
        this.idleTicks = (long) IDLE_INTERVALS
                * config.limits().get(Limit.IDLE_STATUS_INTERVAL)
                / config.limits().get(Limit.STATUS_INTERVAL);
    }

    public void inherit(Carryover last) {
        coolDown = last.coolDown();
        ends = last.ends();
    }

    public Carryover.Ends carryover(Handover end) {
        boolean isFirst = config.epoch().isFirst() && ends.rejoined().isEmpty(); // Then nobody remembers more.
        List<List<Integer>> rejoined =
                new ArrayList<>(isFirst ? Collections.nCopies(epochs(), List.of()) : ends.rejoined());
        rejoined.add(Renewal.decode(end.configuration()).stream()
                .flatMap(renewal -> renewal.nonces().keySet().stream())
                .map(replica -> config.replica(replica).number())
                .toList());
        return new Carryover.Ends(
                List.copyOf(rejoined.subList(Math.max(0, rejoined.size() - epochs()), rejoined.size())),
                end.isOfFailedMigration());
    }

    private int epochs() {
        return config.n() * config.n();
    }

    /** Whether this replica would order another REJOIN of {@code replica} now. */
    public boolean permits(ReplicaId replica) {
        return rejoinsOf(replica) == 0 || hasLasted(idleTicksAfter(rejoinsOf(replica)), coolDown.ticks());
    }

    /** Whether every correct primary would. It may have counted a repetition in each epoch that this replica does not remember. */
    public boolean permitsEverywhere(ReplicaId replica) {
        long most = rejoinsOf(replica) + Math.max(0, epochs() - ends.rejoined().size());
        return most == 0 || hasLasted(idleTicksAfter(most), coolDown.mostTicks());
    }

    private long idleTicksAfter(long rejoins) {
        return idleTicks << Math.max(doublings, Math.min(MOST_DOUBLINGS, rejoins - 1));
    }

    private long rejoinsOf(ReplicaId replica) {
        int number = config.replica(replica).number();
        return ends.rejoined().stream()
                .filter(numbers -> numbers.contains(number))
                .count();
    }

    /** Whether the last epoch ended for this replica's REJOIN. */
    public boolean hasJustRejoined(ReplicaId replica) {
        List<List<Integer>> rejoined = ends.rejoined();
        return !rejoined.isEmpty()
                && rejoined.getLast().contains(config.replica(replica).number());
    }

    public void onTick() {
        ticks++;
    }

    /** From now on, the idle intervals are doubled so many times. */
    public void stretch(int times) {
        doublings = times;
    }

    /** Whether clients have had time to follow into this epoch. */
    public boolean haveClientsFollowed() {
        return hasLasted(idleTicks, coolDown.ticks());
    }

    /** Whether this replica would order the retry of a migration now. */
    public boolean isOver() {
        return hasLasted(idleTicks << doublings, coolDown.ticks());
    }

    /** Whether every correct primary would, unless it has counted more epochs with a laggard. */
    public boolean isOverEverywhere() {
        return hasLasted(idleTicks << doublings, coolDown.mostTicks());
    }

    private boolean hasLasted(long idle, long coolDownTicks) {
        return ticks >= idle + COOL_DOWNS * coolDownTicks;
    }

    public boolean followsFailedMigration() {
        return ends.hasMigrationFailed();
    }
}
