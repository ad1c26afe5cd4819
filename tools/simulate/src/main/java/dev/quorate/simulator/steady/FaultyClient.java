package dev.quorate.simulator.steady;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.ClientMessage;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Read;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Authenticators;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import dev.quorate.simulator.byzantine.Adversary;
import dev.quorate.simulator.byzantine.HalfBelieved;
import dev.quorate.simulator.kernel.Randomness;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.network.SimNetwork;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SessionRun;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** A client of a {@link Testbed} that is not measured. It does nothing until a case gives it one of these ways to harm the others. */
final class FaultyClient implements SimNetwork.Node {
    private static final Bytes SMALL = Bytes.wrap(new byte[16]);
    private static final long PERIOD_NANOS = 20 * Testbed.MILLI;

    /** So many periods pass after a view change, in which the requests of the last view are executed. */
    private static final int PERIODS_TO_DRAIN = 6;

    /** Sessions from this id on only reserve. */
    private static final long UNUSED_SESSIONS = 1_000;

    /** Replicas have forgotten a large request by then. */
    static final long SURPRISE_NANOS = 13 * Testbed.SECOND;

    static final int MEDIUM_BYTES = 120_000;

    /** No closed loop uses this session. */
    private static final long GREETING_SESSION = 100;

    private final Testbed testbed;
    private final World world;
    private final ClientId id;
    private final Randomness random;

    /** Only follows the epochs, and has the keys. */
    private final SessionRun driver;

    /** By session: the number of the request that it waits for. */
    private final Map<Long, Long> awaited = new TreeMap<>();

    private Consumer<Reply> onReply = reply -> {};
    private long session = 1;
    private long number;

    /** The primary that it has last turned to; -1 for none. */
    private int target = -1;

    private int greeted = -1;

    FaultyClient(Testbed testbed, World world, ClientId id) {
        this.testbed = testbed;
        this.world = world;
        this.id = id;
        this.random = world.seed().stream("faulty client");
        this.driver = new SessionRun(world, id, session, (ticket, result) -> {});
    }

    /** Its requests have a right signature, and a right tag for the first primary alone. */
    void sendWrongTags() {
        ClusterConfig config = testbed.config();
        Identity identity = world.members().clients().get(id.value());
        List<PublicKey> keys =
                Collections.nCopies(config.n(), config.replicas().get(0).key());
        Sealer sealer = Sealer.ofClient(
                config, id, Adversary.signer(config, identity), Authenticators.of(config, keys, identity));
        testbed.every(PERIOD_NANOS, () -> send(sealer.seal(request(session, ++number)), this::isPrimary));
    }

    /** Its requests have a wrong signature, and right tags for some replicas. */
    void sendWrongSignatures() {
        HalfBelieved forger = new HalfBelieved(world.members(), id, world.seed());
        testbed.every(PERIOD_NANOS, () -> send(forger.seal(request(session, 1), random), replica -> true));
    }

    void askOnlyBackups() {
        testbed.every(PERIOD_NANOS, () -> ask(request(session, ++number), replica -> !isPrimary(replica)));
    }

    /** Sends each backup 60 % of what it can read: requests that can never be ordered. */
    void floodBackups() {
        testbed.every(Testbed.MILLI / 12, () -> ask(request(++session, 2), replica -> !isPrimary(replica)));
    }

    /** Uses up the trials of other primaries. */
    void askForTrials() {
        testbed.every(5 * PERIOD_NANOS, () -> ask(new Complaint(id, 200, 0, 200, 0), replica -> true));
    }

    /** Keeps announcing a request of the largest size, and never sends it. */
    void reserveInVain() {
        testbed.every(Testbed.SECOND, () -> reserve(UNUSED_SESSIONS, largest(), false));
    }

    void reserveOneByte() {
        testbed.every(Testbed.SECOND / 2, () -> reserve(UNUSED_SESSIONS, 1, false));
    }

    /** Reserves as many of the largest turns as it may, half of them as retransmissions, and uses none. */
    void hoardTurns() {
        int sessions = limit(Limit.SESSIONS_PER_CLIENT);
        testbed.every(
                Testbed.SECOND / 2,
                () -> IntStream.range(0, 2 * sessions)
                        .forEach(i -> reserve(UNUSED_SESSIONS + i, largest(), i % 2 == 1)));
    }

    private void reserve(long inSession, int bytes, boolean isRepetition) {
        Reservation wish = new Reservation(request(inSession, 1).id(), bytes, isRepetition);
        ask(new Request(new RequestId(id, inSession, RequestId.QUESTION), wish.encode()), replica -> true);
    }

    /** Sends so many requests once, without waiting for any result. */
    void sendAtOnce(int requests, int bytes) {
        testbed.after(Testbed.WARM_NANOS, () -> {
            while (number < requests) {
                ask(new Request(new RequestId(id, session, ++number), Bytes.wrap(new byte[bytes])), replica -> true);
            }
        });
    }

    /** Lowers its estimate with small calls, and follows them at once with calls of this size, which may be costly. */
    void sendCheapThenCostly(int costlyBytes, long periodNanos) {
        Bytes costly = Bytes.wrap(new byte[costlyBytes]);
        testbed.every(periodNanos, () -> {
            for (int call = 500; call > 0; call--) { // Backwards, so that all become ready at once.
                ask(
                        new Request(new RequestId(id, session, number + call), call <= 300 ? SMALL : costly),
                        replica -> true);
            }
            number += 500;
        });
    }

    /** Sends local reads to every replica, without waiting for their answers. */
    void floodWithReads(int bytes) {
        Bytes operation = Bytes.wrap(new byte[bytes]);
        testbed.every(
                PERIOD_NANOS / 4,
                () -> ask(
                        new Read(new RequestId(id, session, Read.FIRST_LOCAL + ++number), operation), replica -> true));
    }

    void openSessions() {
        testbed.every(PERIOD_NANOS, () -> ask(request(++session, 1), replica -> true));
    }

    /** Repeats one request for ever, as if it got no reply. */
    void repeatOneRequest() {
        testbed.every(5 * PERIOD_NANOS, () -> ask(request(session, 1), replica -> true));
    }

    /** Complains of each primary but its accomplices. */
    void complainOf(IntPredicate primaries) {
        testbed.every(5 * PERIOD_NANOS, () -> {
            if (primaries.test(testbed.primary())) {
                ask(new Complaint(id, 10_000, 0), replica -> true);
            }
        });
    }

    /** Keeps all its sessions busy at the primary, which therefore refuses one more. The backups wait for that one. */
    void openOneSessionTooMany() {
        int sessions = limit(Limit.SESSIONS_PER_CLIENT);
        testbed.onNotice((replica, notice) -> {
            if (notice instanceof Notice.RequestExecuted done && done.request().equals(new RequestId(id, session, 1))) {
                target = -1;
            }
        });
        testbed.every(testbed.links().delayNanos() * 3 / 2, () -> {
            if (target != testbed.primary()) {
                target = testbed.primary();
                session += sessions + 1;
                number = -PERIODS_TO_DRAIN;
            }
            number++;
            for (long busy = session - sessions; number > 0 && busy < session; busy++) {
                ask(request(busy, number), this::isPrimary);
            }
            if (number == 1) {
                ask(request(session, 1), replica -> !isPrimary(replica));
            }
        });
    }

    /** Keeps one request of the largest size under way in each of its sessions. */
    void sendLargeRequests() {
        keepCalling(largest(), limit(Limit.SESSIONS_PER_CLIENT), 0);
    }

    /** The same with requests that are not quite very large. */
    void sendMediumRequests() {
        keepCalling(MEDIUM_BYTES, limit(Limit.SESSIONS_PER_CLIENT), 0);
    }

    /** Calls in a closed loop in so many sessions, without waiting for turns. Each new primary gets the open requests. */
    void keepCalling(int bytes, int sessions, long pauseNanos) {
        Bytes operation = Bytes.wrap(new byte[bytes]);
        LongConsumer call = in -> ask(awaitedRequest(in, operation), this::isPrimary);
        onReply = reply -> {
            if (reply.request().session() <= sessions) {
                testbed.after(pauseNanos, () -> call.accept(reply.request().session()));
            }
        };
        testbed.every(5 * PERIOD_NANOS, () -> {
            if (target != testbed.primary()) {
                target = testbed.primary();
                LongStream.rangeClosed(1, sessions).forEach(call);
            }
        });
    }

    /** Now and then sends one of these primaries a request of the largest size, of which its backups have not heard. */
    void surprise(IntPredicate primaries) {
        Bytes operation = Bytes.wrap(new byte[largest()]);
        testbed.every(SURPRISE_NANOS, () -> {
            if (primaries.test(testbed.primary())) {
                ask(awaitedRequest(1, operation), this::isPrimary);
            }
        });
    }

    /** Sends each of these primaries one request of the largest size when its view begins. */
    void greet(IntPredicate primaries) {
        Bytes operation = Bytes.wrap(new byte[largest()]);
        testbed.every(5 * PERIOD_NANOS, () -> {
            if (greeted != testbed.primary() && primaries.test(testbed.primary())) {
                ask(awaitedRequest(GREETING_SESSION, operation), this::isPrimary);
            }
            greeted = testbed.primary();
        });
    }

    private Request awaitedRequest(long inSession, Bytes operation) {
        return new Request(new RequestId(id, inSession, awaited.computeIfAbsent(inSession, first -> 1L)), operation);
    }

    /** Asks for checkpoints, which needs no right. */
    void askForCheckpoints() {
        testbed.every(
                50 * Testbed.MILLI,
                () -> ask(
                        new Request(new RequestId(id, session, ++number), Bytes.EMPTY, Request.Kind.CHECKPOINT),
                        this::isPrimary));
    }

    /** Every ten seconds, makes a call for which the service needs two. */
    void makeSlowCalls() {
        testbed.every(10 * Testbed.SECOND, () -> ask(request(session, ++number), this::isPrimary));
        testbed.onNotice((replica, notice) -> {
            if (notice instanceof Notice.BatchScheduled batch
                    && batch.requests().stream()
                            .anyMatch(request -> request.client().equals(id))) {
                replica.hangService();
                testbed.after(2 * Testbed.SECOND, replica::resumeService);
            }
        });
    }

    private int largest() {
        return limit(Limit.MAX_OPERATION_BYTES);
    }

    private int limit(Limit limit) {
        return testbed.config().limits().get(limit);
    }

    private boolean isPrimary(int replica) {
        return replica == testbed.primary();
    }

    private Request request(long inSession, long withNumber) {
        return new Request(new RequestId(id, inSession, withNumber), SMALL);
    }

    private void ask(ClientMessage message, IntPredicate to) {
        send(driver.core().sealer().seal(message), to);
    }

    private void send(Verified<? extends Message> message, IntPredicate to) {
        Packet packet = new Packet(new Peer.OfClient(id), message.frame());
        IntStream.range(0, testbed.config().n())
                .filter(to)
                .forEach(replica -> world.network().send(packet, new Peer.OfReplica(new ReplicaId(replica))));
    }

    @Override
    public void receive(Packet packet, long sentAtNanos) {
        if (driver.validate(packet) instanceof Validation.Accepted accepted) {
            if (accepted.message().message() instanceof Reply reply) {
                long answered = reply.request().number();
                if (awaited.replace(reply.request().session(), answered, answered + 1)) {
                    onReply.accept(reply);
                }
            } else {
                driver.take(accepted.message());
            }
        }
    }
}
