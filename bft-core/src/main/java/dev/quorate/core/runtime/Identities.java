package dev.quorate.core.runtime;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Selects among a member's keys, since a running cluster may assign it a new one. */
public final class Identities {
    private Identities() {}

    /**
     * Returns the id of the replica, in the setup's cluster, that one of the setup's keys belongs to.
     *
     * @throws ConfigException if none of them is that of a replica
     */
    public static ReplicaId idOf(ReplicaSetup setup) {
        for (Identity identity : all(setup)) {
            PublicKey key = ReplicaCore.signer(setup.cluster(), identity).publicKey();
            if (setup.cluster().replicaWithKey(key).isPresent()) {
                return setup.cluster().replicaWithKey(key).get();
            }
        }
        return ReplicaCore.idOf(setup.cluster(), setup.identity()); // Throws an exception that explains why.
    }

    /**
     * Returns the key that a replica must use in an epoch.
     *
     * @throws ConfigException if the key is missing
     */
    public static Identity in(Membership membership, ReplicaSetup setup) {
        ClusterConfig config = membership.config();
        PublicKey key = config.replica(membership.self()).key();
        return with(key, all(setup), config)
                .orElseThrow(() -> new ConfigException("the cluster has given " + membership.self()
                        + " the key with the public part " + key.encoded().toHex()
                        + ", but the key is missing: start the replica with it"));
    }

    /**
     * Returns the key among {@code keys} that a client must use in an epoch, or empty if there is none or the client is
     * not admitted.
     */
    public static Optional<Identity> of(ClientId client, ClusterConfig config, List<Identity> keys) {
        return config.clientNumbered(client.value()).flatMap(admitted -> with(admitted.key(), keys, config));
    }

    /** Returns whether the key belongs to neither a replica nor a client of the configuration. */
    public static boolean isNobodys(Identity identity, ClusterConfig config) {
        PublicKey key = ReplicaCore.signer(config, identity).publicKey();
        return config.clientWithKey(key).isEmpty() && config.replicaWithKey(key).isEmpty();
    }

    private static Optional<Identity> with(PublicKey key, List<Identity> keys, ClusterConfig config) {
        return keys.stream()
                .filter(identity ->
                        ReplicaCore.signer(config, identity).publicKey().equals(key))
                .findFirst();
    }

    private static List<Identity> all(ReplicaSetup setup) {
        List<Identity> all = new ArrayList<>();
        all.add(setup.identity());
        all.addAll(setup.files().nextIdentities());
        return all;
    }
}
