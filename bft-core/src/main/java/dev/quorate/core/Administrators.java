package dev.quorate.core;

import dev.quorate.crypto.PublicKey;
import java.util.LinkedHashSet;
import java.util.List;

/**
 * The administrators, who may reconfigure a cluster.
 *
 * @param threshold the number of signatures that a reconfiguration needs; 0 if there are no administrators
 * @param keys their public keys, without duplicates
 */
public record Administrators(int threshold, List<PublicKey> keys) {
    /** The maximum number of administrators. */
    public static final int MAX_KEYS = 1000;
    /** No administrators. A reconfiguration must then be signed with the keys of a quorum of replicas. */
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
        if (new LinkedHashSet<>(keys).size() < keys.size()) {
            throw new IllegalArgumentException("an administrator's key appears twice");
        }
    }
}
