package dev.quorate.core.quorum;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Optional;

/**
 * The one rule for CHECKPOINTs and their certificates in an epoch, whichever message or file carries them. A replica passes on
 * and stores in one message what it got in another, so no carrier may demand less than any other. The exception is the
 * {@linkplain #proves(Handover) HANDOVER}. Signatures are checked elsewhere.
 */
public final class CertificateRules {
    private final int quorum;
    private final long checkpointInterval;
    /** How many streams a CHECKPOINT names: one for each replica in MinBFT, and none in PBFT. */
    private final int streams;

    public CertificateRules(ClusterConfig config) {
        this(config, config.protocol().quorum(config.n()));
    }

    /** Rules with another quorum, for simulations. */
    public CertificateRules(ClusterConfig config, int quorum) {
        this.quorum = quorum;
        this.checkpointInterval = config.limits().get(Limit.CHECKPOINT_INTERVAL);
        this.streams = config.protocol() == Protocol.MINBFT ? config.n() : 0;
    }

    /** Whether senders are distinct: they have to stand in the order of their ids, which makes repetitions easy to see. */
    public static <M extends ReplicaMessage> boolean haveDistinctSenders(List<Signed<M>> messages) {
        for (int i = 1; i < messages.size(); i++) {
            M previous = messages.get(i - 1).message();
            if (messages.get(i).message().replica().compareTo(previous.replica()) <= 0) {
                return false;
            }
        }
        return true;
    }

    /** Whether a CHECKPOINT names the streams that it has to. The last one of an epoch names none. */
    public boolean isWellFormed(Checkpoint checkpoint) {
        return checkpoint.streams().size() == (checkpoint.next().isPresent() ? 0 : streams)
                && checkpoint.streams().stream().allMatch(CertificateRules::liesBehindItsViewChange);
    }

    private static boolean liesBehindItsViewChange(StreamPosition position) {
        return position.left()
                .map(left -> left.ui().place() < position.counter())
                .orElse(true);
    }

    /**
     * Whether a quorum vouches for one state, at a position that is a checkpoint. Further signers are allowed only in MinBFT, where
     * they can move the starts of the streams further.
     */
    public boolean proves(StableCertificate certificate) {
        return hasAgreeingQuorum(certificate)
                && certificate.checkpoints().stream().map(Signed::message).allMatch(this::isWellFormed);
    }

    private boolean hasAgreeingQuorum(StableCertificate certificate) {
        List<Signed<Checkpoint>> checkpoints = certificate.checkpoints();
        boolean hasQuorum = streams == 0 ? checkpoints.size() == quorum : checkpoints.size() >= quorum;
        if (!hasQuorum || !haveDistinctSenders(checkpoints)) {
            return false;
        }
        Checkpoint first = checkpoints.get(0).message();
        long at = first.sequenceNumber().value();
        return at > 0
                && at % checkpointInterval == 0
                && checkpoints.stream()
                        .map(Signed::message)
                        .allMatch(c -> c.sequenceNumber().equals(first.sequenceNumber()) && c.vouchesForSame(first));
    }

    /**
     * Whether exactly a quorum vouches for the last state of an epoch, and for the configuration that follows. A HANDOVER is
     * valid even if a faulty signer names streams: earlier releases follow it, and may have no other one to pass on. So check its
     * certificate with {@link #proves(StableCertificate)} before another message carries it.
     */
    public boolean proves(Handover handover) {
        List<Signed<Checkpoint>> checkpoints = handover.certificate().checkpoints();
        return hasAgreeingQuorum(handover.certificate())
                && checkpoints.size() == quorum
                && checkpoints.get(0).message().next().equals(Optional.of(Digest.sha256(handover.configuration())));
    }
}
