package dev.quorate.core.smr.policy.link;

import java.util.OptionalLong;
import java.util.function.LongBinaryOperator;

/**
 * The lowest or highest of the recent samples. A sample counts for at least one period and for less than two, because links and
 * machines change. Times are in any one unit, from any origin.
 */
public final class Recent {
    private final long period;
    private final LongBinaryOperator better;
    private OptionalLong present = OptionalLong.empty();
    private OptionalLong before = OptionalLong.empty();
    private long periodBegan;

    private Recent(long period, LongBinaryOperator better) {
        this.period = period;
        this.better = better;
    }

    public static Recent lowest(long period) {
        return new Recent(period, Math::min);
    }

    public static Recent highest(long period) {
        return new Recent(period, Math::max);
    }

    public void add(long sample, long now) {
        expire(now);
        if (present.isEmpty() || better.applyAsLong(present.getAsLong(), sample) != present.getAsLong()) {
            present = OptionalLong.of(sample);
        }
    }

    /** Empty if there is no recent sample. */
    public OptionalLong value(long now) {
        expire(now);
        if (present.isEmpty() || before.isEmpty()) {
            return present.isEmpty() ? before : present;
        }
        return OptionalLong.of(better.applyAsLong(present.getAsLong(), before.getAsLong()));
    }

    private void expire(long now) {
        long periods = Math.abs(now - periodBegan) / period; // A wall clock may be set back.
        if (periods > 0) {
            before = periods == 1 ? present : OptionalLong.empty();
            present = OptionalLong.empty();
            periodBegan = periods == 1 && now - periodBegan > 0 ? periodBegan + period : now;
        }
    }
}
