package dev.quorate.core.client.read;

import dev.quorate.core.Address;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.crypto.PublicKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The keys that each current replica has had in a series of consecutive configurations. They identify it, whereas its number may
 * pass to another party. Immutable.
 */
public final class ReplicaKeys {
    public static final ReplicaKeys NONE = new ReplicaKeys(new LinkedHashMap<>());

    private final Map<PublicKey, ReplicaInfo> holders;

    private ReplicaKeys(Map<PublicKey, ReplicaInfo> holders) {
        this.holders = holders;
    }

    public ReplicaKeys followedBy(ClusterConfig next) {
        Map<PublicKey, ReplicaInfo> later = new LinkedHashMap<>();
        holders.forEach((key, before) -> next.replicaNumbered(before.number())
                .filter(now -> stays(before, now))
                .ifPresent(now -> later.put(key, now)));
        next.replicas().forEach(replica -> later.put(replica.key(), replica));
        return new ReplicaKeys(later);
    }

    /** A replacement may take over the number at once. Only its other key and address tell it from a rotation or a move. */
    private static boolean stays(ReplicaInfo before, ReplicaInfo now) {
        return now.key().equals(before.key()) || Address.of(now).isSameAs(Address.of(before));
    }

    /** The current entry of the replica that has or had this key; empty if it has left. */
    public Optional<ReplicaInfo> holder(PublicKey key) {
        return Optional.ofNullable(holders.get(key));
    }

    public List<ReplicaInfo> replicas() {
        return holders.values().stream().distinct().toList();
    }

    public List<PublicKey> keysOf(ReplicaInfo replica) {
        return holders.keySet().stream()
                .filter(key -> holders.get(key).equals(replica))
                .toList();
    }
}
