package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.stream.Stream;

/**
 * Knows which spills are still needed. A tree on the heap uses the nodes of the spill before it. It also shares unwritten nodes with
 * later trees, so the next spill may store some of them. Whoever holds a tree therefore pins those two spills. If that next spill
 * is rolled back, the one that takes its place may store others, and is pinned too. Thread-safe.
 */
final class Pins {
    /** By their numbers. A spill of an empty map has no root. */
    private final Map<Long, Roots.Root> spills = new TreeMap<>();

    private final List<Pin> open = new ArrayList<>();
    private long last;

    /** Whether the service's tree builds on the last spill, and not on a later checkpoint. */
    private boolean isLastInUse;

    /** Holds the tree that the service had when this was opened. */
    final class Pin implements AutoCloseable {
        private final long after = last;

        /** False if a checkpoint had taken that spill's place. Under load some pin is always open, and would keep it for ever. */
        private final boolean usesSpillBefore = isLastInUse;

        /** The spill that has replaced the next one; 0 if there is none. */
        private long replacement;

        /** The position of a tree that readers use; null for any other. */
        private SequenceNumber readAt;

        /** The later trees, each with the spill before it. Most calls see no spill, and need no map. */
        private Map<Tree, Long> lent = Map.of();

        /** Also holds the service's present tree, for as long as anything refers to it. Nobody has to close a range or a view. */
        void lend(Tree tree) {
            synchronized (Pins.this) {
                if (hasSeenSpill()) {
                    lent = lent.isEmpty() ? new WeakHashMap<>(1) : lent;
                    lent.putIfAbsent(tree, last);
                }
            }
        }

        /** The spills since this was opened are void, and the service is about to spill the pinned tree instead. */
        void onRollback() {
            synchronized (Pins.this) {
                open.stream().filter(pin -> pin.after == after).forEach(pin -> pin.replacement = last + 1);
            }
        }

        boolean hasSeenSpill() {
            synchronized (Pins.this) {
                return last != after;
            }
        }

        boolean isOf(Pins pins) {
            return pins.equals(Pins.this);
        }

        @Override
        public void close() {
            synchronized (Pins.this) {
                open.remove(this);
            }
        }
    }

    synchronized Pin open() {
        Pin pin = new Pin();
        open.add(pin);
        return pin;
    }

    /** Readers may outlast checkpoints, so this also holds the {@linkplain #checkpointsNeeded checkpoints around the tree}. */
    synchronized Pin openForReaders(SequenceNumber at) {
        Pin pin = open();
        pin.readAt = at;
        return pin;
    }

    /** Those of the stored checkpoints that must stay. As with spills, a tree uses the one before it, and the one after it. */
    synchronized List<SequenceNumber> checkpointsNeeded(NavigableSet<SequenceNumber> stored) {
        return open.stream()
                .filter(pin -> pin.readAt != null)
                .flatMap(pin -> Stream.of(stored.floor(pin.readAt), stored.ceiling(pin.readAt)))
                .filter(Objects::nonNull)
                .toList();
    }

    /** The service goes on from a new spill. The one before is written. */
    synchronized void onSpillBegun() {
        last++;
        isLastInUse = true;
    }

    synchronized void onSpillWritten(Roots.Root root) {
        spills.put(last, root);
    }

    synchronized boolean isLastInUse() {
        return isLastInUse;
    }

    /** The pinned tree is stored as a checkpoint. Unless it has spilled since, the service goes on from there. */
    synchronized void onCheckpoint(Pin frozen) {
        isLastInUse &= frozen.hasSeenSpill();
        frozen.close();
    }

    /** The spills that must stay. It forgets all others. */
    synchronized Collection<Roots.Root> needed() {
        Set<Long> numbers = new TreeSet<>(isLastInUse ? List.of(last) : List.of());
        for (Pin pin : open) {
            numbers.add(pin.replacement);
            if (pin.usesSpillBefore) {
                numbers.add(pin.after);
            }
            numbers.add(pin.after + 1);
            pin.lent.values().forEach(before -> numbers.addAll(List.of(before, before + 1)));
        }
        spills.keySet().retainAll(numbers);
        return List.copyOf(spills.values());
    }
}
