package dev.quorate.core.map;

import dev.quorate.core.message.Result;

/**
 * The short digest of one call's {@link Writes}, which {@linkplain Result#writes replies carry}. It guards against accidents: a quorum
 * of replies already includes correct ones. Replies and stores depend on how it is computed.
 */
public final class CallWrites {
    /** Odd, so that no earlier part is lost. */
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    private long digest = Result.NO_WRITES;

    CallWrites() {}

    /** Another call begins. */
    public void reset() {
        digest = Result.NO_WRITES;
    }

    /** Adds a transaction or a changed field. A single part is its own digest, so a retry can add that of the first execution. */
    void add(long part) {
        if (part != Result.NO_WRITES) {
            digest = digest * MULTIPLIER + part;
        }
    }

    public long digest() {
        return digest;
    }
}
