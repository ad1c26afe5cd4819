package dev.quorate.benchmark.breadth;

import dev.quorate.benchmark.postgres.PostgresServers;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.StreamSupport;

/** The same tables in PostgreSQL, through prepared statements on one connection. */
record PostgresSide(PostgresServers servers, Connection connection) implements Side, Side.Foreign {
    private static final int ROWS_PER_INSERT = 1000;

    private static final String SCHEMA = """
        create table rows (id bigint primary key, name text collate "C", text text);
        create index on rows (name, id);
        create table blobs (key int primary key, value bytea);
        create table documents (key int primary key, value jsonb)
        """;

    private interface Column<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** Creates the tables. The connection ends with the servers. */
    static PostgresSide create(PostgresServers servers) {
        servers.execute(SCHEMA);
        try {
            return new PostgresSide(servers, servers.connect());
        } catch (SQLException e) {
            throw PostgresServers.failure(e);
        }
    }

    @Override
    public Queries queries() {
        return this;
    }

    @Override
    public Foreign foreign() {
        return this;
    }

    @Override
    public void load(Iterable<Row> rows) {
        StreamSupport.stream(rows.spliterator(), false)
                .gather(Gatherers.windowFixed(ROWS_PER_INSERT))
                .forEach(some -> update(
                        "insert into rows select * from unnest(?, ?, ?)",
                        some.stream().mapToLong(Row::id).toArray(),
                        some.stream().map(Row::name).toArray(String[]::new),
                        some.stream().map(Row::text).toArray(String[]::new)));
    }

    @Override
    public int delete(long from, long end) {
        return update("delete from rows where id >= ? and id < ?", from, end);
    }

    @Override
    public long size() {
        return query("select count(*) from rows", row -> row.getLong(1)).getFirst();
    }

    @Override
    public List<Row> scan(long from, int count) {
        return query("select * from rows where id >= ? order by id limit " + count, PostgresSide::row, from);
    }

    @Override
    public List<Row> byName(String from, int count) {
        return query("select * from rows where name >= ? order by name, id limit " + count, PostgresSide::row, from);
    }

    private static Row row(ResultSet row) throws SQLException {
        return new Row(row.getLong(1), row.getString(2), row.getString(3));
    }

    @Override
    public void readPages(Consumer<List<Row>> reader) {
        for (List<Row> page = scan(0, PAGE_ROWS);
                !page.isEmpty();
                page = scan(page.getLast().id() + 1, PAGE_ROWS)) {
            reader.accept(page);
        }
    }

    @Override
    public void putValue(int key, byte[] value) {
        update("insert into blobs values (?, ?) on conflict (key) do update set value = excluded.value", key, value);
    }

    @Override
    public byte[] value(int key) {
        return query("select value from blobs where key = ?", row -> row.getBytes(1), key)
                .getFirst();
    }

    @Override
    public void putDocument(int key, String json) {
        update(
                "insert into documents values (?, ?::jsonb) on conflict (key) do update set value = excluded.value",
                key,
                json);
    }

    @Override
    public String document(int key) {
        return query("select value::text from documents where key = ?", row -> row.getString(1), key)
                .getFirst();
    }

    @Override
    public void checkpoint() throws IOException, InterruptedException {
        servers.checkpoint();
    }

    @Override
    public void maintain() {
        servers.execute("vacuum analyze");
    }

    private int update(String sql, Object... values) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, values);
            return statement.executeUpdate();
        } catch (SQLException e) {
            throw PostgresServers.failure(e);
        }
    }

    private <T> List<T> query(String sql, Column<T> column, Object... values) {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, values);
            List<T> found = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    found.add(column.read(rows));
                }
            }
            return found;
        } catch (SQLException e) {
            throw PostgresServers.failure(e);
        }
    }

    private static void bind(PreparedStatement statement, Object[] values) throws SQLException {
        for (int i = 0; i < values.length; i++) {
            statement.setObject(i + 1, values[i]);
        }
    }
}
