package dev.quorate.simulator.byzantine;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.kernel.Randomness;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Ranks the other replicas, and sends each sort of message only to the first few. So correct replicas come to know different things.
 * It may also urge the last one to leave the view, and may stop answering clients once they have come to rely on it.
 */
final class Favour implements Behaviour {
    private enum Sort {
        PROPOSALS,
        CHECKPOINTS,
        THE_REST
    }

    private enum Audience {
        NOBODY,
        /** Enough to give a client its result, together with this replica. */
        F,
        /** Enough for a quorum, together with this replica. */
        QUORUM,
        ALL
    }

    private final Randomness random;
    private final Map<Sort, Audience> audiences = new EnumMap<>(Sort.class);
    private final boolean urges;
    private long repliesLeft;

    /** Drawn at first, and again if the members change. */
    private List<Peer> ranking = List.of();

    Favour(Randomness random) {
        this.random = random;
        audiences.put(Sort.PROPOSALS, random.pick(List.of(Audience.F, Audience.QUORUM, Audience.QUORUM, Audience.ALL)));
        audiences.put(Sort.CHECKPOINTS, random.pick(List.of(Audience.NOBODY, Audience.F, Audience.ALL, Audience.ALL)));
        audiences.put(Sort.THE_REST, random.pick(List.of(Audience.NOBODY, Audience.F, Audience.F, Audience.QUORUM)));
        urges = random.chance(0.5);
        repliesLeft = random.chance(0.7) ? random.skewed(1, 8) : Long.MAX_VALUE;
    }

    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        boolean sends = original.to() instanceof Peer.OfClient
                ? repliesLeft-- > 0
                : ranking(adversary).indexOf(original.to()) < size(audiences.get(sortOf(original)), adversary.config());
        return sends ? List.of(original) : List.of();
    }

    @Override
    public List<Outgoing> received(Verified<? extends Message> message, Adversary adversary) {
        if (!urges || !(message.message() instanceof Request) || !adversary.isPrimary()) {
            return List.of();
        }
        ReqViewChange wish = new ReqViewChange(
                adversary.self(), adversary.status().orElseThrow().view().next());
        List<Peer> ranked = ranking(adversary);
        return List.of(Outgoing.of(ranked.getLast(), adversary.seal(wish)));
    }

    private List<Peer> ranking(Adversary adversary) {
        if (!ranking.containsAll(adversary.others())) {
            ranking = random.shuffled(adversary.others());
        }
        return ranking;
    }

    private static Sort sortOf(Outgoing outgoing) {
        if (outgoing.as(PrePrepare.class).isPresent()
                || outgoing.as(MinPrepare.class).isPresent()) {
            return Sort.PROPOSALS;
        }
        return outgoing.as(Checkpoint.class).isPresent() ? Sort.CHECKPOINTS : Sort.THE_REST;
    }

    private static int size(Audience audience, ClusterConfig config) {
        return switch (audience) {
            case NOBODY -> 0;
            case F -> config.f();
            case QUORUM -> config.protocol().quorum(config.n()) - 1;
            case ALL -> Integer.MAX_VALUE;
        };
    }
}
