package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import java.util.Arrays;
import java.util.Optional;

/**
 * A range of keys of a {@link StateMap}. It is never empty. Immutable.
 *
 * @param from the first key, inclusive
 * @param to the end, exclusive and after {@code from}; empty for the end of the map
 */
public record KeyRange(Bytes from, Optional<Bytes> to) {

    /**
     * The maximum length of {@code from} and {@code to}, which allows for the successor of the longest key.
     *
     * @since 2.0
     */
    public static final int MAX_BOUND_BYTES = StateMap.MAX_KEY_BYTES + 1;

    /** @throws IllegalArgumentException if a bound is longer than {@link #MAX_BOUND_BYTES}, or the range is empty */
    public KeyRange {
        requireValid(from, to);
        from = from.compact();
        to = to.map(Bytes::compact);
    }

    /** Returns the range that holds only this key. */
    public static KeyRange key(Bytes key) {
        return new KeyRange(key, Optional.of(successor(key)));
    }

    /** Returns the range of keys that begin with {@code prefix}. The empty prefix stands for the whole map. */
    public static KeyRange withPrefix(Bytes prefix) {
        return new KeyRange(prefix, endOfPrefix(prefix));
    }

    /** Returns whether the key is in this range. */
    public boolean contains(Bytes key) {
        return from.compareTo(key) <= 0 && (to.isEmpty() || key.compareTo(to.get()) < 0);
    }

    /** Returns whether the range holds no key but {@link #from}. */
    public boolean isSingleKey() {
        return to.equals(Optional.of(successor(from)));
    }

    static void requireValid(Bytes from, Optional<Bytes> to) {
        if (Math.max(from.length(), to.map(Bytes::length).orElse(0)) > MAX_BOUND_BYTES) {
            throw new IllegalArgumentException(
                    "the key is too long: a key has at most " + StateMap.MAX_KEY_BYTES + " bytes");
        }
        if (to.isPresent() && to.get().compareTo(from) <= 0) {
            throw new IllegalArgumentException("the range is empty: its end must come after its first key");
        }
    }

    /** The first key after {@code key}. */
    static Bytes successor(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.unsafeArray(), key.length() + 1));
    }

    /** The first key after all that begin with {@code prefix}; empty if there is none. */
    static Optional<Bytes> endOfPrefix(Bytes prefix) {
        int length = prefix.length();
        while (length > 0 && prefix.at(length - 1) == (byte) 0xff) {
            length--;
        }
        if (length == 0) {
            return Optional.empty();
        }
        byte[] end = Arrays.copyOf(prefix.unsafeArray(), length);
        end[length - 1]++;
        return Optional.of(Bytes.wrap(end));
    }
}
