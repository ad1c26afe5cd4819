package com.example.deals;

import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredQueue;
import dev.quorate.objects.StoredSet;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.evolution.SinceVersion;
import java.time.Instant;

/** The second version of this class, which adds an index and timers. The first is in {@code TwoVersionsTest}. */
public final class Server implements Deals {
    private final StoredQueue<String> deals = new StoredQueue<>();

    @SinceVersion(1)
    private final StoredSet<String> parties = new StoredSet<>();

    @SinceVersion(1)
    private final StoredTimers<String> reviews = new StoredTimers<>(party -> deals.add("review of " + party));

    public static ObjectService service() {
        return ObjectService.of(Deals.class, Server::new).serviceVersions(0, 1);
    }

    @Override
    public long book(String party) {
        parties.add(party);
        reviews.set(party, Instant.EPOCH);
        return deals.add(party);
    }

    @Override
    public long indexed() {
        return parties.size();
    }
}
