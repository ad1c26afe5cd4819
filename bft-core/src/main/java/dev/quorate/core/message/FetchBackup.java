package dev.quorate.core.message;

import dev.quorate.core.ClientId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.NodeId;
import java.util.List;

/**
 * FETCH-BACKUP: a client asks one replica for a part of the checkpoint that the replicas hold for its session.
 *
 * @param id matches the answer to this request; its number is never reused for another part
 * @param sequenceNumber the checkpoint: the result of the client's ordered request
 * @param part as in {@link FetchState}, if no nodes are named
 */
public record FetchBackup(RequestId id, Kind kind, SequenceNumber sequenceNumber, int part, List<NodeId> nodes)
        implements ClientMessage, NodeRequest {

    /** The kinds of request, with their wire codes. */
    public enum Kind {
        /** The checkpoint's certificate, and the handovers that lead to its epoch. */
        HEAD(0),
        /** A part of the state. */
        STATE(1),
        /** Releases the checkpoint. The replica confirms with an empty answer. */
        END(2);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }

        /** Throws {@link IllegalArgumentException} if no kind has that code. */
        public static Kind ofCode(int code) {
            if (code < 0 || code >= values().length) {
                throw new IllegalArgumentException("kind " + code);
            }
            return values()[code];
        }
    }

    public FetchBackup {
        if (part < 0) {
            throw new IllegalArgumentException("part " + part);
        }
        nodes = NodeRequest.bounded(nodes);
    }

    @Override
    public ClientId client() {
        return id.client();
    }

    @Override
    public MessageType type() {
        return MessageType.FETCH_BACKUP;
    }
}
