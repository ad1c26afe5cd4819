package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.compare.Member;
import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.runtime.ClientView;
import dev.quorate.objects.ObjectClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** The application on Quorate. All calls share one client. */
record Replicas(LocalCluster cluster, BftClient client) implements Database {
    @Override
    public String name() {
        return "Quorate";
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

    @Override
    public List<Member> members() throws IOException {
        cluster.requireAlive();
        return cluster.all().stream().map(replica -> Member.of(replica.pid())).toList();
    }

    @Override
    public Member.Usage usageOf(Member member) throws IOException {
        return member.usage();
    }
}
