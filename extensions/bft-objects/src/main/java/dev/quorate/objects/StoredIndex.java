package dev.quorate.objects;

import dev.quorate.objects.evolution.SinceVersion;
import dev.quorate.objects.evolution.UntilVersion;
import dev.quorate.objects.table.Index;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows of a {@link StoredMap} by a function of their values. Every write to the map keeps it up to date. Declare it as a final
 * field, after its map:
 *
 * <pre>{@code
 * private final StoredMap<Long, Block> blocks = new StoredMap<>();
 * private final StoredIndex<String, Long, Block> byAccount = blocks.indexBy(Block::account);
 * }</pre>
 *
 * <p>Search keys follow the rules for a map's keys. Rows with equal search keys are in the order of the map's keys.
 *
 * <p>To add an index to a map that has rows, mark it {@link SinceVersion}. It then fills itself in steps, and its queries are refused until it
 * {@link #isComplete}. Never change the function: add another index, and end this one with {@link UntilVersion}.
 *
 * @param <S> the type of the search key
 * @param <K> the type of the map's keys
 * @param <V> the type of the map's values
 * @since 3.0
 */
public final class StoredIndex<S, K, V> implements Selectable<S, K, V> {
    private final StoredMap<K, V> map;
    private final Function<? super V, ? extends @Nullable S> function;
    private final boolean isUnique;
    private Index<S, K, V> index;

    StoredIndex(StoredMap<K, V> map, Function<? super V, ? extends @Nullable S> function, boolean isUnique) {
        this.map = map;
        this.function = Objects.requireNonNull(function, "function");
        this.isUnique = isUnique;
    }

    /** Selects the rows with this search key. */
    public Selection<K, V> equalTo(S key) {
        return select(Span.key(key));
    }

    @Override
    public Selection<K, V> select(Prefix<S> prefix, Span<S> span) {
        return new Selection<>(index().scan(prefix.bytes(), span));
    }

    /** Returns whether it answers queries: the service version in effect has it, and it has been filled. */
    public boolean isComplete() {
        return index().isComplete();
    }

    Index.Definition<S, K, V> definition() {
        if (!map.isBound()) {
            throw new UnfitException("its map is no field of this object: declare the map, and call indexBy on that");
        }
        return new Index.Definition<>(map.table(), function, isUnique);
    }

    @SuppressWarnings("unchecked") // The index was made for the type of the field.
    void bind(Index<?, ?, ?> own) {
        if (index != null && index != own) {
            throw new UnfitException("its index belongs to " + index + ": give each field a new one");
        }
        index = (Index<S, K, V>) own;
    }

    private Index<S, K, V> index() {
        if (index == null) {
            throw StoredCollection.unbound(this);
        }
        return index;
    }

    @Override
    public String toString() {
        return index == null ? "StoredIndex" : index.toString();
    }
}
