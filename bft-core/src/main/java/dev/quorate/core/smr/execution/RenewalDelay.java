package dev.quorate.core.smr.execution;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Handover;
import dev.quorate.core.smr.Carryover;
import java.util.stream.Stream;

/**
 * Keeps a member from ending one epoch after another. A replica can do that by rejoining, and a client by replaying a signed change whose
 * migration fails. So a repetition of either waits for {@value #IDLE_INTERVALS} idle status intervals and {@value #COOL_DOWNS} cool-downs:
 * a renewal can cost a second snapshot, which has its own.
 *
 * <p>A faulty primary can end each epoch before that delay is over. So a REJOIN is a repetition only within {@code n} epochs of the last.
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
        return new Carryover.Ends(
                Stream.concat(
                                ends.positions().stream(),
                                Stream.of(end.certificate().sequenceNumber()))
                        .skip(Math.max(0, ends.positions().size() + 1 - config.n()))
                        .toList(),
                end.isOfFailedMigration());
    }

    /** Whether one of the last {@code n} epochs may have ended at this position. */
    boolean isRecent(SequenceNumber end) {
        return ends.positions().size() < config.n() || !ends.positions().get(0).isAfter(end);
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
