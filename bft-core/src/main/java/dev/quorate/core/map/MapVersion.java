package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import java.util.function.BooleanSupplier;

/** The map after a batch, for reads on other threads. Its nodes stay until it is closed, or another state is installed. Thread-safe. */
public final class MapVersion implements AutoCloseable {
    private final MapStore store;
    private final Pins.Pin pin;
    private final RecentWrites writes;
    private final SequenceNumber position;
    final Tree tree;

    /** On the service's thread, between batches. */
    MapVersion(MapStore store, Tree present, RecentWrites writes, SequenceNumber position) {
        this.store = store;
        this.writes = writes;
        this.position = position;
        Pins.Pin held = store.pinForReaders(position);
        pin = held;
        tree = present.on(id -> store.load(id, held));
    }

    /**
     * On the reader's thread.
     *
     * @param stops asked whenever the read uses the map
     */
    public MapRead beginRead(BooleanSupplier stops) {
        return new MapRead(tree, writes, position, stops);
    }

    /** Whether nodes may be missing, so that what a read has returned or thrown means nothing. */
    public boolean isVoid() {
        return !store.keeps(pin) || !store.isUsable();
    }

    @Override
    public void close() {
        pin.close();
    }
}
