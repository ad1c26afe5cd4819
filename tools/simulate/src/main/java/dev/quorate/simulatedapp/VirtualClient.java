package dev.quorate.simulatedapp;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.MapChanges;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.Failures;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SessionRun;
import dev.quorate.simulator.node.client.SimClient;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Situation;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** A {@link BftClient} on a simulated session. It checks that every call ends within the client's timeout. */
final class VirtualClient implements BftClient, SessionRun.Listener {
    /** For so long after a failure, a program may still be pausing before its next attempt. */
    private static final long PAUSE_NANOS = Duration.ofMillis(250).toNanos();

    private final World world;
    private final Fibers fibers;
    private final Consumer<Bytes> reads;
    private final SessionRun session;
    private final Map<Long, CompletableFuture<byte[]>> calls = new TreeMap<>();
    private final Map<Long, CompletableFuture<MapChanges>> watches = new TreeMap<>();
    private long lastTicket;
    private long writes;
    private long lastResultNanos;
    private long lastFailureNanos;
    private boolean isClosed;

    /** @param reads is told which operations only read */
    VirtualClient(World world, SimClient machine, Fibers fibers, Consumer<Bytes> reads) {
        this.world = world;
        this.fibers = fibers;
        this.reads = reads;
        this.session = machine.newSession(this);
    }

    SessionRun session() {
        return session;
    }

    int openCalls() {
        return calls.size();
    }

    long writes() {
        return writes;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Whether the cluster has answered its last call, and it has had the time to make another, but has not. */
    boolean isServedAndIdle() {
        return !isClosed
                && calls.isEmpty()
                && lastResultNanos > lastFailureNanos
                && world.now() > Math.max(lastResultNanos, lastFailureNanos + PAUSE_NANOS);
    }

    @Override
    public CompletableFuture<byte[]> invoke(byte[] operation) {
        writes++;
        return call(ticket -> session.invoke(ticket, Bytes.copyOf(operation)));
    }

    @Override
    public CompletableFuture<byte[]> read(byte[] operation) {
        reads.accept(Bytes.copyOf(operation));
        return call(ticket -> session.read(ticket, Bytes.copyOf(operation)));
    }

    private CompletableFuture<byte[]> call(LongConsumer step) {
        return start(
                calls,
                step.andThen(ticket -> world.scheduler()
                        .after(cluster().limits().period(Limit.CLIENT_TIMEOUT).toNanos() + 1, () -> {
                            if (calls.containsKey(ticket) && !session.isClosed()) {
                                world.violated(Invariant.CALLS_END.violated(
                                        "a call of " + session.core().id() + " is still open after its timeout"));
                            }
                        })));
    }

    /** As on an event loop, the step runs after whatever runs now. */
    private <T> CompletableFuture<T> start(Map<Long, CompletableFuture<T>> open, LongConsumer step) {
        CompletableFuture<T> result = fibers.newFuture();
        long ticket = ++lastTicket;
        open.put(ticket, result);
        world.scheduler().after(0, () -> {
            if (isClosed) {
                failed(ticket, Reason.CLOSED);
            } else if (!session.isClosed()) {
                step.accept(ticket);
            }
        });
        return result;
    }

    @Override
    public CompletableFuture<MapChanges> watch(KeyRange range) {
        return watch(range, Optional.empty(), Duration.ZERO);
    }

    @Override
    public CompletableFuture<MapChanges> watch(KeyRange range, SequenceNumber after, Duration wait) {
        return watch(range, Optional.of(after), wait);
    }

    private CompletableFuture<MapChanges> watch(KeyRange range, Optional<SequenceNumber> after, Duration wait) {
        CompletableFuture<MapChanges> result =
                start(watches, ticket -> session.watch(new ClientEvent.Watch(ticket, range, after, wait)));
        long own = lastTicket;
        var _ = result.whenComplete((told, failure) ->
                world.scheduler().after(0, () -> take(watches, own).ifPresent(cancelled -> session.cancelWatch(own))));
        return result;
    }

    @Override
    public ClusterConfig cluster() {
        return session.config();
    }

    @Override
    public Map<ReplicaId, CompletableFuture<ReplicaStatus>> inspect() {
        throw new UnsupportedOperationException("no simulated program asks for a status");
    }

    /** For a fiber. */
    @Override
    public void close() {
        if (!isClosed) {
            failAll();
            CompletableFuture<byte[]> freed = new CompletableFuture<>();
            calls.put(++lastTicket, freed);
            session.free(lastTicket);
            fibers.await(freed, Long.MAX_VALUE);
            session.close();
        }
    }

    @Override
    public void removed() {
        failAll();
    }

    private void failAll() {
        isClosed = true;
        Stream.concat(calls.keySet().stream(), watches.keySet().stream())
                .toList()
                .forEach(ticket -> failed(ticket, Reason.CLOSED));
    }

    @Override
    public void ended(long ticket, Optional<Result> answer) {
        Result result = answer.orElseThrow();
        if (result.outcome() == Result.Outcome.OK) {
            lastResultNanos = world.now();
            take(calls, ticket).ifPresent(call -> call.complete(result.value().toArray()));
        } else {
            fail(ticket, Failures.of(result));
        }
    }

    @Override
    public void watched(long ticket, MapChanges told) {
        take(watches, ticket).ifPresent(watch -> watch.complete(told));
    }

    @Override
    public void failed(long ticket, Reason reason) {
        if (reason == Reason.OVERLOADED) {
            world.situations().reached(Situation.CLIENT_OVERLOADED);
        }
        fail(ticket, Failures.of(reason));
    }

    private void fail(long ticket, InvocationException failure) {
        lastFailureNanos = world.now();
        take(calls, ticket).ifPresent(call -> call.completeExceptionally(failure));
        take(watches, ticket).ifPresent(watch -> watch.completeExceptionally(failure));
    }

    long lastFailureNanos() {
        return lastFailureNanos;
    }

    private static <T> Optional<T> take(Map<Long, T> open, long ticket) {
        return Optional.ofNullable(open.remove(ticket));
    }
}
