package dev.quorate.simulator.node;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientParts;
import dev.quorate.core.client.protocol.ClientProtocol;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.minbft.MinBftParts;
import dev.quorate.core.minbft.MinBftReplica;
import dev.quorate.core.pbft.PbftParts;
import dev.quorate.core.pbft.PbftReplica;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.smr.policy.primary.PrimaryMonitor;
import dev.quorate.core.smr.view.Synchronizer;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.kernel.Seed;

/**
 * Production's replicas, whose heuristics give arbitrary answers (docs/internals/liveness.md). They ignore complaints and invent others, and draw
 * their allowances and cool-downs. Clients ask for slots at random. As the {@link CoreFactory} of a run, they must keep every invariant but the bound on speed,
 * {@code replaces-primary}.
 */
public final class ArbitraryHeuristics implements CoreFactory {
    /** An allowance is at most so many times {@code viewTimeoutMillis}. */
    private static final int LONGEST_ALLOWANCE = 3;

    private final Randomness random;

    public ArbitraryHeuristics(Seed seed) {
        random = seed.stream("heuristics");
    }

    @Override
    public ReplicaCore replica(ClusterConfig config, Identity identity, ReplicatedService service, ReplicaUsig usig) {
        ReplicaCore core = PRODUCTION.replica(config, identity, service, usig);
        boolean predicts = core.service().predicts();
        ReplicaProtocol protocol = switch (config.protocol()) {
            case PBFT ->
                new PbftReplica(config, core.id(), core.sealer(), predicts, new PbftParts() {
                    @Override
                    public PrimaryMonitor monitor(
                            ClusterConfig of, Readings readings, Synchronizer views, Effects effects) {
                        return new Judge(of, readings, views, effects);
                    }
                });
            case MINBFT ->
                new MinBftReplica(config, core.id(), core.sealer(), predicts, new MinBftParts() {
                    @Override
                    public PrimaryMonitor monitor(
                            ClusterConfig of, Readings readings, Synchronizer views, Effects effects) {
                        return new Judge(of, readings, views, effects);
                    }
                });
        };
        return new ReplicaCore(core.id(), core.validator(), protocol, core.service(), core.sealer());
    }

    @Override
    public ClientCore client(ClusterConfig config, Identity identity, long session) {
        ClientCore core = PRODUCTION.client(config, identity, session);
        ClientProtocol protocol = new ClientProtocol(config, core.id(), session, core.sealer(), new ClientParts() {
            @Override
            public boolean asksForSlot(boolean isSlow) {
                return random.chance(0.5);
            }
        });
        return new ClientCore(core.id(), core.validator(), protocol, core.sealer());
    }

    private final class Judge extends PrimaryMonitor {
        private final Synchronizer views;
        private final long longestTicks;
        private final boolean isDeaf = random.chance(0.5);
        private final boolean isRestless = random.chance(0.5);
        private SequenceNumber scheduled = SequenceNumber.ZERO;
        private long allowance;

        private Judge(ClusterConfig config, Readings readings, Synchronizer views, Effects effects) {
            super(config, readings, views, effects);
            this.views = views;
            this.longestTicks = LONGEST_ALLOWANCE * views.timeoutTicks();
        }

        /** It invents no complaint in an idle cluster, which has to become quiet. */
        @Override
        public void onTick(Progress progress) {
            super.onTick(progress);
            if (isRestless
                    && (progress.waitedTicks() > 0 || !progress.scheduled().equals(scheduled))) {
                views.suspect(Suspicion.CLIENT_COMPLAINS, "an imagined client");
            }
            scheduled = progress.scheduled();
            if (random.chance(0.05)) {
                allowance = random.chance(0.5) ? 0 : random.between(0, longestTicks);
            }
        }

        @Override
        public void onComplaint(Complaint complaint) {
            if (!isDeaf) {
                super.onComplaint(complaint);
            }
        }

        @Override
        public long lagTicks() {
            return allowance;
        }

        @Override
        protected long allowanceTicks(long bytes) {
            return allowance;
        }
    }
}
