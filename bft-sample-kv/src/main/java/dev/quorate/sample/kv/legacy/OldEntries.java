package dev.quorate.sample.kv.legacy;

import static dev.quorate.sample.kv.layout.KvLayout.LAST_REMOVAL;
import static java.util.Spliterator.ORDERED;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.layout.KvLayout;
import dev.quorate.sample.kv.legacy.Leaf.Stored;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterators;
import java.util.stream.StreamSupport;

/**
 * The entries that have not moved, and the position of the last removal. They are kept in the old form, but the methods take and
 * return keys and values of {@link KvLayout}.
 */
final class OldEntries {
    private final LeafMap entries;

    /** The lowest user's key that belongs here. Empty until the first entry has moved. */
    private Bytes start;

    private SequenceNumber removedAt;
    private long bytes = KvLayout.EXTRA_BYTES; // LAST_REMOVAL's.

    OldEntries(Bytes start, SequenceNumber removedAt, LeafMap entries) {
        this.start = start;
        this.removedAt = removedAt;
        this.entries = entries;
        entries.iterator(Bytes.EMPTY).forEachRemaining(entry -> bytes += length(entry.getKey(), entry.getValue()));
    }

    Bytes start() {
        return start;
    }

    /** Leaves all lower keys to the map. */
    void startAt(Bytes key) {
        start = userKey(key);
    }

    /** Whether the key belongs here, and not in the map. */
    boolean owns(Bytes key) {
        return key.equals(LAST_REMOVAL) || userKey(key).compareTo(start) >= 0;
    }

    /** The number of users' entries. */
    long count() {
        return entries.size();
    }

    /** As {@link StateMap#bytes()}. */
    long bytes() {
        return bytes;
    }

    Optional<Bytes> get(Bytes key) {
        return key.equals(LAST_REMOVAL)
                ? Optional.of(KvLayout.value(removedAt, Bytes.EMPTY))
                : Optional.ofNullable(entries.get(userKey(key))).map(OldEntries::value);
    }

    void put(Bytes key, Bytes value) {
        if (key.equals(LAST_REMOVAL)) {
            removedAt = KvLayout.writtenAt(value);
            return;
        }
        Bytes userKey = userKey(key);
        Stored stored = new Stored(KvLayout.userValue(value).compact(), KvLayout.writtenAt(value));
        bytes += length(userKey, stored) - length(userKey, entries.get(userKey));
        entries.put(userKey, stored);
    }

    boolean delete(Bytes key) {
        Bytes userKey = userKey(key);
        Stored stored = entries.get(userKey);
        if (stored != null) {
            entries.remove(userKey);
            bytes -= length(userKey, stored);
        }
        return stored != null;
    }

    /** The users' entries of a range, read as the loop reaches them. Use it before the next change. */
    Iterator<StateMap.Entry> range(Bytes from, Optional<Bytes> to) {
        return StreamSupport.stream(
                        Spliterators.spliteratorUnknownSize(entries.iterator(userKey(from)), ORDERED), false)
                .map(entry -> new StateMap.Entry(KvLayout.key(entry.getKey()), value(entry.getValue())))
                .takeWhile(entry -> to.isEmpty() || entry.key().compareTo(to.get()) < 0)
                .iterator();
    }

    StateView freeze() {
        List<Leaf> leaves = entries.freeze();
        SequenceNumber removed = removedAt;
        return out -> {
            out.writeLong(removed.value());
            LeafMap.write(out, leaves);
        };
    }

    private static Bytes userKey(Bytes key) {
        return KvLayout.userKey(key).orElseThrow().compact();
    }

    private static Bytes value(Stored stored) {
        return KvLayout.value(stored.writtenAt(), stored.value());
    }

    private static long length(Bytes userKey, Stored stored) {
        return stored == null
                ? 0
                : KvLayout.EXTRA_BYTES + userKey.length() + stored.value().length();
    }
}
