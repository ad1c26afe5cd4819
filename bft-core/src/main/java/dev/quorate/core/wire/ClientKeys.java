package dev.quorate.core.wire;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SharedKey;
import dev.quorate.crypto.SignatureScheme;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The keys that a replica shares with the clients, to authenticate the requests in a proposal: see
 * {@link Authenticators}. Each is derived when it is first needed. Thread-safe.
 *
 * <p>A faulty client may give right tags to some replicas, wrong ones to others, and no signature to any. So what
 * convinces this replica need not convince another, and a replica relies on its tag only to vote. It verifies the
 * signature of any request that it forwards.
 */
public final class ClientKeys implements Predicate<Envelope> {
    /** Derives the key that is shared with the owner of a public key. */
    private interface Agreement {
        Optional<SharedKey> with(PublicKey client) throws InvalidKeyException;
    }

    private final int self;
    private final Map<ClientId, PublicKey> clients;
    private final Agreement agreement;
    private final Map<ClientId, Optional<SharedKey>> keys = new ConcurrentHashMap<>();

    private ClientKeys(int self, Map<ClientId, PublicKey> clients, Agreement agreement) {
        this.self = self;
        this.clients = clients;
        this.agreement = agreement;
    }

    /** The shared keys of replica {@code self}, whose own key is {@code identity}. */
    public static ClientKeys of(ClusterConfig config, ReplicaId self, Identity identity) {
        SignatureScheme scheme = SignatureScheme.named(config.signatureScheme());
        Map<ClientId, PublicKey> clients = new LinkedHashMap<>();
        for (ClientInfo client : config.clients()) {
            clients.put(client.id(), client.key());
        }
        return new ClientKeys(self.value(), clients, client -> scheme.sharedKey(identity.key(), client));
    }

    /** Whether the request has its client's tag for this replica. */
    @Override
    public boolean test(Envelope request) {
        ClientId client = new ClientId(request.sender());
        if (request.body().isEmpty() || !clients.containsKey(client)) {
            return false;
        }
        Digest content = request.signedDigest();
        return keys.computeIfAbsent(client, this::derive)
                .filter(key -> key.verify(content, request.body(), self))
                .isPresent();
    }

    private Optional<SharedKey> derive(ClientId client) {
        try {
            return agreement.with(clients.get(client));
        } catch (InvalidKeyException e) {
            throw new IllegalStateException("a configuration checks its keys when it is made", e);
        }
    }
}
