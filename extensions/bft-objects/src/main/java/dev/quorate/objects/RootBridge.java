package dev.quorate.objects;

import dev.quorate.crypto.Bytes;
import dev.quorate.objects.table.Bridge;
import dev.quorate.objects.table.Index;
import dev.quorate.objects.table.Table;

/** The one {@link Bridge}, which {@link ObjectService} hands to its objects. */
final class RootBridge implements Bridge {
    @Override
    public void bind(Object collection, Table<?, ?> table) {
        ((StoredCollection<?, ?>) collection).bind(table);
    }

    @Override
    public Index.Definition<?, ?, ?> definitionOf(StoredIndex<?, ?, ?> index) {
        return index.definition();
    }

    @Override
    public void bind(StoredIndex<?, ?, ?> field, Index<?, ?, ?> index) {
        field.bind(index);
    }

    @Override
    public <K> Table<K, ?> tableOf(StoredTimers<K> timers) {
        return timers.table();
    }

    @Override
    public <K> StoredTimers.Handler<? super K> handlerOf(StoredTimers<K> timers) {
        return timers.handler();
    }

    @Override
    public <K> Prefix<K> prefix(Bytes bytes) {
        return new Prefix<>(bytes);
    }
}
