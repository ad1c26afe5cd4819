package dev.quorate.core;

import dev.quorate.usig.UsigIdentity;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The USIGs of a MinBFT cluster. The provider is looked up only where a USIG is opened: clients need none on their class path.
 *
 * @param provider the name of the {@link dev.quorate.usig.UsigProvider} that all replicas use
 * @param settings the provider's settings, the same for every replica; copied
 * @param identities the replicas' USIG identities in id order, all from this provider
 */
public record UsigConfig(String provider, Map<String, String> settings, List<UsigIdentity> identities) {
    /**
     * Throws {@link IllegalArgumentException} if an identity belongs to another provider, or if an identity of generation 0
     * appears twice.
     */
    public UsigConfig {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        identities = List.copyOf(identities);
        Set<UsigIdentity> distinct = new LinkedHashSet<>();
        for (int id = 0; id < identities.size(); id++) {
            UsigIdentity identity = identities.get(id);
            if (!identity.provider().equals(provider)) {
                throw new IllegalArgumentException("replica " + id + " has a USIG of '" + identity.provider()
                        + "', and the cluster uses '" + provider + "'");
            }
            // Later on a faulty replica may claim another one's, which is of no use to it.
            if (!distinct.add(identity) && identity.epoch() == 0) {
                throw new IllegalArgumentException("replica " + id + " has the same USIG as another replica");
            }
        }
    }

    /**
     * Returns whether these are Quorate's software USIGs. Whoever controls a replica's machine can copy one, so the cluster
     * tolerates only crashes.
     *
     * @since 2.0
     */
    public boolean isSoftware() {
        return Set.of("ed25519", "hmac", "isolated").contains(provider);
    }

    /** Returns the USIG identity of one replica of the cluster. */
    public UsigIdentity identity(ReplicaId replica) {
        return identities.get(replica.value());
    }
}
