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

/** Who may be at the other end of a channel, by public key. Thread-safe. */
public final class Members {
    private final Map<Bytes, Peer> byKey;
    private final ClusterConfig config;
    /** Replicas of earlier epochs whose keys are no member's any more, as they were last. */
    private final Map<Bytes, FormerKey> formerByKey;

    private Members(Map<Bytes, Peer> byKey, ClusterConfig config, Map<Bytes, FormerKey> formerByKey) {
        this.byKey = byKey;
        this.config = config;
        this.formerByKey = formerByKey;
    }

    /** Those whom a replica talks to: replicas and clients. */
    public static Members of(ClusterConfig config) {
        Map<Bytes, Peer> byKey = replicaKeys(config);
        for (ClientInfo client : config.clients()) {
            byKey.put(client.key().encoded(), new Peer.OfClient(client.id()));
        }
        return new Members(byKey, config, Map.of());
    }

    /** Those whom a client talks to. */
    public static Members replicasOf(ClusterConfig config) {
        return new Members(replicaKeys(config), config, Map.of());
    }

    /** These members, who also know which replicas have been removed. */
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

    /** Whose key the certificate holds; empty if it is nobody's. Nothing else in a certificate matters. */
    public Optional<Peer> owner(Certificate certificate) {
        return KeyCertificate.ed25519Key(certificate).map(byKey::get);
    }

    /** Whose key it was before that replica was removed, or got another key; empty if it was none's. */
    Optional<FormerKey> formerKey(Certificate certificate) {
        return KeyCertificate.ed25519Key(certificate).map(formerByKey::get);
    }

    /** Whether a replica of an earlier epoch is still a member, with whatever key. */
    boolean includes(FormerKey former) {
        return config.replicaNumbered(former.replica().number()).isPresent();
    }
}
