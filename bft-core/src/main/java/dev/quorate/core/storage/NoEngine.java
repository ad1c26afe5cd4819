package dev.quorate.core.storage;

import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;

/** The engine of a store that has none. It serves a service whose map stays empty, such as one that has not moved to its map yet. */
final class NoEngine implements StateEngine {
    @Override
    public Optional<Bytes> get(Bytes key) {
        return Optional.empty();
    }

    @Override
    public void write(List<Change> changes, boolean sync) throws StoreException {
        throw new StoreException(
                StoreException.Reason.FAILED,
                "this store cannot keep the map of a MapService: implement ReplicaStore.openEngine, and start the"
                        + " replica again");
    }

    @Override
    public void setAside() {
        // It has no records.
    }

    @Override
    public Optional<Bytes> salvage(Bytes key) {
        return Optional.empty();
    }

    @Override
    public void dropSalvage() {
        // It has no records.
    }

    @Override
    public void close() {
        // It holds nothing.
    }
}
