package dev.quorate.objects;

import dev.quorate.core.KeyRange;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.KeyCodec;
import dev.quorate.objects.table.Layout;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Selects the record keys whose leading components have given values. Immutable.
 *
 * <pre>{@code
 * record Holding(String firm, long number) {}
 *
 * holdings.entries(Prefix.of(Holding.class, "acme"), Span.all())
 * }</pre>
 *
 * <p>A prefix creates no key, so checks in the record's constructor do not apply to it.
 */
public final class Prefix<K> {
    private final Bytes bytes;

    /** The class of the keys, or {@code Void} if it is unknown. */
    private final Class<?> type;

    Prefix(Bytes bytes) {
        this(bytes, Void.class);
    }

    private Prefix(Bytes bytes, Class<?> type) {
        this.bytes = bytes;
        this.type = type;
    }

    /**
     * Creates a prefix of the given leading components. An {@code int} may stand for a {@code long}. To reach into a component that
     * is a record, end with a prefix of that record: {@code Prefix.of(Line.class, Prefix.of(Order.class, warehouse))}.
     *
     * @throws UnfitException unless the values have the types of the first components, and leave out at least one
     */
    public static <K extends Record> Prefix<K> of(Class<K> key, Object... first) {
        List<Object> values = Arrays.asList(first);
        if (first.length > 0 && first[first.length - 1] instanceof Prefix<?> inner) {
            byte[] outer = KeyCodec.encodeFirst(key, values.subList(0, first.length - 1), Optional.of(inner.type));
            return new Prefix<>(Bytes.wrap(Layout.join(outer, inner.bytes.toArray())), key);
        }
        return new Prefix<>(Bytes.wrap(KeyCodec.encodeFirst(key, values, Optional.empty())), key);
    }

    /** The prefix of every key. */
    static <K> Prefix<K> empty() {
        return new Prefix<>(Bytes.EMPTY);
    }

    /** Returns whether both bounds of a span, and hence all its keys, have this prefix. */
    public boolean encloses(Span<K> span) {
        return span.from().filter(this::begins).isPresent()
                && span.to().filter(this::begins).isPresent();
    }

    /** Returns whether all keys with the other prefix have this one. */
    public boolean encloses(Prefix<K> other) {
        return KeyRange.withPrefix(bytes).contains(other.bytes);
    }

    private boolean begins(K key) {
        return encloses(new Prefix<>(Bytes.wrap(KeyCodec.encodeByClass(key))));
    }

    /** What the keys begin with once they are encoded. */
    Bytes bytes() {
        return bytes;
    }
}
