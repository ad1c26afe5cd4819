package dev.quorate.transport.channel;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Who may be at the other end of a channel, by public key. Immutable. */
public final class Members {
    private final Map<Bytes, Peer> byKey;
    private final List<ReplicaInfo> replicas;
    /** Replicas of earlier epochs whose keys are no member's any more, as they were last. */
    private final Map<Bytes, ReplicaInfo> formerByKey;

    private Members(Map<Bytes, Peer> byKey, List<ReplicaInfo> replicas, Map<Bytes, ReplicaInfo> formerByKey) {
        this.byKey = byKey;
        this.replicas = replicas;
        this.formerByKey = formerByKey;
    }

    /** Those whom a replica talks to: replicas and clients. */
    public static Members of(ClusterConfig config) {
        Map<Bytes, Peer> byKey = replicaKeys(config);
        for (ClientInfo client : config.clients()) {
            byKey.put(client.key().encoded(), new Peer.OfClient(client.id()));
        }
        return new Members(byKey, config.replicas(), Map.of());
    }

    /** Those whom a client talks to. */
    public static Members replicasOf(ClusterConfig config) {
        return new Members(replicaKeys(config), config.replicas(), Map.of());
    }

    /** The same members, who also know which replicas have been removed. */
    public Members after(Members earlier) {
        Map<Bytes, ReplicaInfo> former = new HashMap<>(earlier.formerByKey);
        earlier.replicas.forEach(replica -> former.put(replica.key().encoded(), replica));
        former.keySet().removeAll(byKey.keySet());
        return new Members(byKey, replicas, former);
    }

    private static Map<Bytes, Peer> replicaKeys(ClusterConfig config) {
        Map<Bytes, Peer> byKey = new HashMap<>();
        for (ReplicaInfo replica : config.replicas()) {
            byKey.put(replica.key().encoded(), new Peer.OfReplica(replica.id()));
        }
        return byKey;
    }

    /** Whose key the certificate holds; empty if it is nobody's. Nothing else in a certificate matters. */
    public Optional<Peer> owner(Certificate certificate) {
        return KeyCertificate.ed25519Key(certificate).map(byKey::get);
    }

    /** Whose key it was before that replica was removed, or got another key; empty if it was none's. */
    Optional<ReplicaInfo> formerOwner(Certificate certificate) {
        return KeyCertificate.ed25519Key(certificate).map(formerByKey::get);
    }

    /** Whether a replica of an earlier epoch is still a member, with whatever key. */
    boolean includes(ReplicaInfo former) {
        return replicas.stream().anyMatch(replica -> replica.number() == former.number());
    }
}
