package dev.quorate.core.message;

import dev.quorate.core.ClientId;
import dev.quorate.crypto.Bytes;

/**
 * REQUEST: a client asks for an operation. Signed by the client.
 *
 * @param span from level 6 on: how many of the session's latest results the client may still need, including this one; 0 for all
 */
public record Request(RequestId id, Bytes operation, Kind kind, int span) implements ClientMessage {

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
        /** The last request of a session, which frees the session's slot. Requires level 4. */
        CLOSE(3),
        /** A service call whose result, a {@link Statement}, the replicas sign. Requires level 4. */
        RECEIPT(4);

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

        /** Throws {@link IllegalArgumentException} if no kind has that code. */
        public static Kind ofCode(int code) {
            if (code < 0 || code >= values().length) {
                throw new IllegalArgumentException("kind " + code);
            }
            return values()[code];
        }
    }

    public Request {
        if (span < 0) {
            throw new IllegalArgumentException("span " + span);
        }
    }

    public Request(RequestId id, Bytes operation, Kind kind) {
        this(id, operation, kind, 0);
    }

    /** A request for the service. */
    public Request(RequestId id, Bytes operation) {
        this(id, operation, Kind.OPERATION);
    }

    /** The request's size for computing timeouts: its operation, plus an allowance for its signature and reply. */
    public long weight() {
        return operation.length() + 256L;
    }

    public boolean isForService() {
        return kind.isForService();
    }

    /** Whether the primary may have to reach a checkpoint for this request. */
    public boolean needsCheckpoint() {
        return kind == Kind.CHANGE || kind == Kind.CHECKPOINT;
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
