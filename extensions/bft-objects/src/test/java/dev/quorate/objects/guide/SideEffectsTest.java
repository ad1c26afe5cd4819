package dev.quorate.objects.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.guide.Orders.Event;
import dev.quorate.objects.guide.Orders.Kind;
import dev.quorate.objects.guide.Orders.Order;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example of docs/build/side-effects.md. */
class SideEffectsTest {
    interface OrdersLater {
        CompletableFuture<Order> place();
    }

    static CompletableFuture<Order> place(BftClient client, String reference) {
        return ObjectClient.of(Orders.class, OrdersLater.class, new CallKey(reference).on(client))
                .place();
    }

    @Test
    void anOrderExpiresOnceAndCannotBeFilledEvenBeforeThat() {
        LocalClient client = LocalClient.of(ObjectService.of(Orders.class, OrderBook::new));
        Orders orders = ObjectClient.of(Orders.class, client);
        Order late = place(client, "a").join();
        assertThat(orders.fill(place(client, "b").join())).isTrue();
        assertThat(orders.expire()).isZero();

        client.advance(Duration.ofHours(25));

        assertThat(orders.fill(late)).isFalse();
        assertThat(orders.expire()).isOne();
        assertThat(orders.expire()).isZero();
        assertThat(orders.events(0))
                .map(Event::kind)
                .containsExactly(Kind.PLACED, Kind.PLACED, Kind.FILLED, Kind.EXPIRED);
    }

    @Test
    void eachEventIsCopiedOnce() throws SQLException {
        Orders orders = ObjectClient.of(Orders.class, LocalClient.of(ObjectService.of(Orders.class, OrderBook::new)));
        String url = "jdbc:h2:mem:copied";
        try (Connection db = DriverManager.getConnection(url);
                Statement sql = db.createStatement()) {
            Relay.createTables(sql);
            for (int round = 0; round < 2; round++) {
                orders.place();
                assertThat(Relay.copy(orders, db)).isTrue();
                assertThat(Relay.copy(orders, db)).isFalse();
            }

            assertThat(rows(url)).hasSize(2).isEqualTo(orders.events(0));
        }
    }

    @Test
    @Tag("long")
    void eachEventReachesTheDatabaseOnceThroughKillsOfBothSides(@TempDir Path folder) throws Exception {
        String url = "jdbc:h2:" + folder.resolve("firm") + ";WRITE_DELAY=0";
        try (Connection db = DriverManager.getConnection(url);
                Statement sql = db.createStatement()) {
            Relay.createTables(sql);
        }
        try (TestCluster cluster = TestCluster.of(() -> ObjectService.of(Orders.class, OrderBook::new))
                .open()) {
            BftClient client = cluster.client(0);
            Orders orders = ObjectClient.of(Orders.class, client);
            List<CompletableFuture<Order>> placed = placeTen(client, "a");
            cluster.kill(cluster.primary());
            placed.forEach(CompletableFuture::join);
            dieAtCommit(url, orders, false);
            assertThat(rows(url)).isEmpty();
            dieAtCommit(url, orders, true);
            assertThat(rows(url)).hasSize(10);

            try (Connection db = DriverManager.getConnection(url)) {
                BftClient firm = cluster.client(1);
                FutureTask<Void> relay = new FutureTask<>(() -> {
                    Relay.follow(firm, db);
                    return null;
                });
                Thread thread = new Thread(relay);
                thread.start();
                try {
                    placed = placeTen(client, "b");
                    cluster.killAll();
                    cluster.startAll();
                    placed.forEach(CompletableFuture::join);
                    cluster.advance(Duration.ofHours(25));
                    assertThat(orders.expire()).isEqualTo(20);
                    cluster.await(
                            "all events in the database",
                            () -> relay.isDone() || rows(url).size() >= 40);
                    assertThat(relay).isNotDone();
                } finally {
                    firm.close();
                    thread.join();
                }
            }

            assertThat(rows(url)).hasSize(40).isEqualTo(orders.events(0));
        }
    }

    private static List<CompletableFuture<Order>> placeTen(BftClient client, String series) {
        return IntStream.range(0, 10).mapToObj(i -> place(client, series + i)).toList();
    }

    /** Copies events, and kills the database just before or just after the commit. The relay cannot tell which. */
    private static void dieAtCommit(String url, Orders orders, boolean commits) throws SQLException {
        try (Connection db = DriverManager.getConnection(url);
                Statement sql = db.createStatement()) {
            InvocationHandler dying = (proxy, method, arguments) -> {
                if (method.getName().equals("commit")) {
                    if (commits) {
                        db.commit();
                    }
                    sql.execute("SHUTDOWN IMMEDIATELY");
                    throw new SQLException("the connection is lost");
                }
                try {
                    return method.invoke(db, arguments);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            };
            Connection doomed = (Connection)
                    Proxy.newProxyInstance(Relay.class.getClassLoader(), new Class<?>[] {Connection.class}, dying);
            assertThatThrownBy(() -> Relay.copy(orders, doomed)).isInstanceOf(SQLException.class);
        }
    }

    private static List<Event> rows(String url) {
        try (Connection db = DriverManager.getConnection(url);
                Statement sql = db.createStatement();
                ResultSet row = sql.executeQuery("SELECT * FROM events ORDER BY number")) {
            List<Event> events = new ArrayList<>();
            while (row.next()) {
                events.add(new Event(row.getLong(1), Kind.valueOf(row.getString(2)), row.getLong(3)));
            }
            return events;
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
