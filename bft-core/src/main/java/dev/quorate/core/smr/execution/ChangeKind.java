package dev.quorate.core.smr.execution;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.Request;

/** What a request for a reconfiguration would do. */
public enum ChangeKind {
    /** Replicas would refuse it. */
    INVALID,

    /** It raises the service's version. The migration may fail, and the change can then be sent again. */
    MIGRATION,

    /** It takes effect, and so only once. */
    PLAIN;

    public static ChangeKind of(Request change, ClusterConfig inForce) {
        try {
            ClusterConfig next = SignedChange.decode(change.operation()).verify(inForce);
            return next.versions().service() == inForce.versions().service() ? PLAIN : MIGRATION;
        } catch (IllegalArgumentException | ConfigException e) {
            return INVALID;
        }
    }
}
