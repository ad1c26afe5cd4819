package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.compare.ReplicaServers;
import dev.quorate.benchmark.compare.Servers;
import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.objects.ObjectClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** The application on Quorate. All calls share one client. */
record Replicas(LocalCluster cluster, BftClient client) implements Database {
    @Override
    public Servers servers() {
        return new ReplicaServers(cluster);
    }

    @Override
    public OrderEntry calls() {
        return ObjectClient.of(OrderEntry.class, new ClientView(client) {
            @Override
            public CompletableFuture<byte[]> invoke(byte[] operation) {
                return withNewKey().invoke(operation);
            }

            @Override
            public CompletableFuture<Receipt> invokeWithReceipt(byte[] operation) {
                return withNewKey().invokeWithReceipt(operation);
            }

            @Override
            public CompletableFuture<Receipt> readWithReceipt(byte[] operation) {
                return client.readWithReceipt(operation);
            }
        });
    }

    private BftClient withNewKey() {
        return new CallKey(UUID.randomUUID().toString()).on(client);
    }

    @Override
    public Tables tables() {
        return new Tables.Replicated(client);
    }
}
