package dev.quorate.objects.guide;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredQueue;
import dev.quorate.objects.StoredSet;
import dev.quorate.objects.WatchRule;
import java.time.Duration;
import java.util.List;
import java.util.Map;

public final class OrderBook implements Orders {
    private static final int PAGE = 100;

    private final StoredQueue<Event> events = new StoredQueue<>(WatchRule.anyone());
    private final StoredSet<Order> open = new StoredSet<>();
    private final Agreed agreed;

    public OrderBook(Agreed agreed) {
        this.agreed = agreed;
    }

    @Override
    public Order place() {
        Order order = new Order(agreed.time().plus(Duration.ofDays(1)), events.nextNumber());
        open.add(order);
        publish(Kind.PLACED, order);
        return order;
    }

    private void publish(Kind kind, Order order) {
        events.add(new Event(events.nextNumber(), kind, order.id()));
    }

    @Override
    public List<Event> events(long from) {
        return events.entries(Span.from(from))
                .limit(PAGE)
                .map(Map.Entry::getValue)
                .toList();
    }

    @Override
    public boolean fill(Order order) {
        if (isOver(order) || !open.remove(order)) {
            return false;
        }
        publish(Kind.FILLED, order);
        return true;
    }

    @Override
    public int expire() {
        List<Order> over =
                open.elements(Span.all()).limit(PAGE).takeWhile(this::isOver).toList();
        for (Order order : over) {
            open.remove(order);
            publish(Kind.EXPIRED, order);
        }
        return over.size();
    }

    private boolean isOver(Order order) {
        return agreed.time().isAfter(order.validUntil());
    }
}
