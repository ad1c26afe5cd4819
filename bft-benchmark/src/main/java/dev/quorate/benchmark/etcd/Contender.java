package dev.quorate.benchmark.etcd;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A cluster on this machine, with {@value #CONNECTIONS} clients in this process. */
interface Contender {
    int CONNECTIONS = 64;

    String name();

    List<Member> members();

    /** Waits until all members run and all clients are connected. Called before each turn. */
    void awaitReady() throws IOException, InterruptedException;

    /** Completes when the write is durable. */
    CompletableFuture<Void> put(int connection, byte[] key, byte[] value);
}
