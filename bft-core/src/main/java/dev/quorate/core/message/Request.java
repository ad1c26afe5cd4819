package dev.quorate.core.message;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import java.util.List;

/**
 * REQUEST: a client asks for an operation. Signed by the client.
 *
 * @param span how many of the session's latest results the client may still need, including this one; 0 for all
 * @param deadline the last agreed time at which it may run, in milliseconds since 1970; 0 for none
 * @param asksForWrites whether replies must carry {@link Result#writes}, which clients of release 2.0 would reject
 */
public record Request(RequestId id, Bytes operation, Kind kind, int span, long deadline, boolean asksForWrites)
        implements ClientMessage {
    /** Two million years. A later deadline would not fit into the room that batches allow for each request. */
    private static final long MAX_DEADLINE = (1L << 56) - 1;

    private static final long HOUR_MILLIS = 3_600_000;
    private static final int LIFETIMES_IN_RETENTION = 24;

    /**
     * The kinds of request, with their wire codes. Those that are not for the service are executed by the replicas
     * themselves.
     */
    public enum Kind {
        /** A service call. */
        OPERATION(0),
        /** A reconfiguration, whose operation is a {@link dev.quorate.core.SignedChange}. */
        CHANGE(1),
        /**
         * Asks the replicas to name a checkpoint that covers all earlier operations, and to advance to it. For a
         * backup, they also hold that checkpoint.
         */
        CHECKPOINT(2),
        /** The last request of a session, which frees the session's slot. */
        CLOSE(3),
        /** A service call whose result, a {@link Statement}, the replicas sign. */
        RECEIPT(4),
        /** Asks for the agreed time, by expiring. As a session id query, it asks for the time beside the id. */
        TIME(5);

        private static final List<Kind> ALL = List.of(values());

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        public boolean isForService() {
            return this == OPERATION || this == RECEIPT;
        }

        /** Whether a program makes it. Its client sends the other kinds by itself, and they need no deadline. */
        public boolean isCall() {
            return this != CLOSE && this != TIME;
        }

        /** Throws {@link IllegalArgumentException} if no kind has that code. */
        public static Kind ofCode(int code) {
            if (code < 0 || code >= ALL.size()) {
                throw new IllegalArgumentException("kind " + code);
            }
            return ALL.get(code);
        }
    }

    public Request {
        if (span < 0 || deadline < 0 || deadline > MAX_DEADLINE) {
            throw new IllegalArgumentException("span " + span + ", deadline " + deadline);
        } else if (asksForWrites && !kind.isForService()) {
            throw new IllegalArgumentException(kind + " has no writes");
        }
    }

    public Request(RequestId id, Bytes operation, Kind kind, int span, long deadline) {
        this(id, operation, kind, span, deadline, false);
    }

    public Request(RequestId id, Bytes operation, Kind kind, int span) {
        this(id, operation, kind, span, 0);
    }

    public Request(RequestId id, Bytes operation, Kind kind) {
        this(id, operation, kind, 0);
    }

    /** A request for the service. */
    public Request(RequestId id, Bytes operation) {
        this(id, operation, Kind.OPERATION);
    }

    /**
     * How long a request stays valid: far less than outcomes are kept, but long enough that no primary can make a call expire before
     * it times out.
     */
    public static long lifetimeMillis(Limits limits) {
        return Math.max(
                limits.get(Limit.CLIENT_TIMEOUT) + 3L * limits.get(Limit.MAX_CLOCK_SKEW),
                Math.min(HOUR_MILLIS, 1000L * limits.get(Limit.KEYED_CALL_SECONDS) / LIFETIMES_IN_RETENTION));
    }

    /** How long before a key's outcome expires its retries have to stop, however a primary skews the agreed time. */
    public static long retryMarginMillis(Limits limits) {
        return 3 * lifetimeMillis(limits);
    }

    public Request withDeadline(long agreedMillis) {
        return new Request(id, operation, kind, span, agreedMillis, asksForWrites);
    }

    /** A copy that asks for the digest of its writes, if it is a call and these versions allow that. */
    public Request askingForWrites(Versions versions) {
        boolean asks = isForService() && versions.has(Versions.Feature.WRITES_IN_REPLIES);
        return asks == asksForWrites ? this : new Request(id, operation, kind, span, deadline, asks);
    }

    /** Whether it only uses up its number if it is ordered at this agreed time. */
    public boolean isExpiredAt(long agreedMillis) {
        return kind == Kind.TIME || (deadline > 0 && agreedMillis > deadline);
    }

    /** The request's size for computing timeouts: its operation, plus an allowance for its signature and reply. */
    public long weight() {
        return operation.length() + 256L;
    }

    public boolean isForService() {
        return kind.isForService();
    }

    @Override
    public ClientId client() {
        return id.client();
    }

    @Override
    public MessageType type() {
        return MessageType.REQUEST;
    }
}
