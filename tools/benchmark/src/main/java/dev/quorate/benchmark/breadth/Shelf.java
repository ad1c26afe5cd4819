package dev.quorate.benchmark.breadth;

import dev.quorate.objects.Entries;
import dev.quorate.objects.ReadOnly;
import java.util.List;

/** The replicated object: a table with an index, and two maps of large values. */
interface Shelf {
    Entries<Long, Row> ROWS = Entries.ofMap(Shelf.class, "rows", Long.class, Row.class);

    void addAll(List<Row> rows);

    /** Returns how many rows there were from one id to just before another. */
    int delete(long from, long end);

    @ReadOnly
    long size();

    @ReadOnly
    List<Row> scan(long from, int count);

    @ReadOnly
    List<Row> byName(String from, int count);

    void putValue(int key, byte[] value);

    @ReadOnly
    byte[] value(int key);

    void putDocument(int key, List<Row> document);

    @ReadOnly
    List<Row> document(int key);
}
