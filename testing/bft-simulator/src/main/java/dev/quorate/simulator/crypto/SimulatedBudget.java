package dev.quorate.simulator.crypto;

import dev.quorate.usig.UsigBudget;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The budget of a simulated device that wears out. A device has none until a fault limits it. */
public final class SimulatedBudget {
    /** Small, so that a short run can spend it. */
    private static final int RESERVE = 8;

    private static final int BURST = UsigBudget.MIN_BURST;

    private Optional<LongSupplier> clock = Optional.empty();
    private boolean isAmple;
    private int uisPerSecond;
    private double left;
    private long refilledNanos;

    SimulatedBudget() {}

    /** From now on the device has so many UIs left, and gains as many in a second. */
    public void limit(int uis, LongSupplier nanos) {
        clock = Optional.of(nanos);
        isAmple = false;
        uisPerSecond = uis;
        left = uis;
        refilledNanos = nanos.getAsLong();
    }

    /** From now on the reserve is gone too, and nothing refills. */
    public void exhaust() {
        limit(0, () -> 0);
        left = -RESERVE;
    }

    /** From now on the budget is always full. */
    public void raise() {
        isAmple = true;
    }

    Optional<UsigBudget> read() {
        refill();
        return clock.map(present -> new UsigBudget((long) Math.floor(left), BURST, RESERVE));
    }

    void spend() {
        refill();
        left--;
    }

    private void refill() {
        long now = clock.map(LongSupplier::getAsLong).orElse(0L);
        left = isAmple ? BURST : Math.min(BURST, left + (now - refilledNanos) / 1e9 * uisPerSecond);
        refilledNanos = now;
    }
}
