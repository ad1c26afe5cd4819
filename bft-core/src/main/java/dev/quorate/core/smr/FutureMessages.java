package dev.quorate.core.smr;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Messages of views that this replica has not entered yet: the others may be there already. Kept until it follows, so
 * that nothing has to be sent again.
 *
 * <p>Bounds: for each sender, {@value #MESSAGES} messages and the size of the largest message with one batch. Those of the lowest
 * views and positions are dropped first, and a repetition takes no room. So a replayed message displaces nothing.
 */
public final class FutureMessages {
    private static final int MESSAGES = 1024;

    /** A correct replica sends one message for each of these. */
    private record Place(View view, SequenceNumber at, MessageType type) {}

    private static final Comparator<Place> ORDER =
            Comparator.comparing(Place::view).thenComparing(Place::at).thenComparing(Place::type);

    private static final class OfOne {
        private final NavigableMap<Place, Verified<? extends ReplicaMessage>> held = new TreeMap<>(ORDER);
        private long bytes;

        private Verified<? extends ReplicaMessage> takeFirst() {
            Verified<? extends ReplicaMessage> first = held.pollFirstEntry().getValue();
            bytes -= first.frame().length();
            return first;
        }
    }

    private final Map<ReplicaId, OfOne> senders = new TreeMap<>();
    private final long maxBytes;
    private final Effects effects;

    public FutureMessages(int maxBytes, Effects effects) {
        this.maxBytes = maxBytes;
        this.effects = effects;
    }

    public void hold(View view, SequenceNumber at, Verified<? extends ReplicaMessage> message) {
        OfOne sender = senders.computeIfAbsent(message.message().replica(), id -> new OfOne());
        if (sender.held.putIfAbsent(new Place(view, at, message.message().type()), message) != null) {
            effects.reject(RejectionReason.DUPLICATE, message);
            return;
        }
        sender.bytes += message.frame().length();
        while (sender.held.size() > MESSAGES || (sender.bytes > maxBytes && sender.held.size() > 1)) {
            effects.reject(RejectionReason.QUOTA_EXCEEDED, sender.takeFirst());
        }
    }

    /** Takes out what is for {@code entered}, and drops what is for lower views. */
    public List<Verified<? extends ReplicaMessage>> take(View entered) {
        List<Verified<? extends ReplicaMessage>> taken = new ArrayList<>();
        for (OfOne sender : senders.values()) {
            while (!sender.held.isEmpty() && sender.held.firstKey().view().compareTo(entered) <= 0) {
                boolean isOfEntered = sender.held.firstKey().view().equals(entered);
                Verified<? extends ReplicaMessage> first = sender.takeFirst();
                if (isOfEntered) {
                    taken.add(first);
                }
            }
        }
        return taken;
    }
}
