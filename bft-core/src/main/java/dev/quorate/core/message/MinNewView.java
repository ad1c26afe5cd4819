package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import java.util.List;

/**
 * NEW-VIEW of MinBFT: the primary names the replicas whose streams decide how the view begins. Carries the primary's
 * UI.
 *
 * @param low the stable checkpoint after which the primary's proposals begin
 * @param left a quorum that has moved to this view or a higher one, in order of replica id
 */
public record MinNewView(ReplicaId replica, View view, SequenceNumber low, List<ReplicaId> left)
        implements ReplicaMessage {
    public MinNewView {
        left = List.copyOf(left);
    }

    @Override
    public MessageType type() {
        return MessageType.MIN_NEW_VIEW;
    }
}
