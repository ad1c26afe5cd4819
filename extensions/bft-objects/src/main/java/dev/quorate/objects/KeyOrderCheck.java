package dev.quorate.objects;

import dev.quorate.core.KeyRange;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.KeyCodec;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.BaseStream;
import java.util.stream.Stream;

/**
 * For tests: notices when the stored order of a collection's keys, unlike their natural order, decides which entries a call gets.
 * It compares each scan with the keys that were written last, since reading others would count against the call's budget.
 */
final class KeyOrderCheck<K> {
    private static final int KEPT_KEYS = 256;
    private static final Set<String> IN_ANY_ORDER = Set.of("findAny", "anyMatch", "allMatch", "noneMatch");
    private static final Set<String> LOOKING_AHEAD = Set.of("takeWhile", "iterator");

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

    /** Returns a stream of the entries, and notes which of them the call takes. */
    Stream<StateMap.Entry> watch(
            Iterator<StateMap.Entry> entries, Layout<K, ?> layout, Prefix<K> prefix, Span<K> span, boolean descends) {
        Scan scan = new Scan(entries, layout, prefix, span, descends);
        if (!scans.isEmpty() && scan.isPageAfter(scans.get(scans.size() - 1))) {
            scan.pages = scans.get(scans.size() - 1).pages;
        }
        scan.pages.add(scan);
        scans.add(scan);
        return scan.stream();
    }

    /** Judges the scans of the call that has just ended. */
    Optional<String> endCall() {
        try {
            return scans.stream()
                    .filter(scan -> !scan.isPageOfAll())
                    .flatMap(scan -> scan.surprise().stream())
                    .findFirst()
                    .map(
                            surprise -> collection
                                    + " is sorted as its keys are stored: enums by name, and records by component,"
                                    + " whatever compareTo says. So a call " + surprise
                                    + ". Unless any order will do, store an enum's number, or negate or reorder the components");
        } catch (RuntimeException | AssertionError | StackOverflowError e) {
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
        private final Set<String> streamOperations = new HashSet<>();

        /** The written keys that the scan has not passed. A key that it passed without finding it was rolled back. */
        private final NavigableMap<Bytes, K> left = new TreeMap<>();

        private final Bytes start;
        private final Bytes end;
        private boolean hasEnded;

        /** The scans of the call that continue each other, including this one. */
        private List<Scan> pages = new ArrayList<>();

        Scan(Iterator<StateMap.Entry> entries, Layout<K, ?> layout, Prefix<K> prefix, Span<K> span, boolean descends) {
            this.entries = entries;
            this.layout = layout;
            this.span = span;
            this.descends = descends;
            this.start = layout.start(prefix, span);
            this.end = layout.end(prefix, span);
            left.putAll(written);
            KeyRange range = layout.range(prefix);
            left.keySet().removeIf(at -> !range.contains(at));
        }

        boolean isPageAfter(Scan before) {
            return !before.taken.isEmpty()
                    && (descends ? span.to() : span.from())
                            .equals(Optional.of(before.taken.get(before.taken.size() - 1)));
        }

        /** A call that reads page after page to the end gets the same entries in any order. */
        boolean isPageOfAll() {
            return pages.size() > 1 && pages.get(pages.size() - 1).hasEnded;
        }

        @SuppressWarnings("unchecked") // The proxy forwards to a stream of this type.
        Stream<StateMap.Entry> stream() {
            return (Stream<StateMap.Entry>) notingOperations(Table.stream(this), Stream.class);
        }

        /** Only the stream's operations tell whether the call depends on the order. */
        private Object notingOperations(Object stream, Class<?> type) {
            return Proxy.newProxyInstance(null, new Class<?>[] {type}, (proxy, method, arguments) -> {
                streamOperations.add(method.getName());
                try {
                    Object result = method.invoke(stream, arguments);
                    Class<?> next = method.getReturnType() == BaseStream.class ? type : method.getReturnType();
                    return BaseStream.class.isAssignableFrom(next) ? notingOperations(result, next) : result;
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            });
        }

        @Override
        public boolean hasNext() {
            hasEnded = !entries.hasNext();
            if (hasEnded && start.compareTo(end) < 0) {
                left.subMap(start, end).clear();
            }
            return !hasEnded;
        }

        @Override
        public StateMap.Entry next() {
            StateMap.Entry entry = entries.next();
            (descends ? left.subMap(entry.key(), end) : left.subMap(start, true, entry.key(), true)).clear();
            taken.add(layout.decodeKey(entry.key()));
            return entry;
        }

        Optional<String> surprise() {
            Comparator<Object> order = descends ? natural.reversed() : natural;
            List<K> used = taken.subList(0, taken.size() - (mayHaveLookedAhead() ? 1 : 0));
            Optional<K> last = used.stream().max(order).filter(any -> !uses(IN_ANY_ORDER));
            return used.stream()
                    .filter(key -> !isInSpan(key))
                    .findFirst()
                    .map(key -> "got " + key + ", which lies outside its span in the natural order")
                    .or(() -> left.values().stream()
                            .filter(key -> isInSpan(key)
                                    && (hasEnded
                                            || last.filter(its -> order.compare(key, its) < 0)
                                                    .isPresent()))
                            .min(order)
                            .map(key -> "missed " + key + ", which the natural order would have given it"));
        }

        /** A {@code takeWhile} or a loop over a record's leading components reads one entry too many, and discards it. */
        private boolean mayHaveLookedAhead() {
            return !hasEnded && !taken.isEmpty() && !(taken.get(0) instanceof Comparable) && uses(LOOKING_AHEAD);
        }

        private boolean uses(Set<String> operations) {
            return !Collections.disjoint(streamOperations, operations);
        }

        private boolean isInSpan(K key) {
            return span.from().map(from -> natural.compare(from, key)).orElse(-1) < (span.includesFrom() ? 1 : 0)
                    && span.to().map(to -> natural.compare(key, to)).orElse(-1) < (span.includesTo() ? 1 : 0);
        }
    }
}
