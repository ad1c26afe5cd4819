package dev.quorate.gateway.http;

import dev.quorate.core.BftClient;
import dev.quorate.gateway.api.Api;
import dev.quorate.gateway.api.Routes;
import java.util.List;
import java.util.Optional;

/** What all connections of a gateway share. */
record Shared(
        Routes routes,
        Guard guard,
        Capacity capacity,
        Workers workers,
        Shortcut shortcut,
        Health health,
        Meters meters,
        RequestLog log) {
    static Shared of(
            BftClient client,
            Optional<LocalSource> local,
            List<Api> apis,
            Guard guard,
            Capacity capacity,
            Workers workers) {
        WorkerClient served = new WorkerClient(
                local.map(LocalSource::view).orElse(client),
                workers,
                capacity.memory().maxBytes() / 2);
        Shortcut shortcut = new Shortcut(workers);
        Routes routes = new Routes(served, served.on(shortcut::finish), apis);
        Health health = new Health(client, local, served::largeResults);
        return new Shared(
                routes, guard, capacity, workers, shortcut, health, new Meters(capacity, health), new RequestLog());
    }
}
