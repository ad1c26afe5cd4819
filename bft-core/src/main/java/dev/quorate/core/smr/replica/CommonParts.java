package dev.quorate.core.smr.replica;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.execution.EpochEnd;
import dev.quorate.core.smr.execution.ProtocolState;
import dev.quorate.core.smr.policy.admission.ServiceTimes;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.core.smr.policy.primary.PrimaryMonitor;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.smr.view.Synchronizer;
import dev.quorate.core.wire.Sealer;
import java.util.function.Supplier;

/**
 * Makes the parts that both protocols share. Only simulations override this: they put in a broken part, and see whether their
 * checkers notice.
 */
public class CommonParts {
    public QuorumSystem quorums(ClusterConfig config) {
        return QuorumSystem.of(config.protocol(), config.n());
    }

    public SessionTable sessions(Limits limits) {
        return new SessionTable(limits);
    }

    public ServiceTimes serviceTimes(ClusterConfig config) {
        return new ServiceTimes(config);
    }

    public ProtocolState protocolState(ClusterConfig config) {
        return ProtocolState.NONE;
    }

    /** Whether the protocol itself fetches what a replica has missed above the stable checkpoint. */
    public boolean fetchesAboveStable() {
        return false;
    }

    public EpochEnd epochEnd(ClusterConfig config, Window window) {
        return new EpochEnd(config, window);
    }

    public Checkpoints checkpoints(
            ReplicaId self,
            int quorum,
            Sealer sealer,
            Window window,
            EpochEnd end,
            Effects effects,
            Supplier<Mode> mode) {
        return new Checkpoints(self, quorum, sealer, window, end, effects, mode);
    }

    public PrimaryMonitor monitor(ClusterConfig config, Readings readings, Synchronizer views, Effects effects) {
        return new PrimaryMonitor(config, readings, views, effects);
    }

    public InTransit inTransit(Limits limits, Readings readings) {
        return new InTransit(
                readings::ticks, 1L + limits.get(Limit.CLIENT_TIMEOUT) / 2 / limits.get(Limit.STATUS_INTERVAL));
    }
}
