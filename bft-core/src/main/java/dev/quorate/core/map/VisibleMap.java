package dev.quorate.core.map;

import dev.quorate.core.KeyRange;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;

/** A map as its service sees it: without the {@linkplain ReservedKeys reserved keys}. */
record VisibleMap(Transaction whole, ReservedKeys reserved) implements StateMap {
    @Override
    public Optional<Bytes> get(Bytes key) {
        return reserved.prefixHiding(key).isPresent() ? Optional.empty() : whole.get(key);
    }

    @Override
    public void put(Bytes key, Bytes value) {
        requireVisible(key);
        whole.put(key, value);
    }

    @Override
    public boolean delete(Bytes key) {
        requireVisible(key);
        return whole.delete(key);
    }

    private void requireVisible(Bytes key) {
        reserved.prefixHiding(key).ifPresent(prefix -> {
            // This text is a replicated result, so it must not change.
            throw new Transaction.LimitException("Keys that begin with 0x" + prefix.toHex()
                    + " are reserved for KeyedCalls or MapTimers. Let the service's own keys begin with other bytes");
        });
    }

    @Override
    public Iterable<Entry> range(Bytes from, Optional<Bytes> to) {
        return joined(visibleParts(from, to, whole::range));
    }

    @Override
    public Iterable<Entry> descending(Bytes from, Optional<Bytes> to) {
        return joined(visibleParts(from, to, whole::descending).reversed());
    }

    /** Cuts the hidden ranges out of a range, so that a call neither reads their entries nor pays for them. */
    private List<Iterable<Entry>> visibleParts(
            Bytes from, Optional<Bytes> to, BiFunction<Bytes, Optional<Bytes>, Iterable<Entry>> read) {
        List<Iterable<Entry>> parts = new ArrayList<>();
        Bytes next = Objects.requireNonNull(from, "from");
        for (KeyRange hidden : reserved.hidden()) {
            if (next.compareTo(hidden.from()) < 0 && isBefore(hidden.from(), to)) {
                parts.add(read.apply(next, Optional.of(hidden.from())));
                next = hidden.from();
            }
            if (hidden.contains(next)) {
                if (hidden.to().filter(end -> isBefore(end, to)).isEmpty()) {
                    return parts;
                }
                next = hidden.to().orElseThrow();
            }
        }
        parts.add(read.apply(next, to));
        return parts;
    }

    private static boolean isBefore(Bytes key, Optional<Bytes> end) {
        return end.isEmpty() || key.compareTo(end.get()) < 0;
    }

    /** Not a stream, whose iterator would read a whole part ahead. */
    private static Iterable<Entry> joined(List<Iterable<Entry>> parts) {
        if (parts.size() == 1) {
            return parts.getFirst();
        }
        return () -> new Iterator<>() {
            private final Iterator<Iterable<Entry>> later = parts.iterator();
            private Iterator<Entry> part = Collections.emptyIterator();

            @Override
            public boolean hasNext() {
                while (!part.hasNext() && later.hasNext()) {
                    part = later.next().iterator();
                }
                return part.hasNext();
            }

            @Override
            public Entry next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return part.next();
            }
        };
    }

    @Override
    public long size() {
        return whole.size() - reserved.hiddenIn(whole.tree()).entries();
    }

    @Override
    public long bytes() {
        return whole.bytes() - reserved.hiddenIn(whole.tree()).bytes();
    }
}
