package dev.quorate.sample.kv;

import static dev.quorate.sample.kv.layout.KvLayout.LAST_REMOVAL;

import dev.quorate.core.ReadResult;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KvResult.Applied;
import dev.quorate.sample.kv.KvResult.Count;
import dev.quorate.sample.kv.KvResult.Done;
import dev.quorate.sample.kv.KvResult.Entry;
import dev.quorate.sample.kv.KvResult.Padding;
import dev.quorate.sample.kv.KvResult.Page;
import dev.quorate.sample.kv.KvResult.Reason;
import dev.quorate.sample.kv.KvResult.Refused;
import dev.quorate.sample.kv.KvResult.Value;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.KvOperation.CompareAndSet;
import dev.quorate.sample.kv.format.KvOperation.Delete;
import dev.quorate.sample.kv.format.KvOperation.Fill;
import dev.quorate.sample.kv.format.KvOperation.Get;
import dev.quorate.sample.kv.format.KvOperation.Migrate;
import dev.quorate.sample.kv.format.KvOperation.Noop;
import dev.quorate.sample.kv.format.KvOperation.Put;
import dev.quorate.sample.kv.format.KvOperation.Scan;
import dev.quorate.sample.kv.format.KvOperation.Size;
import dev.quorate.sample.kv.format.ResultFormat;
import dev.quorate.sample.kv.layout.KvLayout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The store's operations on a map with the layout of {@link KvLayout}. */
record Entries(StateMap map, long maxStoreBytes) {
    private static final KvResult FULL = new Refused(Reason.STORE_FULL);

    KvResult execute(KvOperation operation, SequenceNumber at) {
        if (map.size() == 0) {
            map.put(LAST_REMOVAL, KvLayout.value(SequenceNumber.ZERO, Bytes.EMPTY));
        }
        return switch (operation) {
            case Put put -> put(put.key(), put.value(), at) ? new Done() : FULL;
            case Get get -> new Value(get(get.key()));
            case Delete delete -> new Applied(delete(delete.key(), at));
            case CompareAndSet cas -> compareAndSet(cas, at);
            case Scan scan -> scan(scan, written -> {});
            case Noop noop -> new Padding(Bytes.wrap(new byte[noop.resultBytes()]));
            case Fill fill -> fill(fill, at);
            case Size _ -> new Count(count());
            case Migrate _ -> throw new IllegalArgumentException("a migration needs the whole store");
        };
    }

    /** A value with the position of its last change. An absent key has not changed since the last removal of any key. */
    ReadResult read(Bytes key) {
        Optional<Bytes> stored = map.get(KvLayout.key(key));
        return ReadResult.of(
                ResultFormat.encode(new Value(stored.map(KvLayout::userValue))),
                stored.or(() -> map.get(LAST_REMOVAL)).map(KvLayout::writtenAt).orElse(SequenceNumber.ZERO));
    }

    /**
     * A page with the position of its last change. That is the latest of: the writes of its entries, the write of the entry after it,
     * and the last removal of any key.
     */
    ReadResult read(Scan scan) {
        List<SequenceNumber> changes = new ArrayList<>();
        changes.add(map.get(LAST_REMOVAL).map(KvLayout::writtenAt).orElse(SequenceNumber.ZERO));
        return ReadResult.of(ResultFormat.encode(scan(scan, changes::add)), Collections.max(changes));
    }

    private Optional<Bytes> get(Bytes key) {
        return map.get(KvLayout.key(key)).map(KvLayout::userValue);
    }

    /** Returns false, and changes nothing, if the store would exceed its quota. */
    private boolean put(Bytes key, Bytes value, SequenceNumber at) {
        long excess = weight(key, value.length()) - freeBytes();
        // Only a nearly full store has to read the value that it replaces.
        if (excess > 0
                && excess > get(key).map(old -> weight(key, old.length())).orElse(0L)) {
            return false;
        }
        map.put(KvLayout.key(key), KvLayout.value(at, value));
        return true;
    }

    private boolean delete(Bytes key, SequenceNumber at) {
        boolean removed = map.delete(KvLayout.key(key));
        if (removed) {
            map.put(LAST_REMOVAL, KvLayout.value(at, Bytes.EMPTY));
        }
        return removed;
    }

    private KvResult compareAndSet(CompareAndSet cas, SequenceNumber at) {
        if (!get(cas.key()).equals(cas.expected())) {
            return new Applied(false);
        }
        return put(cas.key(), cas.update(), at) ? new Applied(true) : FULL;
    }

    /** @param seen is told when each entry of the page was written, and the entry after it */
    private KvResult scan(Scan scan, Consumer<SequenceNumber> seen) {
        List<Entry> page = new ArrayList<>();
        long bytes = 0;
        for (StateMap.Entry stored :
                map.range(KvLayout.key(scan.from()), scan.to().map(KvLayout::key))) {
            Entry entry = new Entry(KvLayout.userKey(stored.key()).orElseThrow(), KvLayout.userValue(stored.value()));
            seen.accept(KvLayout.writtenAt(stored.value()));
            bytes += entry.key().length() + entry.value().length();
            if (page.size() == scan.limit()
                    || ResultFormat.pageBytes(page.size() + 1, bytes) > KvLimits.MAX_RESULT_BYTES) {
                return new Page(page, true);
            }
            page.add(entry);
        }
        return new Page(page, false);
    }

    private KvResult fill(Fill fill, SequenceNumber at) {
        if (fill.count() * weight(Fill.key(0), fill.valueBytes()) > freeBytes()) {
            return FULL;
        }
        for (long number = fill.first(); number < fill.first() + fill.count(); number++) {
            put(Fill.key(number), fill.value(number), at);
        }
        return new Done();
    }

    /** All entries of the map but {@link KvLayout#LAST_REMOVAL}. */
    private long count() {
        return map.size() - 1;
    }

    double usedRatio() {
        return 1 - (double) freeBytes() / maxStoreBytes;
    }

    private long freeBytes() {
        long keysAndValues = map.bytes() - map.size() * KvLayout.EXTRA_BYTES;
        return maxStoreBytes - keysAndValues - count() * KvLimits.ENTRY_OVERHEAD_BYTES;
    }

    private static long weight(Bytes key, int valueBytes) {
        return (long) key.length() + valueBytes + KvLimits.ENTRY_OVERHEAD_BYTES;
    }
}
