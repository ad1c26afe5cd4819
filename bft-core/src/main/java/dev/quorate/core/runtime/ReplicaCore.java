package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.legacy.CompatibleMinBft;
import dev.quorate.core.minbft.MinBftReplica;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.core.pbft.PbftParts;
import dev.quorate.core.pbft.PbftReplica;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.wire.ClientKeys;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.UiVerifier;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import java.util.Optional;

/**
 * The components of one replica, which a driver connects in production or in a simulation.
 *
 * @param id the replica that the identity's key belongs to
 * @param validator validates incoming messages; thread-safe
 * @param protocol the state machine; confined to one thread
 * @param service runs the service; confined to one thread, which may differ from the protocol's
 * @param sealer seals the messages that the driver itself sends on the replica's behalf; thread-safe
 */
public record ReplicaCore(
        ReplicaId id, MessageValidator validator, ReplicaProtocol protocol, ServiceRunner service, Sealer sealer) {

    /**
     * Creates the components of the replica that the identity's key belongs to.
     *
     * @param usig needed for MinBFT
     * @throws ConfigException if the identity's key is not that of a replica of the cluster, or the USIG is missing
     */
    public static ReplicaCore create(
            ClusterConfig config, Identity identity, ReplicatedService service, Optional<ReplicaUsig> usig) {
        ServiceRunner runner = new ServiceRunner(service, config);
        Signer signer = signer(config, identity);
        ReplicaId id = idOf(config, signer);
        Sealer sealer = new Sealer(config, id.value(), signer, usig.flatMap(ReplicaUsig::own));
        return switch (config.protocol()) {
            case PBFT ->
                new ReplicaCore(
                        id,
                        new MessageValidator(config, new PbftRules(config), ClientKeys.of(config, id, identity)),
                        new PbftReplica(config, id, sealer, runner.predicts(), new PbftParts()),
                        runner,
                        sealer);
            case MINBFT -> {
                UiVerifier usigs = usig.map(ReplicaUsig::all)
                        .orElseThrow(() -> new ConfigException("MinBFT needs a USIG at every replica"));
                CompatibleMinBft parts = new CompatibleMinBft();
                yield new ReplicaCore(
                        id,
                        new MessageValidator(config, new MinBftRules(config, parts), usigs),
                        new MinBftReplica(config, id, sealer, runner.predicts(), parts),
                        runner,
                        sealer);
            }
        };
    }

    /** Returns a copy with a different protocol. */
    ReplicaCore with(ReplicaProtocol other) {
        return new ReplicaCore(id, validator, other, service, sealer);
    }

    /** Returns a copy with a different service runner. */
    ReplicaCore with(ServiceRunner runner) {
        return new ReplicaCore(id, validator, protocol, runner, sealer);
    }

    /**
     * Returns the id of the replica that the identity's key belongs to.
     *
     * @throws ConfigException if it is not that of a replica of the cluster
     */
    public static ReplicaId idOf(ClusterConfig config, Identity identity) {
        return idOf(config, signer(config, identity));
    }

    private static ReplicaId idOf(ClusterConfig config, Signer signer) {
        return config.replicaWithKey(signer.publicKey())
                .orElseThrow(() -> new ConfigException("the key is not that of any replica of the cluster"));
    }

    static Signer signer(ClusterConfig config, Identity identity) {
        if (!config.epoch().hasBegun()) {
            throw new ConfigException("this configuration is a plan: use the one that the reconfiguration returned");
        }
        try {
            return SignatureScheme.named(config.signatureScheme()).signer(identity.key());
        } catch (InvalidKeyException e) {
            throw new ConfigException(e.getMessage(), e);
        }
    }
}
