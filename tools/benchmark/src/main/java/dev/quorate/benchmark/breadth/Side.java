package dev.quorate.benchmark.breadth;

import dev.quorate.benchmark.compare.Servers;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** One of the two systems, with one caller. */
interface Side {
    int PAGE_ROWS = 10_000;

    /** Each returns the first rows from a key on. */
    interface Queries {
        List<Row> scan(long from, int count) throws IOException, InterruptedException;

        List<Row> byName(String from, int count) throws IOException, InterruptedException;
    }

    /** What a program in another language calls: Quorate's gateway, or PostgreSQL itself. */
    interface Foreign extends Queries {
        void putDocument(int key, String json) throws IOException, InterruptedException;

        String document(int key) throws IOException, InterruptedException;
    }

    Servers servers();

    Queries queries();

    Foreign foreign() throws IOException;

    void load(Iterable<Row> rows) throws IOException, InterruptedException;

    /** Returns how many rows there were from one id to just before another. */
    int delete(long from, long end);

    long size();

    /** Reads all rows in the order of their ids. */
    void readPages(Consumer<List<Row>> reader);

    void putValue(int key, byte[] value);

    byte[] value(int key);

    /** Writes a checkpoint that covers all calls so far. */
    void checkpoint() throws IOException, InterruptedException;

    /** The maintenance that an operator would run after many writes. It is not measured. */
    default void maintain() {}
}
