package dev.quorate.store.testkit;

import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.StoreProvider;

/** The location of one store, and a way to kill the process that uses it. */
public interface StoreUnderTest {
    /** Returns the provider for this location. It opens the same store every time. */
    StoreProvider provider();

    /**
     * Kills the process that has the store open, giving it no chance to write anything more. Stores opened earlier are not used
     * again.
     */
    void kill() throws Exception;

    /**
     * Returns the store's condition after it was used and opened again: {@link Condition#INTACT} if it keeps its contents,
     * {@link Condition#LOST} if it only remembers that it was used, {@link Condition#FRESH} if not even that.
     */
    Condition afterwards();

    /**
     * Returns whether {@link #kill} may also lose what is not synced, as a power failure does. If not, the contract also checks
     * in sync mode that a {@link dev.quorate.core.storage.DeferredLog#write} survives.
     */
    default boolean mayLosePower() {
        return true;
    }
}
