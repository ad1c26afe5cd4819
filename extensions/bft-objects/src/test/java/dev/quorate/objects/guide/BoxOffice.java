package dev.quorate.objects.guide;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.Prefix;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredSet;
import dev.quorate.objects.StoredTimers;
import java.time.Duration;
import java.util.List;

public final class BoxOffice implements Holds {
    private record Held(int client, String seat) {}

    private final StoredMap<String, Integer> holders = new StoredMap<>();
    private final StoredSet<Held> byClient = new StoredSet<>();
    private final StoredTimers<String> expiries = new StoredTimers<>(this::release);
    private final Agreed agreed;

    public BoxOffice(Agreed agreed) {
        this.agreed = agreed;
    }

    @Override
    public boolean hold(String seat) {
        if (!holders.putIfAbsent(seat, agreed.client().value())) {
            return false;
        }
        byClient.add(new Held(agreed.client().value(), seat));
        expiries.set(seat, agreed.time().plus(Duration.ofMinutes(10)));
        return true;
    }

    @Override
    public void buy(String seat) {
        if (byClient.contains(new Held(agreed.client().value(), seat))) {
            expiries.cancel(seat);
        }
    }

    private void release(String seat) {
        byClient.remove(new Held(holders.get(seat).orElseThrow(), seat));
        holders.remove(seat);
    }

    @Override
    public List<String> seatsOf(int client) {
        return byClient.elements(Prefix.of(Held.class, client), Span.all())
                .limit(100)
                .map(Held::seat)
                .toList();
    }
}
