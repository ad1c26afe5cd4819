package dev.quorate.benchmark.breadth;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;

/** A row of the table. Its contents follow from its id, so every answer can be checked. */
record Row(long id, String name, String text) {
    private static final int TEXT_LENGTH = 80;

    /** Odd, so no two rows have the same name. */
    private static final long SCATTER = 0x9e3779b97f4a7c15L;

    static Row of(long id) {
        String text = ("text of row " + id + " ").repeat(6).substring(0, TEXT_LENGTH);
        return new Row(id, HexFormat.of().toHexDigits(id * SCATTER), text);
    }

    static List<Row> range(long from, int count) {
        return LongStream.range(from, from + count).mapToObj(Row::of).toList();
    }

    /** Makes the rows only as they are read. */
    static Iterable<Row> between(long from, long end) {
        return () -> LongStream.range(from, end).mapToObj(Row::of).iterator();
    }

    /** The ids below {@code count}, in the order of their rows' names. */
    static long[] idsByName(int count) {
        return LongStream.range(0, count)
                .boxed()
                .sorted((one, other) -> Long.compareUnsigned(one * SCATTER, other * SCATTER))
                .mapToLong(Long::longValue)
                .toArray();
    }
}
