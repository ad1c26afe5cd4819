package dev.quorate.core.runtime;

import dev.quorate.core.wire.UiDrafts;
import dev.quorate.core.wire.UiVerifier;
import dev.quorate.usig.Usig;

/**
 * The trusted counters of a cluster, as one replica sees them.
 *
 * @param own the replica's own USIG, for the thread of its protocol
 * @param all verifies the identifiers of all replicas
 * @param drafts keeps the messages that its own USIG is about to certify
 */
public record ReplicaUsig(Usig own, UiVerifier all, UiDrafts drafts) {
    /** Without drafts: nothing comes back after a restart. */
    public ReplicaUsig(Usig own, UiVerifier all) {
        this(own, all, UiDrafts.NONE);
    }
}
