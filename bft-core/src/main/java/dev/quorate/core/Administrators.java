package dev.quorate.core;

import dev.quorate.crypto.PublicKey;
import java.util.HashSet;
import java.util.List;

/**
 * Who may change a cluster's configuration.
 *
 * @param threshold how many of them have to sign a change; 0 if there are none
 * @param keys their public keys, each once
 */
public record Administrators(int threshold, List<PublicKey> keys) {
    /** The most administrators that a cluster may have. */
    public static final int MAX_KEYS = 1000;
    /** No administrators: a certificate quorum of the replicas' own keys has to sign a change. */
    public static final Administrators NONE = new Administrators(0, List.of());

    public Administrators {
        keys = List.copyOf(keys);
        if (threshold > keys.size() || threshold < 0 || (threshold == 0 && !keys.isEmpty())) {
            throw new IllegalArgumentException("of " + keys.size() + " administrators " + threshold
                    + " cannot be needed: the threshold has to be from 1 to the number of keys");
        }
        if (keys.size() > MAX_KEYS) {
            throw new IllegalArgumentException("there may be " + MAX_KEYS + " administrators, not " + keys.size());
        }
        if (new HashSet<>(keys).size() < keys.size()) {
            throw new IllegalArgumentException("an administrator's key appears twice");
        }
    }
}
