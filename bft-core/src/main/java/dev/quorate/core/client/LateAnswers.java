package dev.quorate.core.client;

import dev.quorate.core.KeyRange;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Watch;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tells slow replicas from silent ones. A watch with a short wait ends without their answers. If these come after all, the watch that
 * continues it has to wait for its own, or the caller would never get further.
 *
 * <p>Bound: the last {@value Watch#MAX_PER_SESSION} ranges and positions.
 */
final class LateAnswers {
    private record Place(KeyRange range, SequenceNumber position) {}

    /** The first and the last watch that have ended in one place, and who has answered any watch from the one to the other. */
    private record Ended(long first, long last, Set<ReplicaId> answered) {}

    private final Map<Place, Ended> ended = new LinkedHashMap<>();

    /** A watch has ended at this position when only these replicas had answered, which are too few. */
    void expect(ClientEvent.Watch wish, SequenceNumber position, Set<ReplicaId> answered) {
        long ticket = wish.ticket();
        ended.merge(
                        new Place(wish.range(), position),
                        new Ended(ticket, ticket, new TreeSet<>()),
                        (before, now) -> new Ended(
                                Math.min(before.first, ticket), Math.max(before.last, ticket), before.answered))
                .answered
                .addAll(answered);
        if (ended.size() > Watch.MAX_PER_SESSION) {
            ended.remove(ended.keySet().iterator().next());
        }
    }

    /** A replica answers a watch that has ended. */
    void add(long ticket, ReplicaId replica) {
        ended.values().stream()
                .filter(watches -> watches.first <= ticket && ticket <= watches.last)
                .forEach(watches -> watches.answered.add(replica));
    }

    /** Whether {@code wish} continues a watch that so many replicas have answered in the end. Each of those counts only once. */
    boolean take(ClientEvent.Watch wish, int replicas) {
        Optional<Place> place = wish.after().map(position -> new Place(wish.range(), position));
        boolean isAnswered = place.map(ended::get)
                .filter(watches -> watches.answered.size() >= replicas)
                .isPresent();
        if (isAnswered) {
            ended.remove(place.orElseThrow());
        }
        return isAnswered;
    }
}
