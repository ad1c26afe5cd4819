package dev.quorate.transport.channel;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** The permitted peers, by public key. Thread-safe. */
public final class Members {
    private final Map<Bytes, Peer> byKey;
    private final ClusterConfig config;
    /** The replica keys of earlier epochs that no longer belong to a member, each with its last owner. */
    private final Map<Bytes, FormerKey> formerByKey;

    private Members(Map<Bytes, Peer> byKey, ClusterConfig config, Map<Bytes, FormerKey> formerByKey) {
        this.byKey = byKey;
        this.config = config;
        this.formerByKey = formerByKey;
    }

    /** A replica's peers: all replicas and clients. */
    public static Members of(ClusterConfig config) {
        Map<Bytes, Peer> byKey = replicaKeys(config);
        for (ClientInfo client : config.clients()) {
            byKey.put(client.key().encoded(), new Peer.OfClient(client.id()));
        }
        return new Members(byKey, config, Map.of());
    }

    /** A client's peers: the replicas. */
    public static Members replicasOf(ClusterConfig config) {
        return new Members(replicaKeys(config), config, Map.of());
    }

    /** Returns these members, together with the replica keys that {@code earlier} knew and that are no longer in use. */
    public Members after(Members earlier) {
        Map<Bytes, FormerKey> former = new HashMap<>(earlier.formerByKey);
        long epoch = earlier.config.epoch().code();
        for (ReplicaInfo replica : earlier.config.replicas()) {
            former.put(replica.key().encoded(), new FormerKey(replica, epoch, new AtomicBoolean()));
        }
        former.keySet().removeAll(byKey.keySet());
        return new Members(byKey, config, former);
    }

    private static Map<Bytes, Peer> replicaKeys(ClusterConfig config) {
        Map<Bytes, Peer> byKey = new HashMap<>();
        for (ReplicaInfo replica : config.replicas()) {
            byKey.put(replica.key().encoded(), new Peer.OfReplica(replica.id()));
        }
        return byKey;
    }

    /** The member that owns the certificate's key, if any. Nothing else in a certificate matters. */
    public Optional<Peer> owner(Certificate certificate) {
        return KeyCertificate.ed25519Key(certificate).map(byKey::get);
    }

    /** Looks up the certificate's key among the removed and replaced keys of replicas. */
    Optional<FormerKey> formerKey(Certificate certificate) {
        return KeyCertificate.ed25519Key(certificate).map(formerByKey::get);
    }

    /** Whether a replica of an earlier epoch is still a member, with whatever key. */
    boolean includes(FormerKey former) {
        return config.replicaNumbered(former.replica().number()).isPresent();
    }
}
