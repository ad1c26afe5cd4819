package dev.quorate.core.runtime;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.client.ClientProtocol;
import dev.quorate.core.client.ClientRules;
import dev.quorate.core.wire.Authenticators;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Signer;

/**
 * The parts of one client that a driver puts together.
 *
 * @param id the client that the identity's key belongs to
 * @param validator for any number of threads
 * @param protocol for one thread
 * @param sealer for messages that the driver itself sends in the client's name; for any number of threads
 */
public record ClientCore(ClientId id, MessageValidator validator, ClientProtocol protocol, Sealer sealer) {

    /**
     * Creates the parts of the client that the identity's key belongs to.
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
