package dev.quorate.objects;

import dev.quorate.core.KeyRange;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.KeyCodec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * For tests: notices when the stored order of a collection's keys, unlike their natural order, decides which entries a call gets.
 * It compares each scan with the keys that were written last, since reading others would count against the call's budget.
 */
final class KeyOrderCheck<K> {
    private static final int KEPT_KEYS = 256;

    private final String collection;
    private final Comparator<Object> natural;
    private final Map<Bytes, K> written = new LinkedHashMap<>();
    private final List<Scan> scans = new ArrayList<>();

    private KeyOrderCheck(String collection, Comparator<Object> natural) {
        this.collection = collection;
        this.natural = natural;
    }

    /** Empty if the two orders cannot differ. */
    static <K> Optional<KeyOrderCheck<K>> of(Layout<K, ?> layout) {
        return KeyCodec.otherNaturalOrder(layout.keyType()).map(order -> new KeyOrderCheck<>(layout.name(), order));
    }

    void onPut(Bytes at, K key) {
        written.put(at, key);
        if (written.size() > KEPT_KEYS) {
            written.remove(written.keySet().iterator().next());
        }
    }

    void onRemove(Bytes at) {
        written.remove(at);
    }

    /** Returns the same entries, and notes which of them the call takes. */
    Iterator<StateMap.Entry> watch(
            Iterator<StateMap.Entry> entries, Layout<K, ?> layout, Prefix<K> prefix, Span<K> span, boolean descends) {
        Scan scan = new Scan(entries, layout, span, descends);
        KeyRange range = layout.range(prefix);
        written.forEach((at, key) -> {
            if (range.contains(at)) {
                scan.left.put(at, key);
            }
        });
        scans.add(scan);
        return scan;
    }

    /** Judges the scans of the call that has just ended. */
    Optional<String> endCall() {
        try {
            return scans.stream()
                    .flatMap(scan -> scan.surprise().stream())
                    .findFirst()
                    .map(surprise -> collection
                            + " is sorted as its keys are stored: enums by name, and records by component,"
                            + " whatever compareTo says. So a call " + surprise
                            + ". For another order, store an enum's number, or negate or reorder the components");
        } catch (RuntimeException e) {
            return Optional.empty(); // A compareTo has thrown, which must not change the call's outcome.
        } finally {
            scans.clear();
        }
    }

    private final class Scan implements Iterator<StateMap.Entry> {
        private final Iterator<StateMap.Entry> entries;
        private final Layout<K, ?> layout;
        private final Span<K> span;
        private final boolean descends;
        private final List<K> taken = new ArrayList<>();
        private final Map<Bytes, K> left = new LinkedHashMap<>();
        private boolean hasEnded;

        Scan(Iterator<StateMap.Entry> entries, Layout<K, ?> layout, Span<K> span, boolean descends) {
            this.entries = entries;
            this.layout = layout;
            this.span = span;
            this.descends = descends;
        }

        @Override
        public boolean hasNext() {
            hasEnded = !entries.hasNext();
            return !hasEnded;
        }

        @Override
        public StateMap.Entry next() {
            StateMap.Entry entry = entries.next();
            left.remove(entry.key());
            taken.add(layout.decodeKey(entry.key()));
            return entry;
        }

        Optional<String> surprise() {
            Comparator<Object> order = descends ? natural.reversed() : natural;
            List<K> used = taken.subList(0, taken.size() - (mayHaveLookedAhead() ? 1 : 0));
            Optional<K> last = used.stream().max(order);
            return used.stream()
                    .filter(key -> !isInSpan(key))
                    .findFirst()
                    .map(key -> "got " + key + ", which lies outside its span in the natural order")
                    .or(() -> left.values().stream()
                            .filter(key -> isInSpan(key)
                                    && (hasEnded
                                            || last.filter(end -> order.compare(key, end) < 0)
                                                    .isPresent()))
                            .min(order)
                            .map(key -> "missed " + key + ", which the natural order would have given it"));
        }

        /** A call that reads from a bound while the leading components match, as with {@code takeWhile}, drops its last entry. */
        private boolean mayHaveLookedAhead() {
            return !hasEnded
                    && !taken.isEmpty()
                    && !(taken.get(0) instanceof Comparable)
                    && (descends ? span.to() : span.from()).isPresent();
        }

        private boolean isInSpan(K key) {
            return span.from().map(from -> natural.compare(from, key)).orElse(-1) < (span.includesFrom() ? 1 : 0)
                    && span.to().map(to -> natural.compare(key, to)).orElse(-1) < (span.includesTo() ? 1 : 0);
        }
    }
}
