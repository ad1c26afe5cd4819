package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;

/**
 * VIEW-CHANGE of MinBFT: the replica has left all views below {@code view}. Its earlier messages have lower counters,
 * so it cannot hide any of them. Carries its UI.
 */
public record MinViewChange(ReplicaId replica, View view) implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.MIN_VIEW_CHANGE;
    }
}
