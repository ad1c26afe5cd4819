package dev.quorate.gateway;

import dev.quorate.core.BftClient;
import dev.quorate.core.InvocationException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/** A client whose answers the test gives. */
public final class ScriptedClient implements BftClient {
    public final BlockingQueue<CompletableFuture<byte[]>> calls = new LinkedBlockingQueue<>();
    public final BlockingQueue<CompletableFuture<MapChanges>> watches = new LinkedBlockingQueue<>();
    private final BftClient bank = Bank.local();
    private volatile byte[] lastCall;

    /** How questions for a position or a status fail; null if they do not. */
    public volatile InvocationException outage;

    /** What the bank answers to the last call. */
    public byte[] rightAnswer() {
        return bank.invoke(lastCall).join();
    }

    @Override
    public CompletableFuture<byte[]> invoke(byte[] operation) {
        lastCall = operation;
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        calls.add(answer);
        return answer;
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] operation) {
        return bank.read(operation);
    }

    @Override
    public CompletableFuture<MapChanges> watch(KeyRange range) {
        return outage == null ? bank.watch(range) : CompletableFuture.failedFuture(outage);
    }

    @Override
    public CompletableFuture<MapChanges> watch(KeyRange range, SequenceNumber after, Duration wait) {
        CompletableFuture<MapChanges> told = new CompletableFuture<>();
        watches.add(told);
        return told;
    }

    @Override
    public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
        return outage == null ? Map.of() : Map.of(new ReplicaId(0), CompletableFuture.failedFuture(outage));
    }

    @Override
    public void close() {}
}
