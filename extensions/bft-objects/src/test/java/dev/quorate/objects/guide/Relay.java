package dev.quorate.objects.guide;

import dev.quorate.core.BftClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.Span;
import dev.quorate.objects.Watch;
import dev.quorate.objects.guide.Orders.Event;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;

/** Copies the events of {@link Orders} into a firm's database. */
final class Relay {
    private Relay() {}

    static void createTables(Statement sql) throws SQLException {
        sql.execute("CREATE TABLE events (number BIGINT PRIMARY KEY, kind VARCHAR(16), order_id BIGINT)");
        sql.execute("CREATE TABLE progress (next_number BIGINT)");
        sql.execute("INSERT INTO progress VALUES (0)");
    }

    /** Copies the next events in one transaction. Returns whether there were any. */
    static boolean copy(Orders orders, Connection db) throws SQLException {
        db.setAutoCommit(false);
        try (Statement sql = db.createStatement();
                PreparedStatement insert = db.prepareStatement("INSERT INTO events VALUES (?, ?, ?)");
                ResultSet progress = sql.executeQuery("SELECT next_number FROM progress FOR UPDATE")) {
            progress.next();
            long next = progress.getLong(1);
            List<Event> events = orders.events(next);
            if (!events.isEmpty() && events.getFirst().number() != next) {
                throw new IllegalStateException("the queue was trimmed beyond event " + next);
            }
            for (Event event : events) {
                insert.setLong(1, event.number());
                insert.setString(2, event.kind().name());
                insert.setLong(3, event.order());
                insert.executeUpdate();
            }
            sql.executeUpdate("UPDATE progress SET next_number = next_number + " + events.size());
            db.commit();
            return !events.isEmpty();
        } catch (SQLException | RuntimeException e) {
            db.rollback();
            throw e;
        }
    }

    /** Runs until its client is closed. After a failure, start it again with a new connection. */
    static void follow(BftClient client, Connection db) throws SQLException, InterruptedException {
        Orders orders = ObjectClient.of(Orders.class, client);
        Watch<Long, Event> watch = Orders.EVENTS.watch(client, Span.all());
        while (true) {
            if (!copy(orders, db)) {
                watch.next(Duration.ofMinutes(1));
            }
        }
    }
}
