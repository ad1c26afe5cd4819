package dev.quorate.crypto;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What was computed from public keys. Each configuration of a cluster names all members' keys again, and clients would wait
 * while they are checked. Thread-safe.
 */
final class KeyCache<V> {
    /** Twice as many as fit into a change of the configuration. A full cache starts over. */
    static final int MAX_KEYS = 8192;

    interface Computation<V> {
        V of(PublicKey key) throws InvalidKeyException;
    }

    private final Map<PublicKey, V> known = new ConcurrentHashMap<>();

    V get(PublicKey key, Computation<V> computation) throws InvalidKeyException {
        V value = known.get(key);
        if (value == null) {
            value = computation.of(key);
            if (known.size() >= MAX_KEYS) {
                known.clear();
            }
            known.put(key, value);
        }
        return value;
    }
}
