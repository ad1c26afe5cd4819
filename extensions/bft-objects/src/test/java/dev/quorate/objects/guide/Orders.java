package dev.quorate.objects.guide;

import dev.quorate.objects.Entries;
import dev.quorate.objects.ReadOnly;
import java.time.Instant;
import java.util.List;

public interface Orders {
    Entries<Long, Event> EVENTS = Entries.ofQueue(Orders.class, "events", Event.class);

    enum Kind {
        PLACED,
        FILLED,
        EXPIRED
    }

    record Event(long number, Kind kind, long order) {}

    record Order(Instant validUntil, long id) {}

    /** Places an order that is valid for a day. */
    Order place();

    /** Returns false if the order is no longer open. */
    boolean fill(Order order);

    /** Ends some orders whose time is over. Returns how many. */
    int expire();

    /** The next events, beginning with this number. */
    @ReadOnly
    List<Event> events(long from);
}
