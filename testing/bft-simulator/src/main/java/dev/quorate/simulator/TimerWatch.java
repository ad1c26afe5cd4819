package dev.quorate.simulator;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Event;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Situation;
import java.util.function.BooleanSupplier;

/** Follows the earliest deadline of the service, and demands that timers fire although no correct client calls any more. */
final class TimerWatch {
    /** Timers are awaited that are due up to so long after the last batch. */
    private static final long HORIZON_MILLIS = 5_000;

    /** So much of a wait for the clocks is simulated, and the rest is skipped. An idle hour would take millions of steps. */
    private static final long LONGEST_IDLE_NANOS = 20_000_000_000L;

    private final World world;
    private final boolean hasAlarms;
    private SequenceNumber farthest = SequenceNumber.ZERO;
    private long deadlineMillis = Event.NO_DEADLINE;
    private long agreedMillis;
    private int batches;
    private long firedNanos;

    /** @param hasAlarms whether the service checks its own timers */
    TimerWatch(World world, boolean hasAlarms) {
        this.hasAlarms = hasAlarms;
        this.world = world;
        world.observe(this::observe);
    }

    private void observe(Observation observation) {
        if (observation instanceof Observation.Executed batch) {
            batch.timers()
                    .ifPresent(turn -> agreedMillis =
                            Math.max(agreedMillis, turn.agreed().time().toEpochMilli()));
        } else if (observation instanceof Observation.Handled step
                && step.event() instanceof Event.StateInstalled state) {
            onReached(state.sequenceNumber(), state.deadlineMillis());
        } else if (observation instanceof Observation.Handled step && step.event() instanceof Event.Executed batch) {
            if (batch.hasFiredTimers() && batch.sequenceNumber().isAfter(farthest)) {
                batches++;
                firedNanos = world.now();
                world.situations()
                        .reached(batch.results().isEmpty() ? Situation.TIMER_IN_PULSE : Situation.TIMER_BEFORE_CALL);
            }
            if (hasAlarms && batch.timers().contains(Result.error(Result.Outcome.SERVICE_FAILED))) {
                world.judged(Invariant.KEEPS_TIMERS);
            }
            onReached(batch.sequenceNumber(), batch.deadlineMillis());
        }
    }

    private void onReached(SequenceNumber at, long deadline) {
        if (!farthest.isAfter(at)) {
            farthest = at;
            deadlineMillis = deadline;
        }
    }

    /** In how many batches timers have fired. */
    int batches() {
        return batches;
    }

    /** When a timer has fired last. */
    long firedNanos() {
        return firedNanos;
    }

    /**
     * Runs until the timers within the horizon have fired, or timers are paused. Returns false if none fires within both periods.
     *
     * @param skewNanos how far the wall clocks may have to advance before backups miss a timer that their primary ignores
     */
    boolean allFire(Stepper time, long timeoutNanos, long skewNanos, BooleanSupplier isPaused) {
        long idleNanos = Math.min(skewNanos, LONGEST_IDLE_NANOS);
        long horizon = agreedMillis + HORIZON_MILLIS;
        BooleanSupplier isDone = () -> deadlineMillis > horizon || isPaused.getAsBoolean();
        while (world.violation().isEmpty() && !isDone.getAsBoolean()) {
            long before = firedNanos;
            BooleanSupplier hasFired = () -> isDone.getAsBoolean() || firedNanos > before;
            if (!time.runUntil(world.now() + idleNanos, hasFired) && idleNanos < skewNanos) {
                world.situations().reached(Situation.CLOCK_WAIT_SKIPPED);
                world.advanceWallClocks(skewNanos - idleNanos);
            }
            if (!time.runUntil(world.now() + timeoutNanos, hasFired)) {
                return false;
            }
        }
        return true;
    }
}
