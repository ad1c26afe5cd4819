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
 * The unanswered fetches that were sent before {@link RepeatsChecker} began to count, and have arrived since. A source cannot tell
 * that they are old, as when a held link delivers those of several lives at once. So each excuses one answer.
 */
final class OldFetches {
    private record Fetch(Peer asker, Peer source, Object item) {}

    private final List<Fetch> unanswered = new ArrayList<>();

    /** Notes a message from before the count. */
    void add(Peer from, Peer to, Message message) {
        if (message instanceof FetchState fetch) {
            unanswered.add(new Fetch(from, to, List.of(fetch.sequenceNumber(), fetch.part(), fetch.nodes())));
        } else if (message instanceof FetchBatch fetch) {
            unanswered.add(new Fetch(from, to, new BatchId(fetch.sequenceNumber(), fetch.digest())));
        }
    }

    /** Removes the fetch that a message answers. Returns whether there was one. */
    boolean removeAnsweredBy(Peer from, Peer to, Message message) {
        return switch (message) {
            case StatePart part ->
                unanswered.remove(new Fetch(to, from, List.of(part.sequenceNumber(), part.part(), part.nodes())));
            case BatchBody body -> unanswered.remove(new Fetch(to, from, BatchId.of(body)));
            default -> false;
        };
    }
}
