package dev.quorate.core.client;

import dev.quorate.core.KeyRange;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Watch;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tells slow replicas from silent ones. A watch with a short wait ends without their answers. If these come after all, the watch that
 * continues it has to wait for its own, or the caller would never get further.
 *
 * <p>Bound: the last {@value Watch#MAX_PER_SESSION} such watches.
 */
final class LateAnswers {
    private record Ended(KeyRange range, SequenceNumber position, Set<ReplicaId> answered) {}

    private final NavigableMap<Long, Ended> byTicket = new TreeMap<>();

    /** A watch has ended at this position when only these replicas had answered, which are too few. */
    void expect(ClientEvent.Watch wish, SequenceNumber position, Set<ReplicaId> answered) {
        byTicket.put(wish.ticket(), new Ended(wish.range(), position, new TreeSet<>(answered)));
        if (byTicket.size() > Watch.MAX_PER_SESSION) {
            byTicket.pollFirstEntry();
        }
    }

    /** A replica answers a watch that has ended. */
    void add(long ticket, ReplicaId replica) {
        Ended ended = byTicket.get(ticket);
        if (ended != null) {
            ended.answered.add(replica);
        }
    }

    /** Whether {@code wish} continues a watch that so many replicas have answered in the end. Each of those counts only once. */
    boolean take(ClientEvent.Watch wish, int replicas) {
        return byTicket.values()
                .removeIf(ended -> ended.answered.size() >= replicas
                        && ended.range.equals(wish.range())
                        && wish.after().equals(Optional.of(ended.position)));
    }
}
