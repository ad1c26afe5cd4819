package dev.quorate.simulator.check;

import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.policy.link.BatchId;
import dev.quorate.core.wire.Peer;
import java.util.ArrayList;
import java.util.List;

/**
 * The unanswered fetches that were sent before {@link RepeatsChecker} began to count, and have arrived since. For example, a held
 * link can deliver a fetch from each of a replica's lives at once. The source cannot tell that they are old, so each excuses one answer.
 */
final class OldFetches {
    private record Fetch(Peer asker, Peer source, Object item) {}

    private record Arrival(Fetch fetch, long atNanos) {}

    private final List<Arrival> unanswered = new ArrayList<>();

    /** Records a message that was sent before counting began, if it is a fetch. */
    void add(Peer from, Peer to, Message message, long arrivedNanos) {
        if (message instanceof FetchState fetch) {
            Object part = List.of(fetch.sequenceNumber(), fetch.part(), fetch.nodes());
            unanswered.add(new Arrival(new Fetch(from, to, part), arrivedNanos));
        } else if (message instanceof FetchBatch fetch) {
            Object batch = new BatchId(fetch.sequenceNumber(), fetch.digest());
            unanswered.add(new Arrival(new Fetch(from, to, batch), arrivedNanos));
        }
    }

    /** Removes the fetch that a message answers. Returns whether there was one. */
    boolean removeAnsweredBy(Peer from, Peer to, Message message, long sentNanos) {
        return switch (message) {
            case StatePart part ->
                remove(new Fetch(to, from, List.of(part.sequenceNumber(), part.part(), part.nodes())), sentNanos);
            case BatchBody body -> remove(new Fetch(to, from, BatchId.of(body)), sentNanos);
            default -> false;
        };
    }

    private boolean remove(Fetch fetch, long answeredNanos) {
        return unanswered.stream()
                .filter(arrival -> arrival.fetch().equals(fetch) && arrival.atNanos() <= answeredNanos)
                .findFirst()
                .map(unanswered::remove)
                .orElse(false);
    }
}
