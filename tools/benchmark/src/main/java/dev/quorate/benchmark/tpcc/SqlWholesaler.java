package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.postgres.PostgresServers;
import dev.quorate.benchmark.tpcc.Rows.Customer;
import dev.quorate.benchmark.tpcc.Rows.CustomerId;
import dev.quorate.benchmark.tpcc.Rows.District;
import dev.quorate.benchmark.tpcc.Rows.DistrictId;
import dev.quorate.benchmark.tpcc.Rows.FullOrder;
import dev.quorate.benchmark.tpcc.Rows.Item;
import dev.quorate.benchmark.tpcc.Rows.Order;
import dev.quorate.benchmark.tpcc.Rows.OrderId;
import dev.quorate.benchmark.tpcc.Rows.Payment;
import dev.quorate.benchmark.tpcc.Rows.Stock;
import dev.quorate.benchmark.tpcc.Rows.Warehouse;
import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.postgresql.PGConnection;

/**
 * Calls the functions of {@code wholesaler.sql} through a pool of connections, with one round trip for each transaction. Terminals
 * ignore the replies, so these are fetched as text, and not returned. Thread-safe.
 */
final class SqlWholesaler implements OrderEntry, Tables {
    private static final String NO_DATA_FOUND = "P0002";
    private static final int FETCHED_ROWS = 10_000;

    /** The connection that was used last is used next, because its process has warm caches. */
    private final Deque<Connection> idle;

    private final Semaphore turns;

    private interface Work<T> {
        T on(Connection connection) throws SQLException, IOException;
    }

    SqlWholesaler(Collection<Connection> pool) {
        idle = new ConcurrentLinkedDeque<>(pool);
        turns = new Semaphore(pool.size(), true);
    }

    @Override
    public Placed newOrder(CustomerId customer, List<Wanted> wanted) throws UnknownItemException {
        UUID key = UUID.randomUUID();
        try {
            call(
                    "new_order(?, ?, ?, ?, ?, ?, ?)",
                    key,
                    customer.district().warehouse(),
                    customer.district().number(),
                    customer.number(),
                    wanted.stream().mapToInt(Wanted::item).toArray(),
                    wanted.stream().mapToInt(Wanted::supplier).toArray(),
                    wanted.stream().mapToInt(Wanted::quantity).toArray());
            return null;
        } catch (CliException e) {
            if (e.getCause() instanceof SQLException cause && NO_DATA_FOUND.equals(cause.getSQLState())) {
                call("remember(?, ?, 'unknown item')", key, Columns.textOf(customer) + Columns.textOf(wanted));
                throw new UnknownItemException(cause.getMessage());
            }
            throw e;
        }
    }

    @Override
    public Customer payment(DistrictId at, Who who, BigDecimal amount) {
        callFor(who, "payment(?, ?, ?, ?, ?, ?, ?, ?)", UUID.randomUUID(), at.warehouse(), at.number(), amount);
        return null;
    }

    @Override
    public Status orderStatus(Who who) {
        callFor(who, "order_status(?, ?, ?, ?)");
        return null;
    }

    @Override
    public List<OrderId> delivery(int warehouse, int carrier) {
        call("delivery(?, ?, ?)", UUID.randomUUID(), warehouse, carrier);
        return List.of();
    }

    @Override
    public long stockLevel(DistrictId district, int threshold) {
        return Long.parseLong(call("stock_level(?, ?, ?)", district.warehouse(), district.number(), threshold));
    }

    /** Appends the four arguments of the function {@code find}. */
    private void callFor(Who who, String function, Object... first) {
        CustomerId id = who instanceof ByName by ? new CustomerId(by.district(), 0) : ((ById) who).id();
        Stream<Object> customer = Stream.of(
                id.district().warehouse(),
                id.district().number(),
                id.number(),
                who instanceof ByName by ? by.last() : "");
        call(function, Stream.concat(Stream.of(first), customer).toArray());
    }

    /** The driver keeps each connection's prepared statements. */
    private String call(String function, Object... arguments) {
        return run(connection -> {
            try (PreparedStatement statement = connection.prepareStatement("select " + function)) {
                for (int i = 0; i < arguments.length; i++) {
                    statement.setObject(i + 1, arguments[i]);
                }
                try (ResultSet reply = statement.executeQuery()) {
                    reply.next();
                    return reply.getString(1);
                }
            }
        });
    }

    private <T> T run(Work<T> work) {
        turns.acquireUninterruptibly();
        Connection connection = idle.pop();
        try {
            return work.on(connection);
        } catch (SQLException | IOException e) {
            throw PostgresServers.failure(e);
        } finally {
            idle.push(connection);
            turns.release();
        }
    }

    // --- loading and checking

    @Override
    public void loadWarehouse(Warehouse warehouse, List<District> districts) {
        copy("warehouses", Stream.of(warehouse));
        copy("districts", districts.stream());
    }

    @Override
    public void loadItems(List<Item> items) {
        copy("items", items.stream());
    }

    @Override
    public void loadStock(List<Stock> stock) {
        copy("stocks", stock.stream());
    }

    @Override
    public void loadCustomers(List<Customer> customers) {
        copy("customers", customers.stream());
        copy(
                "payments",
                customers.stream()
                        .map(one -> new Payment(
                                one.id(),
                                one.id().district(),
                                one.since(),
                                one.account().paid(),
                                "initial")));
    }

    @Override
    public void loadOrders(List<FullOrder> some) {
        List<Order> orders = some.stream().map(FullOrder::order).toList();
        copy("orders", orders.stream());
        copy(
                "open_orders",
                orders.stream().filter(one -> one.carrier().isEmpty()).map(Order::id));
        copy("lines", some.stream().flatMap(one -> one.lines().stream()));
    }

    private void copy(String table, Stream<? extends Record> rows) {
        String text = rows.map(row -> Columns.textOf(row) + "\n").collect(Collectors.joining());
        run(connection -> connection
                .unwrap(PGConnection.class)
                .getCopyAPI()
                .copyIn("copy " + table + " from stdin", new StringReader(text)));
    }

    @Override
    public <R extends Record> void forEach(Class<R> type, Consumer<R> action) {
        String table =
                type == OrderId.class ? "open_orders" : type.getSimpleName().toLowerCase(Locale.ROOT) + "s";
        run(connection -> {
            connection.setAutoCommit(false); // Otherwise the driver fetches all rows at once.
            try (Statement statement = connection.createStatement()) {
                statement.setFetchSize(FETCHED_ROWS);
                for (ResultSet rows = statement.executeQuery("table " + table); rows.next(); ) {
                    action.accept(Columns.read(rows, type));
                }
            } finally {
                connection.setAutoCommit(true);
            }
            return null;
        });
    }
}
