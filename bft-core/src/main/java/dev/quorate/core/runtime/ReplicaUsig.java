package dev.quorate.core.runtime;

import dev.quorate.core.wire.UiVerifier;
import dev.quorate.usig.Usig;
import java.util.Optional;

/**
 * The trusted counters of a cluster, as one replica sees them in one epoch.
 *
 * @param own the replica's own USIG, confined to the protocol's thread; empty if the replica has lost its store and
 *     therefore only listens
 * @param all verifies the UIs of all replicas
 */
public record ReplicaUsig(Optional<Usig> own, UiVerifier all) {
    /** Creates an instance for a replica that takes part in consensus. */
    public ReplicaUsig(Usig own, UiVerifier all) {
        this(Optional.of(own), all);
    }
}
