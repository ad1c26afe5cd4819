package dev.quorate.objects;

import dev.quorate.objects.table.Table;
import java.util.Objects;

/** What the stored collections share: each is a view of a {@link Table}, which it gets from the field that holds it. */
abstract class StoredCollection<K, V> {
    private final WatchRule<K> rule;
    private Table<K, V> table;

    StoredCollection(WatchRule<K> rule) {
        this.rule = Objects.requireNonNull(rule, "rule");
    }

    @SuppressWarnings("unchecked") // The table was made for the type of the field.
    final void bind(Table<?, ?> own) {
        if (table != null && table != own) {
            throw new UnfitException("its collection belongs to " + table + ": give each field a new one");
        }
        table = (Table<K, V>) own;
        table.watchedBy(rule);
    }

    final boolean isBound() {
        return table != null;
    }

    final Table<K, V> table() {
        if (table == null) {
            throw unbound(this);
        }
        return table;
    }

    static IllegalStateException unbound(Object collection) {
        return new IllegalStateException("a " + collection.getClass().getSimpleName()
                + " must be a final field of the replicated class, or of a helper that is not transient."
                + " It works only during a call, not in the constructor. In a unit test, use LocalClient");
    }

    @Override
    public String toString() {
        return table == null ? getClass().getSimpleName() : table.toString();
    }
}
