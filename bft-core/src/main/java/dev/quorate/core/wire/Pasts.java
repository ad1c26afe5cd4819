package dev.quorate.core.wire;

import dev.quorate.core.Epoch;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;

/** Messages that replicas certified with their USIGs in earlier epochs: see {@link MinPast}. */
public final class Pasts {
    private Pasts() {}

    /**
     * Wraps a message in a PAST.
     *
     * @param said a message from an epoch that has ended
     * @param by its sender's id in the epoch {@code now}
     */
    public static Verified<MinPast> of(Verified<? extends ReplicaMessage> said, ReplicaId by, long now) {
        Bytes frame = of(said.envelope(), by, now);
        try {
            return new Verified<>(
                    new MinPast(by, Bytes.wrap(said.envelope().signedBytes())),
                    MessageCodec.decodeEnvelope(frame),
                    frame);
        } catch (RejectedException e) {
            throw new IllegalStateException("made here", e);
        }
    }

    /** The frame of a PAST that wraps a message with a UI. */
    public static Bytes of(Envelope said, ReplicaId by, long now) {
        MinPast past = new MinPast(by, Bytes.wrap(said.signedBytes()));
        return MessageCodec.encode(new Envelope(
                said.clusterId(),
                MessageType.MIN_PAST,
                by.value(),
                now,
                MessageCodec.encodePayload(past),
                said.signature(),
                Bytes.EMPTY));
    }

    /**
     * Requires that the certified message is from an epoch before {@code now}, so that it has no effect in this one.
     */
    static void require(MinPast past, Bytes clusterId, long now) throws RejectedException {
        ByteBuffer in = past.said().unsafeBuffer();
        int numbers = Envelope.DOMAIN.length + clusterId.length();
        boolean isOurs = in.remaining() >= numbers + Envelope.NUMBERS
                && in.slice(0, numbers).equals(Envelope.prefix(clusterId).unsafeBuffer());
        if (!isOurs || !Epoch.isBefore(in.getLong(numbers + 2 * Integer.BYTES), now)) {
            throw new RejectedException(RejectionReason.WRONG_EPOCH, "not of an earlier epoch of this cluster");
        }
    }
}
