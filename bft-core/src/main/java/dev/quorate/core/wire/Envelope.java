package dev.quorate.core.wire;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MessageType.Proof;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A message as it goes over the wire: the exact bytes that its sender signed, the sender, and the signature.
 *
 * @param sender a replica's or a client's id, as the type says
 * @param membershipEpoch the epoch of the configuration that the sender knew
 * @param signature what the type asks for: a signature, a UI in its place, or nothing
 * @param body what travels beside the signed payload, which holds its digest
 */
public record Envelope(
        Bytes clusterId,
        MessageType type,
        int sender,
        long membershipEpoch,
        Bytes payload,
        Bytes signature,
        Bytes body) {
    static final byte[] DOMAIN = "quorate-v1\0".getBytes(StandardCharsets.US_ASCII);

    /** Type, sender and epoch, which follow the cluster's id in what is signed. */
    static final int NUMBERS = 2 * Integer.BYTES + Long.BYTES;

    /** The prefix of everything that is signed in a cluster. */
    static Bytes prefix(Bytes clusterId) {
        return Bytes.wrap(ByteBuffer.allocate(DOMAIN.length + clusterId.length())
                .put(DOMAIN)
                .put(clusterId.unsafeBuffer())
                .array());
    }

    /** The envelope in which a quoted message came first, without what travelled beside it. */
    static Envelope quoting(Bytes clusterId, long membershipEpoch, Signed<? extends ReplicaMessage> quoted) {
        ReplicaMessage message = quoted.message();
        return new Envelope(
                clusterId,
                message.type(),
                message.replica().value(),
                membershipEpoch,
                MessageCodec.encodePayload(message),
                quoted.signature(),
                Bytes.EMPTY);
    }

    /** The frame of a message whose type has neither a signature nor a body, in the epoch of {@code config}. */
    public static Bytes unsignedFrame(ClusterConfig config, ReplicaMessage message) {
        return MessageCodec.encode(
                quoting(config.clusterId(), config.epoch().code(), new Signed<>(message, Bytes.EMPTY)));
    }

    /** This envelope with {@code content} beside the signed payload. */
    Envelope beside(Bytes content) {
        return new Envelope(clusterId, type, sender, membershipEpoch, payload, signature, content);
    }

    /** The UI that {@code sender} gave the message in a frame, unverified; empty if this is no such frame. */
    public static Optional<UniqueIdentifier> uiOf(Bytes frame, ReplicaId sender) {
        try {
            Envelope envelope = MessageCodec.decodeEnvelope(frame);
            boolean itsOwn = envelope.type.proof() == Proof.UI && envelope.sender == sender.value();
            return itsOwn ? Optional.of(Ui.decode(envelope.signature)) : Optional.empty();
        } catch (RejectedException e) {
            return Optional.empty();
        }
    }

    /** A frame's envelope, unverified; empty if the frame is not an envelope. */
    public static Optional<Envelope> unverified(Bytes frame) {
        try {
            return Optional.of(MessageCodec.decodeEnvelope(frame));
        } catch (RejectedException e) {
            return Optional.empty();
        }
    }

    /** This envelope with {@code proof} as its signature. */
    Envelope with(Bytes proof) {
        return new Envelope(clusterId, type, sender, membershipEpoch, payload, proof, body);
    }

    /**
     * The bytes that the signature covers. Everything before the payload has a fixed length, so that no two envelopes
     * share them; and they start with a domain tag, so that no signature made for another purpose fits.
     */
    byte[] signedBytes() {
        if (type == MessageType.MIN_PAST) {
            return MessageCodec.said(payload); // The UI was given for something else: this only quotes it.
        }
        return header(payload.length()).put(payload.unsafeBuffer()).array();
    }

    /** The digest of the {@link #signedBytes}. */
    Digest signedDigest() {
        return type == MessageType.MIN_PAST
                ? Digest.sha256(signedBytes())
                : Digest.sha256(Bytes.wrap(header(0).array()), payload);
    }

    private ByteBuffer header(int roomAfter) {
        return ByteBuffer.allocate(DOMAIN.length + clusterId.length() + NUMBERS + roomAfter)
                .put(DOMAIN)
                .put(clusterId.unsafeArray())
                .putInt(type.code())
                .putInt(sender)
                .putLong(membershipEpoch);
    }
}
