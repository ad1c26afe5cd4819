package dev.quorate.simulator.byzantine;

import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * MinBFT: keeps the others from forgetting some streams. Its CHECKPOINTs leave these streams where they began. Its protocol gets no
 * other certificates than those with such a CHECKPOINT and as few others as possible. So as the primary it orders STARTS that are
 * genuine and on time, but useless for these streams.
 */
final class KeepStarts implements Behaviour {
    /** Whose streams it keeps. */
    enum Kept {
        ALL,
        OWN,
        /** One that is drawn at first. */
        ANOTHER
    }

    private final Kept kept;
    /** Null until it is drawn. */
    private Peer another;

    /** The CHECKPOINTs of others that are in no certificate yet. */
    private final NavigableMap<SequenceNumber, Map<ReplicaId, Signed<Checkpoint>>> votes = new TreeMap<>();

    KeepStarts(Kept kept) {
        this.kept = kept;
    }

    @Override
    public List<Outgoing> send(Outgoing original, Adversary adversary) {
        return List.of(original.as(Checkpoint.class)
                .filter(own -> !own.streams().isEmpty())
                .map(own -> original.saying(lie(own, adversary)))
                .orElse(original));
    }

    @Override
    public List<Verified<? extends Message>> hear(Verified<? extends Message> message, Adversary adversary) {
        if (message.message() instanceof Checkpoint vote && !vote.streams().isEmpty()) {
            return count(List.of(message.as(Checkpoint.class).signed()), adversary);
        } else if (message.message() instanceof Stable stable && hasStarts(stable.certificate())) {
            return count(stable.certificate().checkpoints(), adversary);
        }
        return message.message() instanceof MinStarts ? List.of() : List.of(message);
    }

    private static boolean hasStarts(StableCertificate certificate) {
        return !certificate.checkpoints().get(0).message().streams().isEmpty();
    }

    /** Counts CHECKPOINTs for one position. Returns a STABLE if they are a quorum together with a lie. */
    private List<Verified<? extends Message>> count(List<Signed<Checkpoint>> more, Adversary adversary) {
        Checkpoint truth = more.get(0).message();
        Map<ReplicaId, Signed<Checkpoint>> signers =
                votes.computeIfAbsent(truth.sequenceNumber(), at -> new TreeMap<>());
        more.forEach(vote -> signers.put(vote.message().replica(), vote));
        signers.remove(adversary.self());
        int others = Protocol.MINBFT.quorum(adversary.config().n()) - 1;
        if (signers.size() < others) {
            return List.of();
        }
        List<Signed<Checkpoint>> quorum = Stream.concat(
                        signers.values().stream().limit(others),
                        Stream.of(lie(truth, adversary).signed()))
                .sorted(Comparator.comparing(vote -> vote.message().replica()))
                .toList();
        votes.headMap(truth.sequenceNumber(), true).clear();
        return List.of(adversary.seal(new Stable(adversary.self(), new StableCertificate(quorum))));
    }

    private Verified<Checkpoint> lie(Checkpoint truth, Adversary adversary) {
        List<StreamPosition> starts = new ArrayList<>(truth.streams());
        for (int replica = 0; replica < starts.size(); replica++) {
            if (keeps(new ReplicaId(replica), adversary)) {
                starts.set(replica, StreamPosition.FIRST);
            }
        }
        return adversary.seal(new Checkpoint(adversary.self(), truth.sequenceNumber(), truth.root(), starts));
    }

    private boolean keeps(ReplicaId replica, Adversary adversary) {
        if (another == null) {
            another = adversary.random().pick(adversary.others());
        }
        return switch (kept) {
            case ALL -> true;
            case OWN -> replica.equals(adversary.self());
            case ANOTHER -> another.equals(new Peer.OfReplica(replica));
        };
    }
}
