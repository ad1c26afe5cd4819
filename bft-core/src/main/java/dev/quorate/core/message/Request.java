package dev.quorate.core.message;

import dev.quorate.core.ClientId;
import dev.quorate.crypto.Bytes;

/**
 * REQUEST: a client asks for an operation. Signed by the client.
 *
 * @param span from level 6 on: how many of the session's latest results the client may still need, including this one; 0 for all
 */
public record Request(RequestId id, Bytes operation, Kind kind, int span) implements ClientMessage {

    /** Who executes a request, with the codes on the wire. */
    public enum Kind {
        /** The service. */
        OPERATION(0),
        /** The replicas themselves: the operation is a {@link dev.quorate.core.SignedChange}. */
        CHANGE(1),
        /** The replicas themselves: they name a checkpoint that covers all earlier operations, and get there. For a backup, they also hold it. */
        CHECKPOINT(2),
        /** The replicas themselves, from level 4 on: this is the last request of its session, whose place becomes free. */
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

    /** The bytes that a request counts in timeouts: those of its operation, and some for its signature and its reply. */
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
