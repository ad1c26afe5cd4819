package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.postgres.PostgresServers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The application on PostgreSQL. */
record Postgres(PostgresServers servers, SqlWholesaler calls) implements Database {
    /** More connections only contend for the rows of the warehouses and districts. */
    private static final int CONNECTIONS = Math.min(64, 4 * Runtime.getRuntime().availableProcessors());

    /** Creates and fills the tables, and gives the planner their statistics. */
    static Postgres load(PostgresServers servers, Scale scale, Consumer<String> progress) throws IOException {
        List<Connection> pool = new ArrayList<>();
        try (InputStream in = Postgres.class.getResourceAsStream("wholesaler.sql")) {
            servers.execute(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            while (pool.size() < CONNECTIONS) {
                pool.add(servers.connect());
            }
        } catch (SQLException e) {
            throw PostgresServers.failure(e);
        }
        SqlWholesaler wholesaler = new SqlWholesaler(pool);
        new Population(wholesaler, scale).load(progress);
        servers.execute("vacuum analyze");
        return new Postgres(servers, wholesaler);
    }

    @Override
    public Tables tables() {
        return calls;
    }
}
