package dev.quorate.objects;

import dev.quorate.objects.codec.KeyCodec;
import java.util.Arrays;
import java.util.Optional;

/**
 * A range of the keys of a stored collection.
 *
 * @param <K> the type of the keys
 * @param from the lower bound; empty for none
 * @param to the upper bound; empty for none
 */
public record Span<K>(Optional<K> from, boolean includesFrom, Optional<K> to, boolean includesTo) {
    public Span {
        includesFrom = includesFrom && from.isPresent();
        includesTo = includesTo && to.isPresent();
    }

    /** Returns the span of all keys. */
    public static <K> Span<K> all() {
        return new Span<>(Optional.empty(), false, Optional.empty(), false);
    }

    /** Returns the span of a single key. */
    public static <K> Span<K> key(K key) {
        return new Span<>(bound(key), true, bound(key), true);
    }

    /** Returns the span of {@code first} and all later keys. */
    public static <K> Span<K> from(K first) {
        return new Span<>(bound(first), true, Optional.empty(), false);
    }

    /** Returns the span of all keys after {@code last}, for example to read the next page. */
    public static <K> Span<K> after(K last) {
        return new Span<>(bound(last), false, Optional.empty(), false);
    }

    /** Returns the span from {@code first}, inclusive, to {@code end}, exclusive. */
    public static <K> Span<K> between(K first, K end) {
        return from(first).before(end);
    }

    /** Returns the span of all strings that start with {@code prefix}. */
    public static Span<String> startingWith(String prefix) {
        int length = bound(prefix).orElseThrow().length();
        while (length > 0 && prefix.charAt(length - 1) == Character.MAX_VALUE) {
            length--;
        }
        return length == 0
                ? from(prefix)
                : between(prefix, prefix.substring(0, length - 1) + (char) (prefix.charAt(length - 1) + 1));
    }

    /** Returns a span from this one's lower bound to {@code end}, exclusive. */
    public Span<K> before(K end) {
        return new Span<>(from, includesFrom, bound(end), false);
    }

    /** Returns a span from this one's lower bound to {@code last}, inclusive. */
    public Span<K> through(K last) {
        return new Span<>(from, includesFrom, bound(last), true);
    }

    /** Returns whether the other span lies within this one, in the order of stored keys. Useful in a {@link WatchRule}. */
    public boolean encloses(Span<K> other) {
        return reaches(from, other.from, includesFrom || !other.includesFrom, -1)
                && reaches(to, other.to, includesTo || !other.includesTo, 1);
    }

    /** @param direction -1 for lower bounds, 1 for upper ones */
    private static <K> boolean reaches(Optional<K> own, Optional<K> other, boolean ifEqual, int direction) {
        if (own.isEmpty() || other.isEmpty()) {
            return own.isEmpty();
        }
        int order = Arrays.compareUnsigned(KeyCodec.encodeByClass(own.get()), KeyCodec.encodeByClass(other.get()));
        return order == 0 ? ifEqual : Integer.signum(order) == direction;
    }

    private static <K> Optional<K> bound(K key) {
        if (key == null) {
            throw new UnfitException("a bound of a Span is null: use Span.all() to begin at the first key");
        }
        return Optional.of(key);
    }
}
