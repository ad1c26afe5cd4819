package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.compare.ReplicaServers;
import dev.quorate.core.BftClient;
import dev.quorate.objects.ObjectClient;

/**
 * The application on Quorate. All writes share one client. Reads share another, as docs/build/reads.md advises, because a client orders its
 * reads while one of its writes is in flight.
 */
record Replicas(ReplicaServers servers, BftClient writer, BftClient reader) implements Database {
    @Override
    public OrderEntry calls() {
        return ObjectClient.of(OrderEntry.class, new KeyedClient(writer, reader));
    }

    @Override
    public Tables tables() {
        return new Tables.Replicated(reader);
    }
}
