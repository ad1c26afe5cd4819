package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;

/**
 * REQ-VIEW-CHANGE: a replica suspects the primary and wants {@code view} (Veronese et al. 2013, section 5.3). It stays
 * in its view until {@code f+1} replicas want to leave, so a single partitioned or faulty replica neither forces a view
 * change nor drops out of the view.
 */
public record ReqViewChange(ReplicaId replica, View view) implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.REQ_VIEW_CHANGE;
    }
}
