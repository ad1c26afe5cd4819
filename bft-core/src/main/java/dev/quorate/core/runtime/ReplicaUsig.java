package dev.quorate.core.runtime;

import dev.quorate.core.wire.UiVerifier;
import dev.quorate.usig.Usig;
import java.util.Optional;

/**
 * The trusted counters of a cluster, as one replica sees them in one epoch.
 *
 * @param own the replica's own USIG, for the thread of its protocol; empty if it has lost its store, and so only listens
 * @param all verifies the identifiers of all replicas
 */
public record ReplicaUsig(Optional<Usig> own, UiVerifier all) {
    /** Of a replica that takes part. */
    public ReplicaUsig(Usig own, UiVerifier all) {
        this(Optional.of(own), all);
    }
}
