package dev.quorate.objects.table;

import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Prefix;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.StoredTimers;

/** Gives the internal packages those members of stable types that are package-private, so that programs cannot call them. */
public interface Bridge {
    /**
     * Makes a stored collection a view of the table.
     *
     * @throws UnfitException if it belongs to another table
     */
    void bind(Object collection, Table<?, ?> table);

    Index.Definition<?, ?, ?> definitionOf(StoredIndex<?, ?, ?> index);

    void bind(StoredIndex<?, ?, ?> field, Index<?, ?, ?> index);

    <K> Table<K, ?> tableOf(StoredTimers<K> timers);

    <K> StoredTimers.Handler<? super K> handlerOf(StoredTimers<K> timers);

    <K> Prefix<K> prefix(Bytes bytes);
}
