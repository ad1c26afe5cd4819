package dev.quorate.core.legacy;

import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType.Proof;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.minbft.StoreGaps;
import dev.quorate.core.smr.Event;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * MinBFT's records of version 1 have no BEGINs, and only the last two windows of each stream. Their messages were checked when they
 * were handled. That version knew only the first epoch.
 */
public final class EarlierStreams implements StoreGaps {
    /** The metadata entry with the last view that began without a BEGIN. */
    private static final String LAST_UNSIGNED = "last-unsigned-view";

    private final View lastUnsigned;
    /** The lowest stored counter of each stream. */
    private final Map<ReplicaId, Long> firstStored = new TreeMap<>();

    /** @param memory of the first epoch */
    EarlierStreams(Event.Recovered memory) {
        Bytes noted = memory.metadata().get(LAST_UNSIGNED);
        lastUnsigned = noted == null ? View.ZERO : new View(noted.unsafeBuffer().getLong());
        for (Verified<? extends Message> record : memory.records()) {
            if (record.message() instanceof ReplicaMessage message
                    && message.type().proof() == Proof.UI) {
                firstStored.merge(message.replica(), record.ui().place(), Math::min);
            }
        }
    }

    /**
     * Notes the last view without a BEGIN when a store is first opened. It must not be worked out again: later, a faulty replica's
     * vote for any view may be in the store.
     *
     * @param metadata the store's entries
     * @return the same, with that note
     */
    public static Map<String, Bytes> convert(
            ReplicaStore store, Epoch epoch, Map<String, Bytes> metadata, List<Verified<? extends Message>> records)
            throws StoreException {
        if (!epoch.isFirst() || metadata.containsKey(LAST_UNSIGNED)) {
            return metadata;
        }
        Bytes view = Bytes.wrap(ByteBuffer.allocate(Long.BYTES)
                .putLong(lastUnsigned(records).number())
                .array());
        store.append(List.of(new LogEntry.Cell(LAST_UNSIGNED, view)));
        Map<String, Bytes> converted = new TreeMap<>(metadata);
        converted.put(LAST_UNSIGNED, view);
        return converted;
    }

    /** The highest view with votes, but without a BEGIN; view 0 if there is none. */
    private static View lastUnsigned(List<Verified<? extends Message>> records) {
        Set<View> signed = new TreeSet<>();
        Set<View> voted = new TreeSet<>();
        for (Verified<? extends Message> record : records) {
            if (record.message() instanceof MinBegin begin) {
                signed.add(begin.beginning().view());
            } else if (record.message() instanceof MinPrepare prepare) {
                voted.add(prepare.view());
            } else if (record.message() instanceof MinCommit commit) {
                voted.add(commit.prepare().view());
            }
        }
        voted.removeAll(signed);
        return voted.stream().max(View::compareTo).orElse(View.ZERO);
    }

    /** Such a view allows any batch. */
    @Override
    public Optional<Beginning> assumedBeginning(View view) {
        return view.compareTo(lastUnsigned) <= 0
                ? Optional.of(new Beginning(view, SequenceNumber.ZERO, List.of()))
                : Optional.empty();
    }

    @Override
    public boolean lacksMessagesAfter(List<StreamPosition> starts) {
        return firstStored.entrySet().stream()
                .anyMatch(first ->
                        first.getValue() > starts.get(first.getKey().value()).counter());
    }
}
