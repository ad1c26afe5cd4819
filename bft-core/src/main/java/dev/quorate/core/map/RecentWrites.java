package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The keys that were written after a position, and when. They give a fast read its stamp. Replicas must begin anew at the same
 * positions, or their stamps would differ. One thread adds, and the readers do the sorting.
 */
final class RecentWrites {
    private static final long MAX_BYTES = 4 << 20;
    private static final int KEY_OVERHEAD_BYTES = 100;

    private record Write(Bytes key, SequenceNumber at) {}

    /** The positions at which a key was written, the latest first. */
    private record Positions(SequenceNumber at, Positions earlier) {}

    private final SequenceNumber since;
    private final Queue<Write> unsorted = new ConcurrentLinkedQueue<>();
    private final NavigableMap<Bytes, Positions> byKey = new ConcurrentSkipListMap<>();
    private long bytes;

    RecentWrites(SequenceNumber since) {
        this.since = since;
    }

    SequenceNumber since() {
        return since;
    }

    void add(Bytes key, SequenceNumber at) {
        if (!isFull()) {
            unsorted.add(new Write(key, at));
            bytes += key.length() + KEY_OVERHEAD_BYTES;
        }
    }

    /** Whether writes may be missing, so that it cannot serve a later version of the map. */
    boolean isFull() {
        return bytes > MAX_BYTES;
    }

    /** Makes {@link #lastWrite} see all that has been added. */
    synchronized void sort() {
        for (Write write = unsorted.poll(); write != null; write = unsorted.poll()) {
            Positions known = byKey.get(write.key());
            if (known == null || write.at().isAfter(known.at())) {
                byKey.put(write.key(), new Positions(write.at(), known));
            }
        }
    }

    /** The last position up to {@code limit} at which a key from {@code first} to {@code last} may have been written. */
    SequenceNumber lastWrite(Bytes first, Optional<Bytes> last, boolean includesLast, SequenceNumber limit) {
        SequenceNumber latest = since;
        NavigableMap<Bytes, Positions> written =
                last.isPresent() ? byKey.subMap(first, true, last.get(), includesLast) : byKey.tailMap(first, true);
        for (Positions positions : written.values()) {
            while (positions != null && positions.at().isAfter(limit)) {
                positions = positions.earlier();
            }
            latest = positions != null && positions.at().isAfter(latest) ? positions.at() : latest;
        }
        return latest;
    }
}
