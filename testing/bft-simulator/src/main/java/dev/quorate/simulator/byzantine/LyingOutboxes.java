package dev.quorate.simulator.byzantine;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.simulator.node.Outbox;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The outboxes of a faulty replica: one for each epoch, all with the same behaviours. */
public final class LyingOutboxes implements Function<ClusterConfig, Outbox> {
    /** About how often faulty members act out of the blue. */
    public static final long IDLE_NANOS = 50_000_000;

    /** A faulty replica goes on lying in so many of its last epochs. */
    private static final int EPOCHS_WITH_LIES = 16;

    private final World world;
    private final Supplier<SimReplica> replica;
    private final Function<ClusterConfig, Adversary> adversaries;
    private final List<Behaviour> behaviours;
    private final boolean isLimited;
    private final SequencedMap<Epoch, ByzantineOutbox> made = new LinkedHashMap<>();

    /**
     * Begins to lie in the first epoch.
     *
     * @param replica is not asked before the run begins
     * @param isLimited false if the behaviours limit by themselves how much they send
     */
    public LyingOutboxes(
            World world,
            Supplier<SimReplica> replica,
            Function<ClusterConfig, Adversary> adversaries,
            List<Behaviour> behaviours,
            boolean isLimited) {
        this.world = world;
        this.replica = replica;
        this.adversaries = adversaries;
        this.behaviours = List.copyOf(behaviours);
        this.isLimited = isLimited;
        made.put(world.members().config().epoch(), create(world.members().config()));
    }

    @Override
    public Outbox apply(ClusterConfig config) {
        made.computeIfAbsent(config.epoch(), epoch -> create(config));
        if (made.size() > EPOCHS_WITH_LIES) {
            made.pollFirstEntry().getValue().retire();
        }
        return made.get(config.epoch());
    }

    private ByzantineOutbox create(ClusterConfig config) {
        Adversary adversary = adversaries.apply(config);
        adversary.watch(() -> statusIn(config.epoch()), world::now);
        return new ByzantineOutbox(
                world.scheduler(),
                world.network(),
                adversary,
                behaviours,
                () -> replica.get().isUp() && !replica.get().isPaused(),
                IDLE_NANOS,
                isLimited);
    }

    private Optional<ProtocolStatus> statusIn(Epoch epoch) {
        return replica.get()
                .config()
                .filter(own -> own.epoch().equals(epoch))
                .flatMap(own -> replica.get().status());
    }
}
