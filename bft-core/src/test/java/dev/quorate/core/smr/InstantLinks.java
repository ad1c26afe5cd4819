package dev.quorate.core.smr;

import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.pbft.PbftParts;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.core.smr.policy.link.InTransitTest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Links on which nothing is ever in transit, for step tests of what is repeated. {@link InTransitTest} covers when. */
public final class InstantLinks extends InTransit {
    private final Readings readings;
    private final Set<List<Object>> repeated = new HashSet<>();

    public InstantLinks(Readings readings) {
        super(readings::ticks, 1);
        this.readings = readings;
    }

    public static PbftParts pbft() {
        return new KnownClients.Pbft() {
            @Override
            public InTransit inTransit(Limits limits, Readings readings) {
                return new InstantLinks(readings);
            }
        };
    }

    @Override
    public long mark(ReplicaId peer) {
        return 0;
    }

    @Override
    public boolean hasPassed(ReplicaId peer, long mark) {
        return true;
    }

    @Override
    public boolean maySend(ReplicaId peer, Topic topic, Object message) {
        return repeated.add(List.of(peer, topic, readings.ticks()));
    }
}
