package dev.quorate.transport.client;

import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.client.Failures;
import dev.quorate.core.message.Inspect;
import dev.quorate.core.message.Inspection;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.crypto.Bytes;
import dev.quorate.transport.channel.Connection;
import dev.quorate.transport.channel.Dialers;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** One client's status queries to individual replicas. Everything happens on one event loop. */
final class Inspections {
    private static final long TIMEOUT_MILLIS = 2000;

    private final EventLoop loop;
    private final Supplier<ClientCore> core;
    private final Supplier<Dialers> dialers;
    private final Map<ReplicaId, Connection> connections = new HashMap<>();
    /** Open queries by nonce. A query waits until its replica is connected. */
    private final Map<Long, Open> open = new TreeMap<>();

    private long lastNonce;

    private record Open(ReplicaId replica, CompletableFuture<ReplicaStatus> answer, Future<?> timeout) {}

    Inspections(EventLoop loop, Supplier<ClientCore> core, Supplier<Dialers> dialers) {
        this.dialers = dialers;
        this.loop = loop;
        this.core = core;
    }

    /** In a new epoch, the ids may name other replicas. Open queries are resent once they connect. */
    void leaveEpoch() {
        connections.clear();
    }

    void ask(ReplicaId replica, CompletableFuture<ReplicaStatus> answer) {
        long nonce = ++lastNonce;
        Future<?> timeout = loop.schedule(() -> fail(nonce, Reason.TIMEOUT), TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        open.put(nonce, new Open(replica, answer, timeout));
        Connection connection = connections.get(replica);
        if (connection != null && connection.send(question(nonce))) {
            connection.flush();
        }
    }

    /** Sends this replica's open queries. */
    void connected(ReplicaId replica, Connection connection) {
        connections.put(replica, connection);
        open.forEach((nonce, question) -> {
            if (question.replica().equals(replica)) {
                connection.send(question(nonce));
            }
        });
    }

    /** Signed for the epoch that this client is in now. */
    private Bytes question(long nonce) {
        return core.get()
                .sealer()
                .seal(new Inspect(core.get().id(), nonce, true))
                .frame();
    }

    void answered(Inspection inspection) {
        Open question = open.get(inspection.nonce());
        // Each replica answers for itself only.
        if (question != null && question.replica().equals(inspection.replica())) {
            open.remove(inspection.nonce());
            question.timeout().cancel(false);
            question.answer().complete(inspection.status());
        }
    }

    void close() {
        for (Long nonce : new TreeMap<>(open).keySet()) {
            fail(nonce, Reason.CLOSED);
        }
    }

    private void fail(long nonce, Reason reason) {
        Open question = open.remove(nonce);
        if (question != null) {
            question.timeout().cancel(false);
            question.answer()
                    .completeExceptionally(dialers.get()
                            .refusal(question.replica())
                            .filter(why -> reason == Reason.TIMEOUT)
                            .map(why -> Failures.notConnected(why, dialers.get().keyRefusals()))
                            .orElseGet(() -> Failures.of(reason)));
        }
    }
}
