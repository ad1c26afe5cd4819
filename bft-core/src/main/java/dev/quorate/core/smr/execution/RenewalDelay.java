package dev.quorate.core.smr.execution;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Carryover;

/**
 * Keeps a member from ending one epoch after another. A replica can do that by rejoining, and a client by replaying a signed change whose
 * migration fails. So a repetition of either waits for {@value #IDLE_INTERVALS} idle status intervals and {@value #COOL_DOWNS} cool-downs:
 * a renewal can cost a second snapshot, which has its own.
 */
public final class RenewalDelay {
    private static final int IDLE_INTERVALS = 5;
    private static final int COOL_DOWNS = 3;

    private final ClusterConfig config;

    /** What is left: here, and at most at any correct primary. */
    private long ticks;

    private long mostTicks;

    /** A restart forgets this, so corrected code can migrate at once. */
    private boolean followsFailedMigration;

    RenewalDelay(ClusterConfig config) {
        this.config = config;
        this.ticks = (long) IDLE_INTERVALS
                * config.limits().get(Limit.IDLE_STATUS_INTERVAL)
                / config.limits().get(Limit.STATUS_INTERVAL);
        this.mostTicks = ticks;
    }

    /** The last epoch has ended with this cool-down. */
    public void inherit(Carryover.CoolDown coolDown) {
        ticks += COOL_DOWNS * coolDown.ticks();
        mostTicks += COOL_DOWNS * coolDown.mostTicks();
        followsFailedMigration = coolDown.followsFailedMigration();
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

    /** A change takes the place of a renewal, so a retry also waits for a rejoin that is under way. */
    boolean defers(Request request, boolean isPrimary, boolean isRejoinUnderWay) {
        return followsFailedMigration
                && request.kind() == Request.Kind.CHANGE
                && (isRejoinUnderWay || !(isPrimary ? isOver() : isOverEverywhere()))
                && ChangeKind.of(request, config) == ChangeKind.MIGRATION;
    }
}
