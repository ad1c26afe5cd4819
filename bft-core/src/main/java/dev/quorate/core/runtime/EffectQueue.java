package dev.quorate.core.runtime;

import dev.quorate.core.smr.Effect;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Applies a replica's effects in order, both in production and in simulations. Effects that follow a record wait until
 * it is written or, if it is {@linkplain Effect.Persist#binds binding}, until it is durable. One sync covers all
 * records that are pending when it begins. If the store fails, no queued effect is ever applied. Confined to one
 * thread.
 */
public final class EffectQueue {
    /** Stores a replica's records. */
    public interface Store {
        /**
         * Appends the records in order. Unless the store {@link #defersSyncs}, they have its promised durability on
         * return.
         */
        void persist(List<Effect.Persist> records) throws IOException;

        boolean defersSyncs();

        /** Makes all records durable, if the store {@link #defersSyncs}. */
        void sync() throws IOException;

        /** Discards data that is no longer needed. */
        void discard(Effect.Discard discard) throws IOException;
    }

    /** An operation on the store. */
    @FunctionalInterface
    public interface StoreAction {
        void run() throws IOException;
    }

    /**
     * How a driver waits for the store: by blocking its thread in production, or by advancing virtual time in a
     * simulation.
     */
    @FunctionalInterface
    public interface Waiting {
        /** Runs {@code action}, and then {@code then}, now or later. If the action fails, ends the replica instead. */
        void await(StoreAction action, Runnable then);
    }

    private final Store store;
    private final Waiting waiting;
    private final Consumer<Effect> carryOut;
    private final Deque<Effect> queue = new ArrayDeque<>();
    /** The number of records at the front of the queue that have been written. */
    private int written;

    private boolean hasUnsynced;
    private boolean wantsSync;

    private boolean storeIsBusy;
    private boolean applying;

    /**
     * Creates an empty queue.
     *
     * @param carryOut completes an effect; a record has been written by then, but not necessarily synced
     */
    public EffectQueue(Store store, Waiting waiting, Consumer<Effect> carryOut) {
        this.store = store;
        this.waiting = waiting;
        this.carryOut = carryOut;
    }

    /** Queues effects until {@link #apply} is called. An {@code Effect.Halt}, however, takes effect immediately. */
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

    /**
     * Drops the queued effects, which may stem from the wrong state. Reports are still delivered, because they may
     * explain the halt.
     */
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

    /** Returns whether there are unsynced records, which a power failure could lose. */
    public boolean hasUnsynced() {
        return hasUnsynced;
    }

    /** Makes the next {@link #apply} sync the records written so far, after applying the effects that need no sync. */
    public void requestSync() {
        wantsSync = hasUnsynced;
    }

    /**
     * Returns whether an effect must wait until all earlier records are synced. This includes a new state, which must
     * not become durable before its log.
     */
    public static boolean needsSync(Effect effect) {
        return effect instanceof Effect.Persist record
                ? record.binds()
                : effect instanceof Effect.TakeSnapshot || effect instanceof Effect.InstallState;
    }

    /** Returns whether all effects have been applied. */
    public boolean isIdle() {
        return queue.isEmpty() && !storeIsBusy && !applying;
    }

    /** Applies waiting effects until one has to wait for the store. The rest follow automatically. */
    public void apply() {
        if (applying) {
            return; // A reentrant call: the running loop applies the new effects in order.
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
        switch (effect) {
            case Effect.Persist _ -> written--; // Already applied with the rest of its group.
            case Effect.Discard discard -> await(() -> store.discard(discard), () -> carryOut.accept(effect));
            case Effect.EndEpoch _ -> {
                queue.clear(); // Nothing follows.
                carryOut.accept(effect);
            }
            default -> carryOut.accept(effect);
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
