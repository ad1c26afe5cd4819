package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import java.util.OptionalLong;

/** FETCH-COMMITTED: a replica asks what is committed after a position; {@link Committed} answers. */
public record FetchCommitted(ReplicaId replica, SequenceNumber after) implements ReplicaMessage {
    /**
     * The first position that encodes a probe. No cluster gets this far, so every release answers at once, with no
     * digests.
     */
    static final long PROBES = 1L << 61;

    /** The first position that encodes a report, above those of all probes. */
    private static final long REPORTS = PROBES + (1L << 58);

    /** The first position that encodes an announcement, above those of all reports. */
    private static final long ANNOUNCEMENTS = PROBES + (1L << 59);

    /**
     * Announces that the primary's next proposal holds a request of this weight. Earlier releases take this for a
     * probe.
     */
    public static FetchCommitted announcing(ReplicaId primary, long bytes) {
        return new FetchCommitted(primary, new SequenceNumber(ANNOUNCEMENTS + bytes));
    }

    /**
     * Tells the primary that this backup's service is behind. Earlier releases take this for a probe.
     *
     * @param running the position that the service is executing; 0 once it has caught up
     */
    public static FetchCommitted reporting(ReplicaId backup, long running) {
        return new FetchCommitted(backup, new SequenceNumber(REPORTS + running));
    }

    /** Empty unless this {@linkplain #reporting reports} a service's progress. */
    public OptionalLong reportedPosition() {
        long running = after.value() - REPORTS;
        return running >= 0 && after.value() < ANNOUNCEMENTS ? OptionalLong.of(running) : OptionalLong.empty();
    }

    /** A request that only measures a round trip. */
    public static FetchCommitted probe(ReplicaId replica, long name) {
        return new FetchCommitted(replica, new SequenceNumber(PROBES + name));
    }

    /** Empty unless this {@linkplain #announcing announces} a proposal. */
    public OptionalLong announcedBytes() {
        return after.value() >= ANNOUNCEMENTS ? OptionalLong.of(after.value() - ANNOUNCEMENTS) : OptionalLong.empty();
    }

    public boolean isProbe() {
        return after.value() >= PROBES;
    }

    @Override
    public MessageType type() {
        return MessageType.FETCH_COMMITTED;
    }
}
