package dev.quorate.core.message;

import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.ChangeHistory;
import dev.quorate.crypto.Bytes;
import java.util.Comparator;
import java.util.List;

/** WATCH-REPLY: one replica's answer to a {@link Watch}. */
public record WatchReply(ReplicaId replica, RequestId watch, Content content) implements ReplicaMessage {

    /** The body of the reply. */
    public sealed interface Content {}

    /**
     * The changes in the watched range that the replica knows of.
     *
     * @param since the position after which the report starts; later than the WATCH's {@code after} if the replica does
     *     not remember that far back
     * @param changes all changes after {@code since}, up to and including {@code position}; sorted by position, then by
     *     key
     * @param executed the last position that the replica has executed
     */
    public record Report(SequenceNumber since, List<Change> changes, SequenceNumber position, SequenceNumber executed)
            implements Content {
        private static final Comparator<Change> ORDER =
                Comparator.comparing(Change::position).thenComparing(Change::key);

        public Report {
            changes = List.copyOf(changes);
            if (since.isAfter(position)) {
                throw new IllegalArgumentException("a report from " + since + " back to " + position);
            }
            Change before = null;
            for (Change change : changes) {
                boolean isWithin =
                        change.position().isAfter(since) && !change.position().isAfter(position);
                if (!isWithin || (before != null && ORDER.compare(before, change) >= 0)) {
                    throw new IllegalArgumentException("a change out of order, at " + change.position());
                }
                before = change;
            }
        }

        /** See {@link ChangeHistory#weight}. */
        public long weight() {
            return changes.stream().mapToLong(ChangeHistory::weight).sum();
        }
    }

    /** The service does not allow the watch. */
    public record Refusal(Bytes reason) implements Content {
        public Refusal {
            if (reason.length() > ProofReply.MAX_REASON_BYTES) {
                throw new IllegalArgumentException("a reason of " + reason.length() + " bytes");
            }
        }

        /** A refusal with as much of the reason as fits. */
        public static Refusal of(byte[] reason) {
            return new Refusal(Bytes.wrap(reason, 0, Math.min(reason.length, ProofReply.MAX_REASON_BYTES)));
        }
    }

    /** The replica has no room for another watch of this client. */
    public record Overloaded() implements Content {}

    @Override
    public MessageType type() {
        return MessageType.WATCH_REPLY;
    }
}
