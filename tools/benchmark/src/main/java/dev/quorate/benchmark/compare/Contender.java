package dev.quorate.benchmark.compare;

import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A cluster on this machine, with its clients in this process. */
interface Contender {
    /** The clients of a comparison on loopback. */
    int CONNECTIONS = 64;

    /**
     * The highest figures among the running members.
     *
     * @param view counts the changes of the primary or leader
     * @param heapBytes what the heap has grown to, including garbage
     * @param linkBusyRatio not a number for etcd
     */
    record Gauges(double view, double heapBytes, double linkBusyRatio) {}

    Gauges gauges() throws IOException;

    String name();

    List<Member> members();

    /** Waits until all members run and all clients are connected. Called before each turn. */
    void awaitReady() throws IOException, InterruptedException;

    /** Completes when the write is durable. */
    CompletableFuture<Void> put(int connection, byte[] key, byte[] value);

    /** A linearizable read. */
    CompletableFuture<Optional<Bytes>> get(int connection, byte[] key);

    /** A read that one member answers alone. */
    CompletableFuture<Optional<Bytes>> getLocally(int connection, byte[] key);

    /** A read as with fast reads off. For etcd, it is the usual one. */
    default CompletableFuture<Optional<Bytes>> getOrdered(int connection, byte[] key) {
        return get(connection, key);
    }

    /** A read over HTTP. For etcd, whose clients all use gRPC, it is the usual one. */
    default CompletableFuture<Optional<Bytes>> getThroughGateway(int connection, byte[] key) {
        return get(connection, key);
    }
}
