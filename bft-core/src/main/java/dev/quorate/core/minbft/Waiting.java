package dev.quorate.core.minbft;

import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.smr.Footprint;
import dev.quorate.core.wire.Verified;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The messages of one stream that wait for their turn, by their counters.
 *
 * <p>Bound: {@value #MESSAGES} messages or {@value #BYTES} bytes. Beyond that, those with the highest counters are
 * dropped and fetched again.
 */
final class Waiting {
    private static final int MESSAGES = 1024;
    private static final long BYTES = 32 << 20;

    private final boolean isOwn;
    private final NavigableMap<Long, Verified<? extends ReplicaMessage>> messages = new TreeMap<>();
    private long bytes;
    private int most = MESSAGES;
    private long mostBytes = BYTES;

    /** @param isOwn whether these are this replica's messages. They may exist nowhere else, and are never dropped */
    Waiting(boolean isOwn) {
        this.isOwn = isOwn;
    }

    /** Raises the limits for a recovered message, which may exist nowhere else. They fall back as the queue drains. */
    void addCapacityFor(Verified<?> stored) {
        most++;
        mostBytes += weight(stored);
    }

    /** Returns false if a message with that counter is here already. */
    boolean add(long counter, Verified<? extends ReplicaMessage> message) {
        if (messages.putIfAbsent(counter, message) != null) {
            return false;
        }
        bytes += weight(message);
        // The first message always fits, however large it is.
        while (!isOwn && (messages.size() > most || (bytes > mostBytes && messages.size() > 1))) {
            bytes -= weight(messages.pollLastEntry().getValue());
        }
        return true;
    }

    /** The message with the lowest counter; null if none waits. */
    Map.Entry<Long, Verified<? extends ReplicaMessage>> first() {
        return messages.firstEntry();
    }

    Map.Entry<Long, Verified<? extends ReplicaMessage>> takeFirst() {
        Map.Entry<Long, Verified<? extends ReplicaMessage>> first = messages.pollFirstEntry();
        bytes -= weight(first.getValue());
        most = Math.min(most, messages.size() + MESSAGES);
        mostBytes = Math.min(mostBytes, bytes + BYTES);
        return first;
    }

    void dropBefore(long counter) {
        while (!messages.isEmpty() && messages.firstKey() < counter) {
            takeFirst();
        }
    }

    /** The waiting message with this counter; null if there is none. */
    Verified<? extends ReplicaMessage> at(long counter) {
        return messages.get(counter);
    }

    Collection<Verified<? extends ReplicaMessage>> all() {
        return messages.values();
    }

    /** Replaces each message by the part of it that is still needed. */
    void shrink(UnaryOperator<Verified<? extends ReplicaMessage>> needed) {
        messages.replaceAll((counter, said) -> needed.apply(said));
        bytes = messages.values().stream().mapToLong(Waiting::weight).sum();
    }

    private static long weight(Verified<?> message) {
        return Footprint.of(message.frame().length());
    }
}
