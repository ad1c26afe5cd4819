package dev.quorate.simulator.node;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Message;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Observation;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Shows the steps of one state machine in its own order: each event, and then its effects. An effect is shown only when it is
 * carried out, and later events wait behind it. So checkers judge each effect by what the replica knew when it decided, and never
 * see an effect that a crash has cancelled.
 */
final class Steps {
    /** An event or an effect that has not been shown yet. */
    private static final class Item {
        private final Object step;
        /** Records are written in groups, and so before their turn. */
        private boolean isWritten;
        /** A crash may still cancel a record whose sync the driver waits for. */
        private boolean awaitsSync;
        /** The message in a written record; empty for a draft. */
        private Optional<Verified<? extends Message>> record = Optional.empty();

        private Item(Object step) {
            this.step = step;
        }
    }

    private final ReplicaId machine;
    private final ReplicaWatch.Driver driver;
    private final Deque<Item> waiting = new ArrayDeque<>();
    /** Those of them that are records, and not written yet. */
    private final Deque<Item> unwritten = new ArrayDeque<>();

    private boolean halted;
    private long clockMillis = -1;

    Steps(ReplicaId machine, ReplicaWatch.Driver driver) {
        this.machine = machine;
        this.driver = driver;
    }

    void handled(Event event, List<Effect> effects) {
        if (repeatsClock(event) && effects.isEmpty()) {
            return; // Such events are frequent, and tell the checkers nothing.
        }
        if (!(event instanceof Event.Recovered)) {
            waiting.add(new Item(event));
        }
        for (Effect effect : effects) {
            // A halt cancels all effects that wait.
            halted |= effect instanceof Effect.Halt;
            if (isShown(effect)) {
                waiting.add(new Item(effect));
            }
            if (effect instanceof Effect.Persist) {
                unwritten.add(waiting.getLast());
            }
        }
        showWhatIsDue(false);
    }

    /** Whether an event only reports the same time as the last one that reported a time. */
    private boolean repeatsClock(Event event) {
        long before = clockMillis;
        if (event instanceof Event.ClockRead clock) {
            clockMillis = clock.wallClockMillis();
        } else if (event instanceof Event.Drained drained) {
            clockMillis = drained.wallClockMillis();
        } else {
            return false;
        }
        return clockMillis == before;
    }

    private static boolean isShown(Effect effect) {
        return !(effect instanceof Effect.StartTimer || effect instanceof Effect.StopTimer);
    }

    /** The next record is written. */
    void stored(Optional<Verified<? extends Message>> record, boolean awaitsSync) {
        Item item = unwritten.remove();
        item.isWritten = true;
        item.record = record;
        item.awaitsSync = awaitsSync;
        showWhatIsDue(false);
    }

    /** All written records are durable. */
    void synced() {
        waiting.forEach(item -> item.awaitsSync = false);
        showWhatIsDue(false);
    }

    /** The next effect is carried out. It is not a record. */
    @SuppressWarnings("ReferenceEquality") // Equal effects may wait behind each other.
    void applied(Effect effect) {
        if (halted || !isShown(effect)) {
            return;
        }
        showWhatIsDue(true);
        if (waiting.isEmpty() || waiting.remove().step != effect) {
            throw new IllegalStateException("the driver applies an effect out of order: " + effect);
        }
        driver.show(new Observation.Applied(driver.now(), machine, effect));
        if (effect instanceof Effect.Report report && report.notice() instanceof Notice.RequestExpired expired) {
            driver.show(new Observation.Expired(driver.now(), expired.request()));
        }
        showWhatIsDue(false);
    }

    /** @param goesOn whether the driver has stopped waiting, with or without a sync */
    private void showWhatIsDue(boolean goesOn) {
        while (!halted
                && !waiting.isEmpty()
                && (goesOn || !waiting.element().awaitsSync)
                && (waiting.element().step instanceof Event || waiting.element().isWritten)) {
            Item item = waiting.remove();
            if (item.step instanceof Event event) {
                driver.show(new Observation.Handled(driver.now(), machine, event));
            } else {
                item.record.ifPresent(record -> driver.show(new Observation.Stored(driver.now(), machine, record)));
            }
        }
    }
}
