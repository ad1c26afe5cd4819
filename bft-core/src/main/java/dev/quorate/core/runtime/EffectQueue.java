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
 * the record is written, and if it {@linkplain Effect.Persist#binds binds} until it is durable. One sync serves all records that wait when it begins. If the store fails, no waiting
 * effect is ever applied. For one thread.
 */
public final class EffectQueue {
    /** Stores a replica's records. */
    public interface Store {
        /** Appends the records in this order. Unless the store {@link #defersSyncs}, they are then as durable as it promises. */
        void persist(List<Effect.Persist> records) throws IOException;

        boolean defersSyncs();

        /** Makes all records durable, if the store {@link #defersSyncs}. */
        void sync() throws IOException;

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
    /** How many of the first records in the queue are written. */
    private int written;

    private boolean hasUnsynced;
    private boolean wantsSync;

    private boolean storeIsBusy;
    private boolean applying;

    /** @param carryOut completes an effect; a record is written by then, and perhaps not yet synced */
    public EffectQueue(Store store, Waiting waiting, Consumer<Effect> carryOut) {
        this.store = store;
        this.waiting = waiting;
        this.carryOut = carryOut;
    }

    /** Adds effects, which wait for {@link #apply}. But a {@code Effect.Halt} happens at once. */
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

    /** Whether a loss of power may cost records. */
    public boolean hasUnsynced() {
        return hasUnsynced;
    }

    /** Has the next {@link #apply} sync the records that are written by now, after the effects that need not wait for that. */
    public void requestSync() {
        wantsSync = hasUnsynced;
    }

    /** Whether an effect waits for the sync of all earlier records. So does a new state, which must not be durable before its log. */
    public static boolean needsSync(Effect effect) {
        return effect instanceof Effect.Persist record
                ? record.binds()
                : effect instanceof Effect.TakeSnapshot || effect instanceof Effect.InstallState;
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
        while ((wantsSync || !queue.isEmpty()) && !storeIsBusy) {
            if (queue.peek() instanceof Effect.Persist && written == 0) {
                persistAll();
            } else if (queue.isEmpty() || (hasUnsynced && needsSync(queue.peek()))) {
                wantsSync = false;
                await(store::sync, () -> hasUnsynced = false);
            } else {
                apply(queue.remove());
            }
        }
        applying = false;
    }

    private void apply(Effect effect) {
        if (effect instanceof Effect.Persist) {
            written--; // It was carried out with all others of its group.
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
            written = records.size();
            hasUnsynced = store.defersSyncs();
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
