package dev.quorate.objects;

import dev.quorate.core.KeyRange;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.KeyCodec;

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

    Prefix(Bytes bytes) {
        this.bytes = bytes;
    }

    /**
     * Creates a prefix of the given leading components.
     *
     * @throws UnfitException unless the values have the types of the first components, and leave out at least one
     */
    public static <K extends Record> Prefix<K> of(Class<K> key, Object... first) {
        return new Prefix<>(Bytes.wrap(KeyCodec.encodeFirst(key, first)));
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
