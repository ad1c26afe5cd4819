package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import java.util.Optional;

/**
 * The keys of a {@link StateMap} that a proof is about. A single key is treated as a range of one. Immutable.
 *
 * @param from the first key, inclusive
 * @param to the end, exclusive and after {@code from}; empty for the end of the map
 * @param limit the maximum number of entries; at least 1. A proof also ends after about 256 KiB
 */
public record ProofQuery(Bytes from, Optional<Bytes> to, int limit) {

    /** @throws IllegalArgumentException if a bound is too long, the range is empty, or the limit is below 1 */
    public ProofQuery {
        KeyRange.requireValid(from, to);
        if (limit < 1) {
            throw new IllegalArgumentException("the limit must be at least 1, not " + limit);
        }
        from = from.compact();
        to = to.map(Bytes::compact);
    }

    /** Returns a query for the value of one key, or for its absence. */
    public static ProofQuery key(Bytes key) {
        return new ProofQuery(key, Optional.of(KeyRange.successor(key)), 1);
    }

    /** Returns a query for as many entries of a range as fit into one proof. */
    public static ProofQuery range(Bytes from, Optional<Bytes> to) {
        return new ProofQuery(from, to, Integer.MAX_VALUE);
    }

    /** Returns whether the range holds no key but {@link #from}. */
    public boolean isSingleKey() {
        return to.equals(Optional.of(KeyRange.successor(from)));
    }

    /**
     * Returns this query restricted to the keys after {@code key}.
     *
     * @throws IllegalArgumentException if the remaining range is empty
     */
    public ProofQuery after(Bytes key) {
        return new ProofQuery(KeyRange.successor(key), to, limit);
    }
}
