package dev.quorate.simulator.steady;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SessionRun;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** A correct client that calls in a closed loop, and counts how it is served. */
final class Caller implements SimNetwork.Node {
    private static final long PAUSE_AROUND_CHECKPOINTS_NANOS = Testbed.SECOND;

    /** A call that has just ended. */
    record Call(ClientId client, int bytes, long waitNanos, boolean isOk) {}

    private final World world;
    private final ClientId id;
    private final Workload workload;
    private final LinkModel links;
    private final Randomness random;
    private final SessionRun driver;
    private Bytes operation;
    private long pauseNanos;
    private Consumer<Call> listener = call -> {};
    private boolean asksForReceipts;
    private int maxDepth = Integer.MAX_VALUE;

    /** When the calls that are under way began, by ticket. */
    private final NavigableMap<Long, Long> began = new TreeMap<>();

    private long lastTicket;
    private long completed;
    private long failed;
    private long longestWaitNanos;

    Caller(World world, ClientId id, long session, Workload workload, LinkModel links) {
        this.world = world;
        this.id = id;
        this.workload = workload;
        this.links = links;
        this.random = world.seed().stream("caller", id.value());
        this.driver = new SessionRun(world, id, session, this::ended);
        this.operation = Bytes.wrap(new byte[workload.requestBytes()]);
        this.pauseNanos = workload.calls() == Workload.Calls.CHECKPOINTS ? PAUSE_AROUND_CHECKPOINTS_NANOS : 0;
    }

    /** Begins another loop of calls. A short pause before each call keeps the clients from marching in step. */
    void callLater() {
        world.scheduler().after(pauseNanos + random.between(0, 2 * links.delayNanos()), this::call);
    }

    int requestBytes() {
        return operation.length();
    }

    void setRequestBytes(int bytes) {
        operation = Bytes.wrap(new byte[bytes]);
    }

    void setPauseNanos(long nanos) {
        pauseNanos = nanos;
    }

    void askForReceipts() {
        asksForReceipts = true;
    }

    void onEnded(Consumer<Call> next) {
        listener = next;
    }

    /** Begins no more calls. */
    void stop() {
        limitDepth(0);
    }

    /** Ends the loops beyond so many. */
    void limitDepth(int calls) {
        maxDepth = calls;
    }

    private void call() {
        if (began.size() >= maxDepth) {
            return;
        }
        long ticket = ++lastTicket;
        began.put(ticket, world.now());
        if (workload.calls() == Workload.Calls.FAST_READS) {
            driver.read(ticket, operation);
        } else if (workload.calls() == Workload.Calls.CHECKPOINTS && ticket % 2 == 0) {
            driver.requestCheckpoint(ticket);
        } else if (asksForReceipts) {
            driver.invoke(ticket, operation, Request.Kind.RECEIPT);
        } else {
            driver.invoke(ticket, operation);
        }
    }

    private void ended(long ticket, Optional<Result> result) {
        Call call = new Call(
                id,
                operation.length(),
                world.now() - began.remove(ticket),
                result.filter(its -> its.outcome() == Result.Outcome.OK).isPresent());
        listener.accept(call);
        longestWaitNanos = Math.max(longestWaitNanos, call.waitNanos());
        if (!call.isOk()) {
            failed++;
        } else if (world.now() >= Testbed.WARM_NANOS) {
            completed++;
        }
        callLater();
    }

    long completed() {
        return completed;
    }

    long failed() {
        return failed;
    }

    /** Includes the calls that are still under way. */
    long longestWaitNanos() {
        return Math.max(
                longestWaitNanos,
                began.isEmpty() ? 0 : world.now() - began.firstEntry().getValue());
    }

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        driver.receive(packet);
    }

    @Override
    public void reconnected(Peer peer) {
        driver.connected(peer);
    }

    @Override
    public void disconnected(Peer peer) {
        driver.disconnected(peer);
    }
}
