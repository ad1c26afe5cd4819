package dev.quorate.core.client.watch;

import dev.quorate.core.KeyRange;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Watch;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tells slow replicas from silent ones. A watch with a short wait ends without their answers. If the answers arrive
 * later, the next watch from that position must wait for its own, or the caller would never make progress.
 *
 * <p>Bound: the last {@value Watch#MAX_PER_SESSION} ranges and positions.
 */
final class LateAnswers {
    private record Place(KeyRange range, SequenceNumber position) {}

    /**
     * The ticket span of the watches that ended at one range and position, and the replicas that have answered any
     * ticket in it.
     */
    private static final class Ended {
        private long first = Long.MAX_VALUE;
        private long last = Long.MIN_VALUE;
        private final Set<ReplicaId> answered = new TreeSet<>();
    }

    private final SequencedMap<Place, Ended> ended = new LinkedHashMap<>();

    /** Records that a watch has ended at this position with too few answers. */
    void expect(ClientEvent.Watch wish, SequenceNumber position, Set<ReplicaId> answered) {
        Ended watches = ended.computeIfAbsent(new Place(wish.range(), position), place -> new Ended());
        watches.first = Math.min(watches.first, wish.ticket());
        watches.last = Math.max(watches.last, wish.ticket());
        watches.answered.addAll(answered);
        if (ended.size() > Watch.MAX_PER_SESSION) {
            ended.pollFirstEntry();
        }
    }

    /** A replica answers a watch that has ended. */
    void add(long ticket, ReplicaId replica) {
        ended.values().stream()
                .filter(watches -> watches.first <= ticket && ticket <= watches.last)
                .forEach(watches -> watches.answered.add(replica));
    }

    /**
     * Whether {@code wish} continues a watch that the given number of replicas eventually answered. A match is
     * consumed, so it counts only once.
     */
    boolean take(ClientEvent.Watch wish, int replicas) {
        if (wish.after().isEmpty()) {
            return false;
        }
        Place place = new Place(wish.range(), wish.after().orElseThrow());
        Ended watches = ended.get(place);
        if (watches == null || watches.answered.size() < replicas) {
            return false;
        }
        ended.remove(place);
        return true;
    }
}
