package dev.quorate.core.minbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.minbft.StreamStarts.Starts;
import dev.quorate.core.wire.Verified;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Replaces what stores of earlier releases lack: signed beginnings of views, and the starts of the streams. See
 * docs/storage-format.md. The messages in such a store were checked when they were handled.
 */
public final class EarlierRelease {
    private EarlierRelease() {}

    /** The highest view with votes, but without a signed beginning; view 0 if there is none. */
    public static View lastUnsigned(List<Verified<? extends Message>> records) {
        Set<View> signed = records.stream()
                .filter(record -> record.message() instanceof MinBegin)
                .map(record -> record.as(MinBegin.class).message().beginning().view())
                .collect(Collectors.toCollection(TreeSet::new));
        return records.stream()
                .filter(record -> MinMessages.isOfStream(record.message()))
                .map(record -> record.as(ReplicaMessage.class).message())
                .filter(said -> MinMessages.positionOf(said).isPresent())
                .map(MinMessages::viewOf)
                .filter(view -> !signed.contains(view))
                .max(View::compareTo)
                .orElse(View.ZERO);
    }

    /** Whether the store lacks the first messages of a stream. Then the last stable checkpoint says where the streams start. */
    static boolean lacksStarts(List<Verified<? extends Message>> records, Starts starts) {
        Map<ReplicaId, Long> first = new TreeMap<>();
        for (Verified<? extends Message> record : records) {
            if (MinMessages.isOfStream(record.message())) {
                first.merge(
                        record.as(ReplicaMessage.class).message().replica(),
                        record.ui().place(),
                        Math::min);
            }
        }
        return first.entrySet().stream()
                .anyMatch(entry -> entry.getValue()
                        > starts.positions().get(entry.getKey().value()).counter());
    }
}
