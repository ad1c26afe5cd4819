package dev.quorate.core.smr.execution;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Renewal;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Handover;
import dev.quorate.core.smr.Carryover;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a member from ending one epoch after another. A replica can do that by rejoining, and a client by replaying a signed change whose
 * migration fails. So a repetition of either waits for {@value #IDLE_INTERVALS} idle status intervals and {@value #COOL_DOWNS} cool-downs:
 * a renewal can cost a second snapshot, which has its own.
 *
 * <p>A faulty primary can end each epoch before that delay is over. So a REJOIN is a repetition only within n² epochs of the last.
 * That leaves a whole rotation of first primaries in which no Byzantine replica skips the delay.
 */
public final class RenewalDelay {
    private static final int IDLE_INTERVALS = 5;
    private static final int COOL_DOWNS = 3;

    private final ClusterConfig config;

    /** What is left: here, and at most at any correct primary. */
    private long ticks;

    private long mostTicks;

    /** A restart forgets this, so corrected code can migrate at once. */
    private Carryover.Ends ends = Carryover.Ends.NONE;

    RenewalDelay(ClusterConfig config) {
        this.config = config;
        this.ticks = (long) IDLE_INTERVALS
                * config.limits().get(Limit.IDLE_STATUS_INTERVAL)
                / config.limits().get(Limit.STATUS_INTERVAL);
        this.mostTicks = ticks;
    }

    public void inherit(Carryover last) {
        ticks += COOL_DOWNS * last.coolDown().ticks();
        mostTicks += COOL_DOWNS * last.coolDown().mostTicks();
        ends = last.ends();
    }

    public Carryover.Ends carryover(Handover end) {
        List<List<Integer>> rejoined = new ArrayList<>(ends.rejoined());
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
    boolean permits(ReplicaId replica) {
        return isOver() || !hasRejoined(replica);
    }

    /** Whether every correct primary would, also one that remembers more epochs. */
    boolean permitsEverywhere(ReplicaId replica) {
        return isOverEverywhere() || (ends.rejoined().size() >= epochs() && !hasRejoined(replica));
    }

    private boolean hasRejoined(ReplicaId replica) {
        int number = config.replica(replica).number();
        return ends.rejoined().stream().anyMatch(numbers -> numbers.contains(number));
    }

    void onTick() {
        ticks--;
        mostTicks--;
    }

    /** Whether this replica would order a repetition now. */
    public boolean isOver() {
        return ticks <= 0;
    }

    /** Whether every correct primary would. */
    boolean isOverEverywhere() {
        return mostTicks <= 0;
    }

    boolean followsFailedMigration() {
        return ends.hasMigrationFailed();
    }
}
