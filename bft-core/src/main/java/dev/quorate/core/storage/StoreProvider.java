package dev.quorate.core.storage;

/** The location of a replica's store. */
@FunctionalInterface
public interface StoreProvider {
    /**
     * Opens the store, creating an empty one if there is none. Damage is reported in the result rather than thrown.
     *
     * @throws StoreException if the store is already open, belongs to another owner, or cannot be read or written
     */
    OpenedStore open(StoreOwner owner) throws StoreException;
}
