package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * One read of a {@link MapVersion}. It finds the position since which nothing that the read has looked at has changed. That includes
 * absent keys, but not the part of a range at which it has not arrived. For one thread.
 */
public final class MapRead {
    final Tree tree;
    private final RecentWrites writes;
    private final SequenceNumber position;
    private final BooleanSupplier stops;
    private final List<Walk> walks = new ArrayList<>();
    private SequenceNumber latest;
    private boolean hasStopped;

    MapRead(Tree tree, RecentWrites writes, SequenceNumber position, BooleanSupplier stops) {
        writes.index();
        this.tree = tree;
        this.writes = writes;
        this.position = position;
        this.stops = stops;
        latest = writes.since();
    }

    /** Whether a use of the map has thrown because the read was to stop. The service may have caught that. */
    public boolean hasStopped() {
        return hasStopped;
    }

    void requireWanted() {
        hasStopped = hasStopped || stops.getAsBoolean();
        if (hasStopped) {
            throw new CancellationException("this read begins again in a later state");
        }
    }

    /** The stamp of all that has been read. */
    SequenceNumber finish() {
        walks.forEach(Walk::finish);
        return latest;
    }

    /** The read depends on this key, whether it is present or absent. */
    void note(Bytes key) {
        raiseTo(writes.lastWrite(key, position));
    }

    /** The read depends on every key. */
    void noteAll() {
        raiseTo(writes.lastWrite(position));
    }

    private void raiseTo(SequenceNumber written) {
        latest = written.isAfter(latest) ? written : latest;
    }

    /** The read depends on as much of a range as it takes from the returned iterator. */
    Iterator<StateMap.Entry> follow(
            Iterator<StateMap.Entry> entries, Bytes from, Optional<Bytes> to, boolean descends) {
        walks.add(new Walk(entries, from, to, descends));
        return walks.getLast();
    }

    /** A key that was written in the walked part of the range is either among the entries taken, or has been deleted. */
    private final class Walk implements Iterator<StateMap.Entry> {
        private final Iterator<StateMap.Entry> entries;
        private final Bytes from;
        private final Optional<Bytes> to;
        private final boolean descends;

        /** The key that was taken last, unless the read has looked further since. */
        private Bytes reached;

        private Walk(Iterator<StateMap.Entry> entries, Bytes from, Optional<Bytes> to, boolean descends) {
            this.entries = entries;
            this.from = from;
            this.to = to;
            this.descends = descends;
        }

        @Override
        public boolean hasNext() {
            reached = null;
            return entries.hasNext();
        }

        @Override
        public StateMap.Entry next() {
            reached = null;
            StateMap.Entry entry = entries.next();
            note(entry.key());
            reached = entry.key();
            return entry;
        }

        private void finish() {
            if (reached == null && entries instanceof Cursor cursor && cursor.hasNext()) {
                reached = cursor.nextKey(); // The read may know that this entry exists.
                note(reached);
            }
            if (reached == null) {
                raiseTo(writes.lastDeletion(from, to, position));
            } else if (descends) {
                raiseTo(writes.lastDeletion(reached, to, position));
            } else {
                raiseTo(writes.lastDeletion(from, Optional.of(reached), position));
            }
        }
    }
}
