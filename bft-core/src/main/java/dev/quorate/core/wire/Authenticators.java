package dev.quorate.core.wire;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Identity;
import dev.quorate.core.Protocol;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SharedKey;
import dev.quorate.crypto.SignatureScheme;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a client puts beside its requests for the backups of PBFT: a row of tags, one for each replica, made with the
 * key that it shares with that replica (the <em>authenticators</em> of Castro and Liskov 1999, section 5.1). A backup
 * whose tag is valid need not verify the signature: see {@link ClientKeys}.
 *
 * <p>In MinBFT a single correct backup may decide, and has to convince the others later. So there every backup relies
 * on the signature, and there are no tags.
 */
public final class Authenticators {
    /** Larger clusters do without: more tags would not fit into the room that a request has beside its operation. */
    static final int MAX_REPLICAS = 18;

    static final Authenticators NONE = new Authenticators(List.of());

    /** One for each replica in the order of their ids, or none. */
    private final List<SharedKey> keys;

    private Authenticators(List<SharedKey> keys) {
        this.keys = keys;
    }

    /** The authenticators of the client with the key {@code identity}. */
    public static Authenticators of(ClusterConfig config, Identity identity) {
        return of(config, config.replicas().stream().map(ReplicaInfo::key).toList(), identity);
    }

    /**
     * A client's authenticators, with other public keys in place of the replicas' keys.
     *
     * @param replicas as many as the cluster has
     */
    public static Authenticators of(ClusterConfig config, List<PublicKey> replicas, Identity identity) {
        if (!areUsed(config)) {
            return NONE;
        }
        SignatureScheme scheme = SignatureScheme.named(config.signatureScheme());
        List<SharedKey> keys = new ArrayList<>();
        try {
            for (PublicKey replica : replicas) {
                Optional<SharedKey> key = scheme.sharedKey(identity.key(), replica);
                if (key.isEmpty()) {
                    return NONE;
                }
                keys.add(key.get());
            }
        } catch (InvalidKeyException e) {
            throw new IllegalStateException("a configuration checks its keys when it is made", e);
        }
        return new Authenticators(keys);
    }

    static boolean areUsed(ClusterConfig config) {
        return config.protocol() == Protocol.PBFT && config.n() <= MAX_REPLICAS;
    }

    /** The tags for what the client is about to sign. */
    Bytes over(Envelope request) {
        if (keys.isEmpty()) {
            return Bytes.EMPTY;
        }
        Digest content = request.signedDigest();
        ByteBuffer tags = ByteBuffer.allocate(keys.size() * SharedKey.TAG_BYTES);
        keys.forEach(key -> tags.put(key.tag(content)));
        return Bytes.wrap(tags.array());
    }
}
