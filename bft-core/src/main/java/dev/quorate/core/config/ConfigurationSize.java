package dev.quorate.core.config;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;

/**
 * Bounds the number of clients: a reconfiguration carries the whole configuration, so that has to fit into a {@link SignedChange}. These
 * checks apply only to configurations that are being created, because a stored cluster may be larger. They throw {@link ConfigException}.
 */
public final class ConfigurationSize {
    /** For what a new configuration may still lack: administrators, USIGs and the epoch. */
    private static final int RESERVE_BYTES = 16 << 10;

    private ConfigurationSize() {}

    public static void requireReconfigurable(ClusterConfig first) {
        text(first, first, SignedChange.MAX_CONFIGURATION_BYTES - RESERVE_BYTES, "a new cluster");
    }

    /** Returns the text for administrators to sign. */
    public static Bytes requireSignable(ClusterConfig current, ClusterConfig next) {
        return text(current, next, SignedChange.MAX_CONFIGURATION_BYTES, "a reconfiguration");
    }

    private static Bytes text(ClusterConfig current, ClusterConfig next, int maxBytes, String purpose) {
        Bytes text = CanonicalText.of(current, next);
        if (text.length() > maxBytes) {
            throw new ConfigException("with " + next.clients().size() + " clients, the configuration takes "
                    + text.length() + " bytes, but the limit for " + purpose + " is " + maxBytes
                    + ": use fewer clients. About 4,000 fit, or 2,000 with long names");
        }
        return text;
    }
}
