package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.legacy.CompatibleMinBft;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.core.pbft.PbftParts;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.execution.EpochEnd;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.execution.Rejoins;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the components needed to validate and execute a log offline, exactly as a replica would. */
public final class OfflineParts {
    private static final Logger LOG = LoggerFactory.getLogger(OfflineParts.class);

    private OfflineParts() {}

    /**
     * Creates a validator for the messages of a configuration's epoch.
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

    /** An execution that sends no replies to clients, and the components that hold its state. */
    public record Executing(
            Execution execution, Window window, EpochEnd epochEnd, SessionTable sessions, Effects effects) {}

    /** Creates an execution for the batches of a configuration's epoch. */
    public static Executing execution(ClusterConfig config) {
        CommonParts made = config.protocol() == Protocol.PBFT ? new PbftParts() : new CompatibleMinBft();
        Limits limits = config.limits();
        Effects effects = new Effects();
        Window window = new Window(limits, config.epoch().begin());
        EpochEnd end = made.epochEnd(config, window);
        SessionTable sessions = made.sessions(limits);
        Rejoins rejoins =
                new Rejoins(new ReplicaId(0), config, made.quorums(config).weak(), end, window, effects);
        Execution execution = new Execution(
                window,
                end,
                sessions,
                rejoins,
                made.protocolState(config),
                new RequestPool(limits),
                (request, result, view) -> {},
                effects,
                limits);
        end.haltAtUnknownLevel(execution, effects);
        return new Executing(execution, window, end, sessions, effects);
    }
}
