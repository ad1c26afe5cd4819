package dev.quorate.benchmark.breadth;

import dev.quorate.benchmark.breadth.Rounds.Operation;
import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;

/** The calls that are measured, each with the check of its result. */
final class Operations {
    private static final int ROWS_PER_DELETE = 1000;

    /** Large values overwrite each other under this many keys. */
    private static final int KEYS = 16;

    /** The size of a row in JSON, roughly. */
    private static final int JSON_ROW_BYTES = 130;

    /** How queries reach a system. */
    enum Route {
        JAVA,
        GATEWAY;

        Side.Queries to(Side side) throws IOException {
            return this == JAVA ? side.queries() : side.foreign();
        }

        String label(String name) {
            return this == JAVA ? name : "gateway: " + name;
        }
    }

    /** The values that one system must have. Keys are used in rotation. */
    private final class Written<T> {
        private final Map<Integer, T> values = new HashMap<>();
        private int puts;

        int add(T value) {
            int key = puts++ % KEYS;
            values.put(key, value);
            return key;
        }

        int anyKey() {
            return random.nextInt(values.size());
        }
    }

    private final SplittableRandom random = new SplittableRandom(1);
    private final int rows;

    /** @param rows how many the table has, with ids from 0 */
    Operations(int rows) {
        this.rows = rows;
    }

    Operation scan(Route route, int count) {
        String name = route.label("scan of " + number(count));
        return new Operation(name, false, (side, watch) -> {
            Side.Queries queries = route.to(side);
            long from = random.nextInt(rows - count + 1);
            require(side, name, Row.range(from, count), watch.get(() -> queries.scan(from, count)));
        });
    }

    Operation lookup(Route route, int count) {
        String name = route.label("index lookup of " + number(count));
        long[] ids = Row.idsByName(rows);
        return new Operation(name, false, (side, watch) -> {
            Side.Queries queries = route.to(side);
            int rank = random.nextInt(rows - count + 1);
            List<Row> expected =
                    Arrays.stream(ids, rank, rank + count).mapToObj(Row::of).toList();
            require(
                    side,
                    name,
                    expected,
                    watch.get(() -> queries.byName(expected.getFirst().name(), count)));
        });
    }

    Operation paging() {
        String name = "all rows, in pages";
        return new Operation(name, false, (side, watch) -> {
            AtomicLong seen = new AtomicLong();
            watch.run(() -> side.readPages(page -> watch.exclude(
                    () -> require(side, name, Row.range(seen.getAndAdd(page.size()), page.size()), page))));
            require(side, name, (long) rows, seen.get());
        });
    }

    /** A put of random bytes, and a get that needs a put before it. */
    List<Operation> values(int kilobytes) {
        String size = number(kilobytes) + " KB";
        Map<Side, Written<byte[]>> bySide = new HashMap<>();
        Operation put = new Operation("put " + size, true, (side, watch) -> {
            byte[] value = new byte[kilobytes * 1000];
            random.nextBytes(value);
            int key = keyOf(
                    kilobytes,
                    bySide.computeIfAbsent(side, _ -> new Written<>()).add(value));
            watch.run(() -> side.putValue(key, value));
        });
        Operation get = new Operation("get " + size, false, (side, watch) -> {
            int key = bySide.get(side).anyKey();
            require(
                    side,
                    "get " + size,
                    bySide.get(side).values.get(key),
                    watch.get(() -> side.value(keyOf(kilobytes, key))));
        });
        return List.of(put, get);
    }

    /** Like {@link #values}, with lists of rows in JSON. */
    List<Operation> documents(int kilobytes) {
        String size = "JSON of " + kilobytes + " KB";
        Map<Side, Written<List<Row>>> bySide = new HashMap<>();
        Operation put = new Operation(Route.GATEWAY.label("put " + size), true, (side, watch) -> {
            Side.Foreign foreign = side.foreign();
            List<Row> document = Row.range(random.nextInt(100_000, 900_000), kilobytes * 1000 / JSON_ROW_BYTES);
            String json = Json.of(document);
            int key = keyOf(
                    kilobytes,
                    bySide.computeIfAbsent(side, _ -> new Written<>()).add(document));
            watch.run(() -> foreign.putDocument(key, json));
        });
        Operation get = new Operation(Route.GATEWAY.label("get " + size), false, (side, watch) -> {
            Side.Foreign foreign = side.foreign();
            int key = bySide.get(side).anyKey();
            String json = watch.get(() -> foreign.document(keyOf(kilobytes, key)));
            require(side, "get " + size, bySide.get(side).values.get(key), Json.rows(json));
        });
        return List.of(put, get);
    }

    /** Each size has keys of its own. */
    private static int keyOf(int kilobytes, int key) {
        return kilobytes * KEYS + key;
    }

    static void load(Side side, long from, long end, Stopwatch watch) throws IOException, InterruptedException {
        watch.run(() -> side.load(Row.between(from, end)));
    }

    static void delete(Side side, long from, long end, Stopwatch watch) throws IOException, InterruptedException {
        for (long next = from; next < end; next += ROWS_PER_DELETE) {
            long first = next;
            int count = (int) Math.min(ROWS_PER_DELETE, end - first);
            require(side, "delete", count, watch.get(() -> side.delete(first, first + count)));
        }
    }

    /** Throws unless the table has the right size, and begins with that row. */
    void requireRowsFrom(Side side, long first) throws IOException, InterruptedException {
        require(side, "count of rows", rows - first, side.size());
        require(side, "first row", Row.range(first, 1), side.queries().scan(0, 1));
    }

    private static <T> void require(Side side, String what, T expected, T found) {
        if (!Objects.deepEquals(expected, found)) {
            throw CliException.failure(side.servers().name() + " has given a wrong answer to '" + what + "'");
        }
    }

    static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }
}
