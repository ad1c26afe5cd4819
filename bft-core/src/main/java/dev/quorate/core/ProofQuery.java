package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import java.util.Optional;

/**
 * What a {@link StateProof} is asked to show: the entries of a {@link StateMap} in a range of keys. A single key is the range that
 * holds only that key. Immutable.
 *
 * @param from the first key, inclusive
 * @param to the end, exclusive and after {@code from}; empty for the end of the map
 * @param limit the most entries to show; at least 1. A proof also ends after about 256 KiB
 */
public record ProofQuery(Bytes from, Optional<Bytes> to, int limit) {

    /** The longest {@code from} or {@code to}: the successor of the longest key. */
    public static final int MAX_BOUND_BYTES = StateMap.MAX_KEY_BYTES + 1;

    /** @throws IllegalArgumentException if a bound is too long, the range is empty, or the limit is below 1 */
    public ProofQuery {
        KeyRange.requireValid(from, to);
        if (limit < 1) {
            throw new IllegalArgumentException("the limit must be at least 1, not " + limit);
        }
        from = from.compact();
        to = to.map(Bytes::compact);
    }

    /** Asks for the value of one key, or for its absence. */
    public static ProofQuery key(Bytes key) {
        return new ProofQuery(key, Optional.of(KeyRange.successor(key)), 1);
    }

    /** Asks for as many entries of a range as fit into one proof. */
    public static ProofQuery range(Bytes from, Optional<Bytes> to) {
        return new ProofQuery(from, to, Integer.MAX_VALUE);
    }

    /** Whether the range holds no key but {@link #from}. */
    public boolean isSingleKey() {
        return to.equals(Optional.of(KeyRange.successor(from)));
    }

    /** This query for the keys after {@code key}. Throws {@link IllegalArgumentException} if its range has none. */
    public ProofQuery after(Bytes key) {
        return new ProofQuery(KeyRange.successor(key), to, limit);
    }
}
