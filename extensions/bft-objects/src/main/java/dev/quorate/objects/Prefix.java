package dev.quorate.objects;

import dev.quorate.core.KeyRange;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.KeyCodec;

/**
 * The record keys whose first components have certain values. Immutable.
 *
 * <pre>{@code
 * record Holding(String firm, long number) {}
 *
 * holdings.entries(Prefix.of(Holding.class, "acme"), Span.all())
 * }</pre>
 *
 * <p>No key is made for it, so the record's constructor may refuse whatever it likes.
 */
public final class Prefix<K> {
    private final Bytes bytes;

    Prefix(Bytes bytes) {
        this.bytes = bytes;
    }

    /**
     * The keys that begin with these components.
     *
     * @throws UnfitException unless the values have the types of the first components, and leave out at least one
     */
    public static <K extends Record> Prefix<K> of(Class<K> key, Object... first) {
        return new Prefix<>(Bytes.wrap(KeyCodec.encodeFirst(key, first)));
    }

    /** That of every key. */
    static <K> Prefix<K> empty() {
        return new Prefix<>(Bytes.EMPTY);
    }

    /** Whether both bounds of a span have this prefix, and so all its keys. */
    public boolean encloses(Span<K> span) {
        return span.from().filter(this::begins).isPresent()
                && span.to().filter(this::begins).isPresent();
    }

    /** Whether all keys with the other prefix have this one. */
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
