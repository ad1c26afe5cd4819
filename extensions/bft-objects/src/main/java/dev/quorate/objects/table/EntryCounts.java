package dev.quorate.objects.table;

import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.ObjectFormat;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** How many entries a stored collection has of each version, and how many it has ever been given. */
public final class EntryCounts {
    private final SortedMap<Bytes, Long> entries = new TreeMap<>();
    private long added;
    private boolean isChanged;

    /** @param stored empty for a collection that was never written */
    public EntryCounts(Optional<Bytes> stored) {
        stored.map(Bytes::unsafeBuffer).ifPresent(in -> {
            added = in.getLong();
            while (in.hasRemaining()) {
                Bytes version = Bytes.read(in, ObjectFormat.VERSION_BYTES);
                entries.put(version, in.getLong());
            }
        });
    }

    Bytes encode() {
        ByteBuffer out = ByteBuffer.allocate(Long.BYTES + entries.size() * (ObjectFormat.VERSION_BYTES + Long.BYTES));
        out.putLong(added);
        entries.forEach((version, count) -> out.put(version.unsafeArray()).putLong(count));
        return Bytes.wrap(out.array());
    }

    public long size() {
        return entries.values().stream().mapToLong(Long::longValue).sum();
    }

    long added() {
        return added;
    }

    /** The versions that have written one of the present entries. */
    Set<Bytes> versions() {
        return entries.keySet();
    }

    boolean isChanged() {
        return isChanged;
    }

    /** An entry was added, rewritten or removed. */
    void count(Optional<Bytes> versionBefore, Optional<Bytes> versionAfter) {
        if (versionBefore.equals(versionAfter)) {
            return;
        }
        isChanged = true;
        added += versionBefore.isEmpty() ? 1 : 0;
        versionBefore.ifPresent(version -> entries.compute(version, (same, count) -> count == 1 ? null : count - 1));
        versionAfter.ifPresent(version -> entries.merge(version, 1L, Long::sum));
    }
}
