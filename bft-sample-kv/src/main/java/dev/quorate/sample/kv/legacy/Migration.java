package dev.quorate.sample.kv.legacy;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateMap;
import dev.quorate.core.StateView;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.layout.KvLayout;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * The store's fields: its quota, and the entries that are not in the map yet.
 *
 * <p>Entries move in the order of their keys. Until the first step, the fields are written exactly as earlier releases wrote their
 * snapshots, because replicas may hold votes for those digests.
 */
public final class Migration {
    /** A step ends with the entry that reaches one of these. They are part of the protocol: all replicas must move the same. */
    static final int STEP_ENTRIES = 4096;

    static final int STEP_BYTES = 512 << 10;

    private static final int FORMAT_OLD = 3;
    private static final int FORMAT_MOVING = 4;
    private static final int FORMAT_DONE = 5;

    private final long maxStoreBytes;

    /** Null once all entries have moved. */
    private volatile OldEntries old;

    public Migration(long maxStoreBytes, boolean done) {
        this.maxStoreBytes = maxStoreBytes;
        this.old = done ? null : new OldEntries(Bytes.EMPTY, SequenceNumber.ZERO, new LeafMap());
    }

    /** Any thread may call this. */
    public boolean isDone() {
        return old == null;
    }

    /** Whether the first step was made. */
    public boolean hasBegun() {
        return isDone() || !old.start().isEmpty();
    }

    /** All entries, wherever they are, as one map. It is valid until the next step. */
    public StateMap over(StateMap map) {
        return isDone() ? map : new SplitMap(map, old);
    }

    /** Moves some entries to the map, and returns how many are left. */
    public long step(StateMap map) {
        if (isDone()) {
            return 0;
        }
        List<Bytes> moved = new ArrayList<>();
        Iterator<StateMap.Entry> rest = old.range(KvLayout.key(Bytes.EMPTY), Optional.empty());
        for (long bytes = 0; rest.hasNext() && moved.size() < STEP_ENTRIES && bytes < STEP_BYTES; ) {
            StateMap.Entry entry = rest.next();
            map.put(entry.key(), entry.value());
            moved.add(entry.key());
            bytes += entry.key().length() + entry.value().length();
        }
        // Fields are not rolled back, so they change only after the last write to the map.
        if (!rest.hasNext()) {
            map.put(KvLayout.LAST_REMOVAL, old.get(KvLayout.LAST_REMOVAL).orElseThrow());
            old = null;
            return 0;
        }
        old.startAt(rest.next().key());
        moved.forEach(old::delete);
        return old.count();
    }

    public StateView freeze() {
        int format = isDone() ? FORMAT_DONE : hasBegun() ? FORMAT_MOVING : FORMAT_OLD;
        Bytes start = isDone() ? Bytes.EMPTY : old.start();
        StateView entries = isDone() ? out -> {} : old.freeze();
        return out -> {
            out.writeInt(format);
            out.writeLong(maxStoreBytes);
            if (format == FORMAT_MOVING) {
                out.writeByteArray(start.unsafeArray());
            }
            entries.write(out);
        };
    }

    /** The state decides whether the store has migrated, whichever form this one began in. */
    public void restore(SnapshotReader in) throws IOException {
        int format = in.readInt();
        if (format < FORMAT_OLD || format > FORMAT_DONE) {
            throw new IOException(
                    "a snapshot of format " + format + "; this version reads " + FORMAT_OLD + " to " + FORMAT_DONE);
        }
        long writtenLimit = in.readLong();
        if (writtenLimit != maxStoreBytes) {
            throw new IOException(
                    "the state is of a store of " + writtenLimit + " bytes, but this replica's holds " + maxStoreBytes
                            + ": give all replicas the same size as at first, and change the quota with 'kv limits set DIR quotaMib=N'");
        }
        if (format == FORMAT_DONE) {
            old = null;
            return;
        }
        Bytes start = format == FORMAT_MOVING ? Bytes.wrap(in.readByteArray()) : Bytes.EMPTY;
        // Drop the present entries first: a large store would not fit into the heap twice.
        old = new OldEntries(start, SequenceNumber.ZERO, new LeafMap());
        old = new OldEntries(start, new SequenceNumber(in.readLong()), LeafMap.read(in));
    }
}
