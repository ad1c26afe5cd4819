package dev.quorate.transport.channel;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.StateProof;
import dev.quorate.core.message.Watch;
import java.time.Duration;

/**
 * The bounds of the runtime around the protocol. They follow from the cluster's {@link Limits}; no two members have to
 * agree on them. Immutable.
 *
 * @param handshakeTimeout from the first byte of a connection to its first frame
 * @param maxUnauthenticated connections whose peer is not known yet; one more pushes out the oldest
 * @param maxConnectionsPerClient of one client id; one more is refused
 * @param maxClientConnections of all clients; one more is refused
 * @param maxClientBytes what arrives over the connections of all clients, or waits to be written to them: see {@link
 *     ClientMemory}
 * @param spareFiles file descriptors of this process that connections leave to the replica's store and to others. Clients
 *     are refused when no more than twice as many are left, so that replicas still get through
 * @param keepAlive whoever has not sent anything in such a period sends an empty frame
 * @param idleTimeout a connection over which nothing came for so long is closed
 * @param clientIdleTimeout the same, on a client's side
 * @param firstRetry how soon a lost connection is dialled again; each failure doubles it
 * @param lastRetry how long that may get at a client; between replicas a quarter of it
 * @param replica bounds of a channel between replicas, on both sides
 * @param client bounds of a channel between a replica and a client, on the replica's side
 * @param clientSide bounds of the same, on the client's side
 */
public record TransportLimits(
        Duration handshakeTimeout,
        int maxUnauthenticated,
        int maxConnectionsPerClient,
        int maxClientConnections,
        long maxClientBytes,
        long spareFiles,
        Duration keepAlive,
        Duration idleTimeout,
        Duration clientIdleTimeout,
        Duration firstRetry,
        Duration lastRetry,
        ChannelLimits replica,
        ChannelLimits client,
        ChannelLimits clientSide) {

    /** What an envelope has around its operation or result, and the whole of a small message: at most this. */
    private static final int SMALL_FRAME_BYTES = 1024;

    /** The interval of keep-alives. It is the same at both ends, whatever is configured. */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(1);
    /** Longer than a pause of the garbage collector. */
    private static final Duration IDLE_TIMEOUT = KEEP_ALIVE.multipliedBy(5);

    private static final Duration SHORTEST_IDLE_TIMEOUT = KEEP_ALIVE.multipliedBy(2);

    private static final int REPLICA_FRAMES = 16_384;
    private static final int MIN_QUEUE_BYTES = 1 << 20;

    /**
     * The bounds of one channel, seen from one side.
     *
     * @param maxFrameBytes the largest frame that the peer may send
     * @param maxMessageBytes the largest message that it may send in several frames; not above {@code maxFrameBytes} if
     *     it has to send each message as one
     * @param pieceBytes a larger message to the peer is sent in pieces of this size
     * @param outgoingFrames frames that wait to be written; more are dropped
     * @param outgoingBytes bytes of these
     * @param incomingFrames frames received and not yet handled; at so many, the channel is not read any more
     * @param incomingBytes bytes of these
     */
    public record ChannelLimits(
            int maxFrameBytes,
            int maxMessageBytes,
            int pieceBytes,
            int outgoingFrames,
            long outgoingBytes,
            int incomingFrames,
            long incomingBytes) {}

    /** What follows from a cluster's limits. */
    public static TransportLimits of(ClusterConfig cluster) {
        Limits limits = cluster.limits();
        int largest = cluster.maxMessageBytes();
        int ordinary = limits.maxBatchMessageBytes();
        int piece = limits.get(Limit.MAX_FRAME_BYTES);
        int request =
                Math.max(limits.get(Limit.MAX_OPERATION_BYTES), 2 * ProofQuery.MAX_BOUND_BYTES) + SMALL_FRAME_BYTES;
        // A client gets proofs and HANDOVERs, too. The answer to a watch is smaller than the largest proof.
        int other = Math.max(StateProof.MAX_BYTES, cluster.sizes().handover());
        int reply = Math.max(limits.get(Limit.MAX_RESULT_BYTES), other) + SMALL_FRAME_BYTES;
        // Twice what one session may have outstanding: a request, and its retransmission.
        int frames = 2 * limits.get(Limit.REQUESTS_PER_SESSION);
        // The same for watches, which are repeated or answered all at once.
        int outgoing = frames + 2 * Watch.MAX_PER_SESSION;
        long watches = Watch.MAX_PER_SESSION * (2L * ProofQuery.MAX_BOUND_BYTES + SMALL_FRAME_BYTES);
        // All of them, however large: the client holds them anyway, and what is dropped waits for its retransmission.
        long underWay = (long) limits.get(Limit.REQUESTS_PER_SESSION) * (Integer.BYTES + request);
        return new TransportLimits(
                Duration.ofSeconds(20),
                1024,
                // Each connection is a session; as many again may be left from a crash, and not be known to be dead.
                2 * limits.get(Limit.SESSIONS_PER_CLIENT),
                8192,
                // An eighth of the heap, in which a long frame can take twice its length. But so much that one client
                // has room for two of the largest frames.
                Math.max(Runtime.getRuntime().maxMemory() / 16, 4L * Math.max(request, reply)),
                64,
                KEEP_ALIVE,
                IDLE_TIMEOUT,
                clientIdleTimeout(limits),
                Duration.ofMillis(20),
                Duration.ofSeconds(1),
                new ChannelLimits(
                        piece,
                        largest,
                        piece,
                        REPLICA_FRAMES,
                        6L * ordinary + 2L * largest,
                        REPLICA_FRAMES,
                        3L * ordinary + largest),
                new ChannelLimits(
                        request,
                        request,
                        reply,
                        outgoing,
                        queue(reply) + Outbox.HEADROOM_BYTES,
                        frames,
                        queue(request)),
                new ChannelLimits(reply, reply, request, outgoing, underWay + watches, frames, queue(reply)));
    }

    /** A client whose connections all died finds out, dials again and gets its answer before it gives up. */
    private static Duration clientIdleTimeout(Limits limits) {
        long half = limits.get(Limit.CLIENT_TIMEOUT) / 2;
        return Duration.ofMillis(Math.max(SHORTEST_IDLE_TIMEOUT.toMillis(), Math.min(half, IDLE_TIMEOUT.toMillis())));
    }

    private static long queue(int frameBytes) {
        return Math.max(MIN_QUEUE_BYTES, 2L * frameBytes);
    }
}
