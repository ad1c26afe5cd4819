package dev.quorate.core.wire;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.wire.proto.Wire;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A CHECKPOINT that ends an epoch, as a receipt quotes it: outside of its envelope, so that checking it takes little code.
 *
 * @param signed exactly what the signature covers: see quorate.proto
 */
public record EpochEndVote(Bytes signed, Bytes signature) {
    private static final Bounds ANY_CLUSTER = new Bounds(ClusterConfig.MAX_REPLICAS, 1, 0, 0, false);

    /** The next configuration, and the votes for it. */
    public record Ballot(Bytes configuration, List<EpochEndVote> votes) {}

    static boolean isIn(Envelope envelope) throws RejectedException {
        return envelope.type() == MessageType.CHECKPOINT
                && MessageCodec.decodePayload(envelope, ANY_CLUSTER) instanceof Checkpoint vote
                && vote.next().isPresent();
    }

    /** Takes apart a HANDOVER that this replica has verified. */
    public static Ballot allIn(Bytes frame) {
        try {
            Envelope envelope = MessageCodec.decodeEnvelope(frame);
            Handover handover = (Handover) MessageCodec.decodePayload(envelope, ANY_CLUSTER);
            return new Ballot(
                    handover.configuration(),
                    handover.certificate().checkpoints().stream()
                            .map(vote -> Envelope.quoting(envelope.clusterId(), envelope.membershipEpoch(), vote))
                            .map(vote -> new EpochEndVote(Bytes.wrap(vote.signedBytes()), vote.signature()))
                            .toList());
        } catch (RejectedException e) {
            throw new IllegalArgumentException("not a HANDOVER", e);
        }
    }

    /** The id of the replica that has supposedly signed, and the position and root of the state with which the epoch ends. */
    public record Claim(int voter, long position, Bytes root) {}

    /** Empty unless this is a CHECKPOINT of the cluster, in the epoch with this number, that names {@code next}. */
    public Optional<Claim> claimFor(Bytes clusterId, long epoch, Digest next) {
        Bytes prefix = Envelope.prefix(clusterId);
        ByteBuffer in = signed.unsafeBuffer();
        if (in.remaining() < prefix.length() + Envelope.NUMBERS
                || !Bytes.read(in, prefix.length()).equals(prefix)
                || in.getInt() != MessageType.CHECKPOINT.code()) {
            return Optional.empty();
        }
        int voter = in.getInt();
        if (Epoch.numberOf(in.getLong()) != epoch) {
            return Optional.empty();
        }
        Bytes payload = signed.last(in.remaining());
        try {
            Shapes.payload(MessageType.CHECKPOINT).check(payload, ClusterConfig.MAX_REPLICAS);
            Wire.Checkpoint vote = Wire.Checkpoint.parseFrom(MessageCodec.input(payload));
            return MessageCodec.own(vote.getNext()).equals(next.toBytes())
                    ? Optional.of(new Claim(voter, vote.getSequenceNumber(), MessageCodec.own(vote.getRoot())))
                    : Optional.empty();
        } catch (RejectedException | IOException e) {
            return Optional.empty();
        }
    }
}
