package dev.quorate.transport.channel;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.MessageSizes;
import dev.quorate.core.message.Watch;
import java.time.Duration;

/**
 * The transport's limits. They are derived from the cluster's {@link Limits}, and members need not agree on them.
 * Immutable.
 *
 * @param handshakeTimeout the time allowed for the TLS handshake and the HELLO together
 * @param maxUnauthenticated the limit on unauthenticated connections; a further one evicts the oldest
 * @param maxConnectionsPerClient the limit for one client id; further connections are refused
 * @param maxClientConnections the limit for all clients together; further connections are refused
 * @param maxClientBytes the memory for all clients' incoming and outgoing frames: see {@link ClientMemory}
 * @param spareFiles the file descriptors reserved for the replica's store and other uses. Clients are refused when at
 *     most twice as many are left, so that replicas can still connect
 * @param keepAlive the period after which an idle sender sends an empty frame
 * @param idleTimeout how long a peer may be silent before its connection is closed
 * @param clientIdleTimeout the idle timeout on a client's side
 * @param firstRetry the initial delay before reconnecting; each failure doubles it
 * @param lastRetry a client's maximum delay before reconnecting; replicas use a quarter of it
 * @param replica the limits of a channel between replicas, on both sides
 * @param client the limits of a client's channel, on the replica's side
 * @param clientSide the limits of a client's channel, on the client's side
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

    /** An upper bound on a small message, and on the envelope around an operation or result. */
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
     * @param outgoingBytes the limit on the outgoing frames' total size
     * @param incomingFrames frames received and not yet handled; reading pauses at this limit
     * @param incomingBytes the limit on the incoming frames' total size
     */
    public record ChannelLimits(
            int maxFrameBytes,
            int maxMessageBytes,
            int pieceBytes,
            int outgoingFrames,
            long outgoingBytes,
            int incomingFrames,
            long incomingBytes) {}

    /** Derives the transport's limits from the cluster's. */
    public static TransportLimits of(ClusterConfig cluster) {
        Limits limits = cluster.limits();
        int largest = cluster.maxMessageBytes();
        int ordinary = limits.maxBatchMessageBytes();
        int piece = limits.get(Limit.MAX_FRAME_BYTES);
        int request = Math.max(limits.get(Limit.MAX_OPERATION_BYTES), 2 * KeyRange.MAX_BOUND_BYTES) + SMALL_FRAME_BYTES;
        // A client gets the answers to watches, and HANDOVERs, too.
        int other =
                Math.max(MessageSizes.MAX_QUERY_ANSWER_BYTES, cluster.sizes().handover());
        int reply = Math.max(limits.get(Limit.MAX_RESULT_BYTES), other) + SMALL_FRAME_BYTES;
        // Twice what one session may have outstanding: a request, and its retransmission.
        int frames = 2 * limits.get(Limit.REQUESTS_PER_SESSION);
        // The same for watches, which are repeated or answered all at once.
        int open = Watch.MAX_PER_SESSION + Watch.MAX_POSITION_QUERIES;
        int outgoing = frames + 2 * open;
        long watches = open * (2L * KeyRange.MAX_BOUND_BYTES + SMALL_FRAME_BYTES);
        // Fit all outstanding requests of any size: the client holds them anyway, and a dropped one must wait for its
        // retransmission.
        long underWay = (long) limits.get(Limit.REQUESTS_PER_SESSION) * (Integer.BYTES + request);
        return new TransportLimits(
                Duration.ofSeconds(20),
                1024,
                // Each connection is a session, and a crash may leave as many dead connections undetected.
                2 * limits.get(Limit.SESSIONS_PER_CLIENT),
                8192,
                // An eighth of the heap, given that a large frame can occupy twice its length, but at least enough for
                // one client to hold two frames of the maximum size.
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

    /** Short enough for a client to detect dead connections, reconnect and get its answer before the call times out. */
    private static Duration clientIdleTimeout(Limits limits) {
        long half = limits.get(Limit.CLIENT_TIMEOUT) / 2;
        return Duration.ofMillis(Math.clamp(half, SHORTEST_IDLE_TIMEOUT.toMillis(), IDLE_TIMEOUT.toMillis()));
    }

    private static long queue(int frameBytes) {
        return Math.max(MIN_QUEUE_BYTES, 2L * frameBytes);
    }
}
