package dev.quorate.core.proof;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.SignatureVerifier;
import java.util.Map;
import java.util.TreeMap;

/** Verifies the signatures of one configuration's replicas on what is no message. Not thread-safe. */
public final class ReplicaKeys {
    private final ClusterConfig config;
    private final Map<ReplicaId, SignatureVerifier> verifiers = new TreeMap<>();

    public ReplicaKeys(ClusterConfig config) {
        this.config = config;
    }

    public boolean verifies(ReplicaId signer, byte[] signed, Bytes signature) {
        return verifiers.computeIfAbsent(signer, this::verifier).verify(signed, signature.unsafeArray());
    }

    private SignatureVerifier verifier(ReplicaId replica) {
        try {
            return SignatureScheme.named(config.signatureScheme())
                    .verifier(config.replica(replica).key());
        } catch (InvalidKeyException e) {
            throw new IllegalStateException("a configuration checks its keys when it is made", e);
        }
    }
}
