package dev.quorate.simulator.byzantine.grammar;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Sealer;

/** The keys of a faulty replica in one epoch. */
public interface Forger {
    ClusterConfig config();

    ReplicaId self();

    /** Seals in its own name, with its own key and USIG. */
    Sealer sealer();

    /** Seals in the name of another replica or a client, with the wrong key. */
    Sealer sealerAs(int sender);
}
