package dev.quorate.core;

import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** A set of non-negative numbers, written as {@code 1-10,13}. Its memory use is proportional to the number of ranges. Immutable. */
public final class NumberRanges {
    public static final NumberRanges NONE = new NumberRanges(new TreeMap<>());

    private static final Pattern RANGE = Pattern.compile("\\s*([0-9]{1,18})(?:-([0-9]{1,18}))?\\s*");

    /** The last number of each range, by its first. No two ranges touch. */
    private final NavigableMap<Long, Long> ranges;

    private NumberRanges(NavigableMap<Long, Long> ranges) {
        this.ranges = ranges;
    }

    /**
     * Parses the format of {@link #toString}.
     *
     * @throws IllegalArgumentException if the string has any other format
     */
    public static NumberRanges parse(String text) {
        NavigableMap<Long, Long> ranges = new TreeMap<>();
        for (String part : text.isBlank() ? new String[0] : text.split(",", -1)) {
            Matcher range = RANGE.matcher(part);
            if (!range.matches()) {
                throw new IllegalArgumentException("numbers have to be written like 1-10,13");
            }
            long first = Long.parseLong(range.group(1));
            add(ranges, first, range.group(2) == null ? first : Long.parseLong(range.group(2)));
        }
        return new NumberRanges(ranges);
    }

    private static void add(NavigableMap<Long, Long> ranges, long first, long last) {
        if (first < 0 || last < first) {
            throw new IllegalArgumentException(first + "-" + last + " is not a range of numbers");
        }
        long from = first;
        long to = last;
        for (Map.Entry<Long, Long> touching = ranges.floorEntry(to + 1);
                touching != null && touching.getValue() >= from - 1;
                touching = ranges.floorEntry(to + 1)) {
            from = Math.min(from, touching.getKey());
            to = Math.max(to, touching.getValue());
            ranges.remove(touching.getKey());
        }
        ranges.put(from, to);
    }

    /** Returns a copy with the given numbers added. */
    public NumberRanges with(LongStream numbers) {
        NavigableMap<Long, Long> all = new TreeMap<>(ranges);
        numbers.forEach(number -> add(all, number, number));
        return new NumberRanges(all);
    }

    /** Returns a copy without this number. */
    public NumberRanges without(long number) {
        if (!contains(number)) {
            return this;
        }
        NavigableMap<Long, Long> rest = new TreeMap<>(ranges);
        long first = rest.floorKey(number);
        long last = rest.remove(first);
        if (first < number) {
            rest.put(first, number - 1);
        }
        if (number < last) {
            rest.put(number + 1, last);
        }
        return new NumberRanges(rest);
    }

    public boolean contains(long number) {
        Map.Entry<Long, Long> range = ranges.floorEntry(number);
        return range != null && number <= range.getValue();
    }

    public boolean containsAll(NumberRanges others) {
        return others.ranges.entrySet().stream()
                .allMatch(range -> contains(range.getKey())
                        && ranges.floorEntry(range.getKey()).getValue() >= range.getValue());
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** Returns the lowest number, or empty if there is none. */
    public OptionalLong first() {
        return isEmpty() ? OptionalLong.empty() : OptionalLong.of(ranges.firstKey());
    }

    /** Returns one more than the highest number, or 0 if there is none. */
    public long end() {
        return isEmpty() ? 0 : ranges.lastEntry().getValue() + 1;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NumberRanges that && ranges.equals(that.ranges);
    }

    @Override
    public int hashCode() {
        return ranges.hashCode();
    }

    @Override
    public String toString() {
        return ranges.entrySet().stream()
                .map(range -> range.getKey() + (range.getKey().equals(range.getValue()) ? "" : "-" + range.getValue()))
                .collect(Collectors.joining(","));
    }
}
