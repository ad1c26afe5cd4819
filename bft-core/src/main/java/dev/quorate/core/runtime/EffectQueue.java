package dev.quorate.core.runtime;

import dev.quorate.core.smr.Effect;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Applies a replica's effects in their order, in production as in a simulation. Effects that follow a record wait until
 * the record is durable, and one sync serves all records that wait when it begins. If the store fails, no waiting
 * effect is ever applied. For one thread.
 */
public final class EffectQueue {
    /**
     * Stores a replica's binding records. Every method returns once its changes are as durable as the store promises.
     */
    public interface Store {
        /** Keeps all of the records, in this order, with one sync. */
        void persist(List<Effect.Persist> records) throws IOException;

        /** Forgets what is not needed any more. */
        void discard(Effect.Discard discard) throws IOException;
    }

    /** Something that the store does. */
    @FunctionalInterface
    public interface StoreAction {
        void run() throws IOException;
    }

    /** How a driver waits for the store: production by having its thread wait, a simulation by letting virtual time pass. */
    @FunctionalInterface
    public interface Waiting {
        /** Runs {@code action}, and then {@code then}, now or later. If the action fails, ends the replica instead. */
        void await(StoreAction action, Runnable then);
    }

    private final Store store;
    private final Waiting waiting;
    private final Consumer<Effect> carryOut;
    private final Deque<Effect> queue = new ArrayDeque<>();
    /** How many of the first records in the queue are durable. */
    private int durable;

    private boolean storeIsBusy;
    private boolean applying;

    /** @param carryOut completes an effect; any part that has to be stored is durable by then */
    public EffectQueue(Store store, Waiting waiting, Consumer<Effect> carryOut) {
        this.store = store;
        this.waiting = waiting;
        this.carryOut = carryOut;
    }

    /** Adds effects, which wait for {@link #apply}. But a {@link Effect.Halt} happens at once. */
    public void add(List<Effect> effects) {
        if (effects.isEmpty()) {
            return;
        }
        queue.addAll(effects);
        for (Effect effect : effects) {
            if (effect instanceof Effect.Halt halt) {
                halt(halt);
                return;
            }
        }
    }

    /** What waits may follow from the wrong state, so it stays unsaid. What is reported may explain the halt. */
    private void halt(Effect.Halt halt) {
        List<Effect> cancelled = List.copyOf(queue);
        queue.clear();
        for (Effect effect : cancelled) {
            if (effect instanceof Effect.Report) {
                carryOut.accept(effect);
            }
        }
        carryOut.accept(halt);
    }

    /** Whether all effects have been applied. */
    public boolean isIdle() {
        return queue.isEmpty() && !storeIsBusy && !applying;
    }

    /** Applies waiting effects until one has to wait for the store. The rest follow automatically. */
    public void apply() {
        if (applying) {
            return; // Applying an effect led to more of them: the loop below takes them in their turn.
        }
        applying = true;
        while (!queue.isEmpty() && !storeIsBusy) {
            if (queue.peek() instanceof Effect.Persist && durable == 0) {
                persistAll();
            } else {
                apply(queue.remove());
            }
        }
        applying = false;
    }

    private void apply(Effect effect) {
        if (effect instanceof Effect.Persist) {
            durable--; // It was carried out with all others of its group.
        } else if (effect instanceof Effect.Discard discard) {
            await(() -> store.discard(discard), () -> carryOut.accept(effect));
        } else if (effect instanceof Effect.EndEpoch) {
            queue.clear(); // Nothing follows.
            carryOut.accept(effect);
        } else {
            carryOut.accept(effect);
        }
    }

    private void persistAll() {
        List<Effect.Persist> records = new ArrayList<>();
        for (Effect effect : queue) {
            if (effect instanceof Effect.Persist record) {
                records.add(record);
            }
        }
        await(() -> store.persist(records), () -> {
            durable = records.size();
            records.forEach(carryOut);
        });
    }

    private void await(StoreAction action, Runnable then) {
        storeIsBusy = true;
        waiting.await(action, () -> {
            storeIsBusy = false;
            then.run();
            apply();
        });
    }
}
