package dev.quorate.objects;

import java.util.Optional;

/** An optional single value that lives in the replica's store. It follows the rules for the values of a {@link StoredMap}. */
public final class StoredValue<V> extends StoredCollection<Long, V> {
    /** The key under which {@link Entries} and a {@link WatchRule} see the value. */
    public static final long KEY = 0;

    /** Creates a value that no client may watch. */
    public StoredValue() {
        this(WatchRule.nobody());
    }

    public StoredValue(WatchRule<Long> rule) {
        super(rule);
    }

    /** Returns the value; empty if none is set. */
    public Optional<V> get() {
        return table().get(KEY);
    }

    public void set(V value) {
        table().put(KEY, value);
    }

    /** Removes the value. Returns whether there was one. */
    public boolean clear() {
        return table().remove(KEY);
    }
}
