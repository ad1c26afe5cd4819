package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.legacy.CompatibleMinBft;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.core.pbft.PbftParts;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of a replica that a program needs to judge and execute a log outside of a replica, as every replica would. */
public final class OfflineParts {
    private static final Logger LOG = LoggerFactory.getLogger(OfflineParts.class);

    private OfflineParts() {}

    /**
     * Validates the messages of a configuration's epoch.
     *
     * @param usig the directory of any replica's USIG. It is read only if verifying needs a secret, as with {@code hmac}
     * @throws IOException if that secret is missing
     * @throws ConfigException if the USIG's provider is missing, or does not accept the configuration
     */
    public static MessageValidator validator(ClusterConfig config, Path usig) throws IOException {
        if (config.protocol() == Protocol.PBFT) {
            return new MessageValidator(config, new PbftRules(config));
        }
        UsigConfig usigs = config.usig().orElseThrow(() -> new ConfigException("the configuration names no USIGs"));
        try {
            KnownUsigs known = new KnownUsigs(
                    UsigProvider.named(usigs.provider()),
                    new UsigContext(usig, usigs.settings()),
                    usigs,
                    replica -> List.of(),
                    LOG);
            return new MessageValidator(config, new MinBftRules(config, new CompatibleMinBft()), known);
        } catch (IllegalArgumentException e) {
            throw new ConfigException("usig: " + e.getMessage(), e);
        }
    }

    /** Parts that execute batches. They sign with a key that is no member's, so their messages are worthless. */
    public static ReplicaParts execution(ClusterConfig config) {
        Identity nobody =
                new Identity(SignatureScheme.named(config.signatureScheme()).generate(new SecureRandom()));
        Sealer sealer = new Sealer(config.clusterId(), config.epoch().code(), 0, ReplicaCore.signer(config, nobody));
        CommonParts parts = config.protocol() == Protocol.PBFT ? new PbftParts() : new CompatibleMinBft();
        return new ReplicaParts(config, new ReplicaId(0), sealer, parts, view -> {});
    }
}
