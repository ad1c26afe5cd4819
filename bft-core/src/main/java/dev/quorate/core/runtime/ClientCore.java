package dev.quorate.core.runtime;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.client.ClientRules;
import dev.quorate.core.client.protocol.ClientProtocol;
import dev.quorate.core.wire.Authenticators;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Signer;

/**
 * The components of one client, which a driver connects.
 *
 * @param id the client that the identity's key belongs to
 * @param validator validates incoming messages; thread-safe
 * @param protocol the state machine; confined to one thread
 * @param sealer seals the messages that the driver itself sends on the client's behalf; thread-safe
 */
public record ClientCore(ClientId id, MessageValidator validator, ClientProtocol protocol, Sealer sealer) {

    /**
     * Creates the components of the client that the identity's key belongs to.
     *
     * @param session an id that no other session of this client has; a clock reading will do, even from a wrong clock
     * @throws ConfigException if the identity's key is not that of a client of the cluster
     */
    public static ClientCore create(ClusterConfig config, Identity identity, long session) {
        Signer signer = ReplicaCore.signer(config, identity);
        ClientId id = config.clientWithKey(signer.publicKey())
                .orElseThrow(() -> new ConfigException("the key is not that of any client of the cluster"));
        Sealer sealer = Sealer.ofClient(config, id, signer, Authenticators.of(config, identity));
        return new ClientCore(
                id,
                MessageValidator.forClient(config, new ClientRules(config)),
                new ClientProtocol(config, id, session, sealer),
                sealer);
    }
}
