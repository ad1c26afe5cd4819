package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The keys that were written after a position, and when. They give a fast read its stamp. Replicas must begin anew at the same
 * positions, or their stamps would differ. One thread adds, and the readers do the indexing.
 */
final class RecentWrites {
    private static final long MAX_BYTES = 4 << 20;
    private static final int KEY_OVERHEAD_BYTES = 100;

    private record Write(Bytes key, SequenceNumber at, boolean isDeletion) {}

    /** The positions at which a key was written, the latest first. */
    private record Positions(SequenceNumber at, Positions earlier) {}

    private final SequenceNumber since;
    private final Queue<Write> unindexed = new ConcurrentLinkedQueue<>();

    /** Looked up only. */
    private final Map<Bytes, Positions> writes = new ConcurrentHashMap<>();

    /** Sorting costs several times as much as hashing, and a walk meets all other written keys by itself. */
    private final NavigableMap<Bytes, Positions> deletions = new ConcurrentSkipListMap<>();

    private volatile Positions ofAnyKey;
    private long bytes;

    RecentWrites(SequenceNumber since) {
        this.since = since;
    }

    SequenceNumber since() {
        return since;
    }

    void add(Bytes key, SequenceNumber at, boolean isDeletion) {
        if (!isFull()) {
            unindexed.add(new Write(key, at, isDeletion));
            bytes += key.length() + KEY_OVERHEAD_BYTES;
        }
    }

    /** Whether writes may be missing, so that it cannot serve a later version of the map. */
    boolean isFull() {
        return bytes > MAX_BYTES;
    }

    /** Makes the queries see all that has been added. */
    synchronized void index() {
        for (Write write = unindexed.poll(); write != null; write = unindexed.poll()) {
            ofAnyKey = with(write.at(), ofAnyKey);
            writes.put(write.key(), with(write.at(), writes.get(write.key())));
            if (write.isDeletion()) {
                deletions.put(write.key(), with(write.at(), deletions.get(write.key())));
            }
        }
    }

    private static Positions with(SequenceNumber at, Positions known) {
        return known == null || at.isAfter(known.at()) ? new Positions(at, known) : known;
    }

    /** The last position up to {@code limit} at which any key may have been written or deleted. */
    SequenceNumber lastWrite(SequenceNumber limit) {
        return last(ofAnyKey, limit);
    }

    /** The last position up to {@code limit} at which this key may have been written or deleted. */
    SequenceNumber lastWrite(Bytes key, SequenceNumber limit) {
        return writes.isEmpty() ? since : last(writes.get(key), limit);
    }

    /** The last position up to {@code limit} at which a key from {@code from} to just before {@code to} may have been deleted. */
    SequenceNumber lastDeletion(Bytes from, Optional<Bytes> to, SequenceNumber limit) {
        if (to.isPresent() && to.get().compareTo(from) < 0) {
            return since;
        }
        SequenceNumber latest = since;
        for (Positions positions :
                (to.isPresent() ? deletions.subMap(from, to.get()) : deletions.tailMap(from)).values()) {
            SequenceNumber deleted = last(positions, limit);
            latest = deleted.isAfter(latest) ? deleted : latest;
        }
        return latest;
    }

    private SequenceNumber last(Positions all, SequenceNumber limit) {
        Positions positions = all;
        while (positions != null && positions.at().isAfter(limit)) {
            positions = positions.earlier();
        }
        return positions == null ? since : positions.at();
    }
}
