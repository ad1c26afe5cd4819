package dev.quorate.objects.table;

import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.table.IndexState.Phase;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The entries of one {@link StoredIndex} at a replica: one for each row that has a search key. {@link Layout} describes the bytes.
 *
 * <p>Code may have changed the function. So a query checks each row against its entry, and a write requires the entry that it removes.
 */
public final class Index<S, K, V> {
    /** What a field declares. The function returns null for a row that is left out. */
    public record Definition<S, K, V>(Table<K, V> table, Function<? super V, ? extends S> function, boolean isUnique) {}

    final Table<K, V> table;
    final Layout<S, ?> layout;
    final String declaration;
    private final Definition<S, K, V> definition;

    /** The first service version that has it. */
    final int since;

    /** The first that lacks it again. */
    final OptionalInt until;

    /** Null until the running call needs it. */
    private IndexState state;

    /** Whether the map holds {@link #state}. */
    private boolean isStored;

    Index(Definition<S, K, V> definition, Layout<S, ?> layout, int since, OptionalInt until) {
        this.definition = definition;
        this.table = definition.table();
        this.layout = layout;
        this.since = since;
        this.until = until;
        this.declaration = layout.name() + " StoredIndex<" + layout.keyType().shape() + "> of " + table
                + (definition.isUnique() ? ", unique" : "");
    }

    public boolean existsIn(int version) {
        return since <= version && (until.isEmpty() || version < until.getAsInt());
    }

    /** Its key in the map, which is also that of its timer. */
    public Bytes stateKey() {
        return layout.countsKey();
    }

    // --- its state

    /** An index of an empty map is complete without a stored state. */
    IndexState state() {
        if (state == null) {
            Optional<Bytes> stored = map().get(stateKey());
            if (stored.isEmpty() && table.size() > 0) {
                throw new UnfitException(neverFilled());
            }
            isStored = stored.isPresent();
            state = stored.map(IndexState::decode).orElseGet(() -> IndexState.of(Phase.COMPLETE, declaration, 0));
        }
        return state;
    }

    void store(IndexState next) {
        map().put(stateKey(), next.encode());
        state = next;
        isStored = true;
    }

    void onCallEnded() {
        state = null;
    }

    StateMap map() {
        return table.tables().state();
    }

    public boolean isComplete() {
        return table.isIndexedBy(this) && state().phase() == Phase.COMPLETE;
    }

    String neverFilled() {
        return this + " lacks the rows that its map has already: mark it with the next @SinceVersion";
    }

    String outdated() {
        return this + " does not match its rows, so its function has changed. Restore the function,"
                + " or end this index with @UntilVersion and declare another with @SinceVersion";
    }

    // --- entries

    /** What the entries of all rows with the search key of this one begin with; empty if it is left out. */
    Optional<Bytes> searchKeyOf(V row) {
        return Optional.<S>ofNullable(definition.function().apply(row)).map(key -> named(() -> layout.encodeKey(key)));
    }

    Bytes entryKey(Bytes searchKey, Bytes at) {
        return named(() -> layout.inMap(
                Layout.join(layout.ownPart(searchKey), table.layout().ownPart(at))));
    }

    void add(Bytes searchKey, Bytes entryKey) {
        short length = (short) (entryKey.length() - searchKey.length());
        map().put(
                        entryKey,
                        Bytes.wrap(ByteBuffer.allocate(Short.BYTES)
                                .putShort(length)
                                .array()));
    }

    /** The key in the map of an entry's row. */
    Bytes rowKeyOf(StateMap.Entry entry) {
        return table.layout().inMap(entry.key().last(rowKeyLength(entry)).toArray());
    }

    private static int rowKeyLength(StateMap.Entry entry) {
        return entry.value().unsafeBuffer().getShort();
    }

    /** The row that has taken a search key of a unique index. */
    Optional<Bytes> holderOf(Bytes searchKey) {
        if (!definition.isUnique()) {
            return Optional.empty();
        }
        Iterator<StateMap.Entry> entries = map().withPrefix(searchKey).iterator();
        return entries.hasNext() ? Optional.of(rowKeyOf(entries.next())) : Optional.empty();
    }

    /** The row of an entry; empty if the function no longer gives that entry for it. */
    Optional<Scan.Row<V>> matchingRow(StateMap.Entry entry) {
        Bytes at = rowKeyOf(entry);
        Optional<Bytes> searchKey =
                Optional.of(Bytes.wrap(entry.key().unsafeArray(), 0, entry.key().length() - rowKeyLength(entry)));
        return table.getAt(at).filter(row -> searchKeyOf(row).equals(searchKey)).map(row -> new Scan.Row<>(at, row));
    }

    // --- queries

    public Scan<K, V> scan(Bytes prefix, Span<S> span) {
        if (!table.isIndexedBy(this)) {
            throw new UnfitException(this + " does not exist in this service version: ask isComplete first");
        } else if (!isComplete()) {
            throw new UnfitException(this + " " + state().progress() + ". It answers no query until it is complete");
        }
        return named(() -> new Scan<>(
                table, layout, layout.start(prefix, span), layout.end(prefix, span), false, this::checkedRow));
    }

    private Optional<Scan.Row<V>> checkedRow(StateMap.Entry entry) {
        Optional<Scan.Row<V>> row = matchingRow(entry);
        if (row.isEmpty() && map().get(entry.key()).isPresent()) {
            throw new UnfitException(outdated());
        }
        return row;
    }

    // --- writes

    /** Refuses the change of a row, or returns the writes that must go with it. Writes nothing itself. */
    Runnable prepare(Bytes at, Optional<V> before, Optional<V> after) {
        boolean isCovered = state().covers(at);
        Optional<Bytes> old = isCovered ? before.flatMap(this::searchKeyOf) : Optional.empty();
        Optional<Bytes> next = isCovered ? after.flatMap(this::searchKeyOf) : Optional.empty();
        if (old.equals(next)) {
            return () -> onWritten(at);
        } else if (next.flatMap(this::holderOf).isPresent()) {
            throw new UnfitException(this + " is unique, and another row has this key");
        }
        Optional<Bytes> added = next.map(key -> entryKey(key, at));
        return () -> {
            if (old.isPresent() && !map().delete(entryKey(old.get(), at))) {
                throw new UnfitException(outdated());
            }
            added.ifPresent(key -> add(next.orElseThrow(), key));
            onWritten(at);
        };
    }

    private void onWritten(Bytes at) {
        if (!isStored) {
            store(state);
        } else if (state.obstacles().contains(at)) {
            table.tables().timers().setStep(stateKey());
        }
    }

    private <T> T named(Supplier<T> step) {
        return Table.named(this, step);
    }

    @Override
    public String toString() {
        return layout.name();
    }
}
