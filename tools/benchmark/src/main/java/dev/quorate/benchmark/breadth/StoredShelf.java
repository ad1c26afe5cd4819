package dev.quorate.benchmark.breadth;

import dev.quorate.objects.Span;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.WatchRule;
import java.util.List;

/** The service, written as the manual recommends. */
final class StoredShelf implements Shelf {
    private final StoredMap<Long, Row> rows = new StoredMap<>(WatchRule.anyone());
    private final StoredIndex<String, Long, Row> rowsByName = rows.indexBy(Row::name);
    private final StoredMap<Integer, byte[]> values = new StoredMap<>();
    private final StoredMap<Integer, List<Row>> documents = new StoredMap<>();

    @Override
    public void addAll(List<Row> some) {
        some.forEach(row -> rows.put(row.id(), row));
    }

    @Override
    public int delete(long from, long end) {
        List<Long> ids = rows.keys(Span.between(from, end)).toList();
        ids.forEach(rows::remove);
        return ids.size();
    }

    @Override
    public long size() {
        return rows.size();
    }

    @Override
    public List<Row> scan(long from, int count) {
        return rows.values(Span.from(from)).limit(count).toList();
    }

    @Override
    public List<Row> byName(String from, int count) {
        return rowsByName.select(Span.from(from)).values().limit(count).toList();
    }

    @Override
    public void putValue(int key, byte[] value) {
        values.put(key, value);
    }

    @Override
    public byte[] value(int key) {
        return values.get(key).orElseThrow();
    }

    @Override
    public void putDocument(int key, List<Row> document) {
        documents.put(key, document);
    }

    @Override
    public List<Row> document(int key) {
        return documents.get(key).orElseThrow();
    }
}
