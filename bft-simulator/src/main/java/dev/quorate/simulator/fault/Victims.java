package dev.quorate.simulator.fault;

import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.kernel.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Chooses whom a fault hits that makes a replica count among the {@code f}. */
final class Victims {
    private Victims() {}

    /**
     * A replica that follows the protocol and counts among the f, so that the others remain a working quorum. Empty if
     * liars and wrong clocks have used up all f.
     *
     * @param faulty those that count already; it is added if it is not among them
     */
    static Optional<Peer> choose(RunPlan plan, List<FaultyReplica> faulty, Randomness random) {
        List<Peer> counted = new ArrayList<>();
        List<Peer> honest = new ArrayList<>();
        for (FaultyReplica replica : faulty) {
            counted.add(new Peer.OfReplica(replica.id()));
            if (!replica.nature().lies()) {
                honest.add(new Peer.OfReplica(replica.id()));
            }
        }
        List<Peer> others = new ArrayList<>(plan.machines().subList(0, plan.replicas()));
        others.removeAll(counted);
        long wrongClocks = others.stream().filter(plan::hasWrongClock).count();
        if (counted.size() + wrongClocks >= plan.protocol().maxFaulty(plan.replicas())) {
            return honest.isEmpty() ? Optional.empty() : Optional.of(random.pick(honest));
        }
        Peer.OfReplica chosen = (Peer.OfReplica) (random.chance(0.3) ? others.get(0) : random.pick(others));
        faulty.add(new FaultyReplica(chosen.id(), FaultyReplica.Nature.UNRELIABLE, List.of()));
        return Optional.of(chosen);
    }
}
