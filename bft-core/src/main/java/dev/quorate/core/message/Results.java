package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;

/**
 * RESULTS: a digest of the service's results at a position, or {@linkplain #ofWrites of its writes}. It is only stored, never sent.
 * After a restart, the service must reproduce them.
 *
 * @param digest of the results so far: those of a large batch are stored in several steps
 */
public record Results(ReplicaId replica, SequenceNumber sequenceNumber, Digest digest) implements ReplicaMessage {
    /** The digest of no results. In a record, it voids all earlier records. */
    public static final Digest NONE = Digest.sha256();

    /**
     * The record of a batch's writes so far. It names position 0, which is never executed, so releases up to 1.0 ignore it. The
     * true position takes the place of the digest's first eight bytes.
     */
    public static Results ofWrites(ReplicaId replica, SequenceNumber at, Digest writes) {
        return new Results(replica, SequenceNumber.ZERO, digestOfWrites(at, writes));
    }

    /** The {@link #digest} of {@link #ofWrites}. */
    public static Digest digestOfWrites(SequenceNumber at, Digest writes) {
        return Digest.of(ByteBuffer.wrap(writes.toArray()).putLong(at.value()).array());
    }

    public boolean isVoiding() {
        return digest.equals(NONE);
    }

    public boolean isOfWrites() {
        return sequenceNumber.equals(SequenceNumber.ZERO) && !isVoiding();
    }

    /** The position whose results or writes this records. */
    public SequenceNumber position() {
        return isOfWrites()
                ? new SequenceNumber(Math.max(0, digest.toBytes().unsafeBuffer().getLong()))
                : sequenceNumber;
    }

    @Override
    public MessageType type() {
        return MessageType.RESULTS;
    }
}
