package dev.quorate.core.proof;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateProof;
import dev.quorate.core.map.Node;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.state.Manifest;
import dev.quorate.core.wire.Envelope;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Checks a proof, link by link. Nothing is parsed before the link above it vouches for it. */
public final class ProofChecker {

    private ProofChecker() {}

    /** What a proof shows, and its {@linkplain Evidence#signers signers}. */
    public record Checked(ProvenEntries entries, List<PublicKey> keys) {}

    /** See {@link StateProof#check}. */
    public static Checked check(ProofContent proof, ClusterConfig trusted) throws InvalidProofException {
        Envelope stable = Evidence.OF_PROOF.envelope(proof.stable(), MessageType.STABLE);
        if (!stable.clusterId().equals(trusted.clusterId())) {
            throw new InvalidProofException(
                    RejectionReason.FOREIGN_CLUSTER,
                    "the proof is of another cluster than the configuration, whose id is "
                            + trusted.clusterId().toHex());
        }
        ClusterConfig config = Evidence.OF_PROOF.follow(trusted, proof.handovers(), stable.membershipEpoch());
        StableCertificate certificate = Evidence.OF_PROOF.certificate(proof.stable(), config);
        if (certificate.endsEpoch()) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_EPOCH,
                    "the proof is of the end of " + config.epoch()
                            + ", whose state belongs to the next epoch, but lacks that handover: get a new proof");
        }
        SequenceNumber at = certificate.sequenceNumber();
        if (!Manifest.root(at, proof.top(), Optional.of(proof.map())).equals(certificate.root())) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_DIGEST, "the proof's map is not the one that the replicas have signed");
        }
        return new Checked(
                run(proof).proven(config, at, proof.query()),
                Evidence.OF_PROOF.signers(trusted, proof.handovers(), config, certificate));
    }

    /** Runs the query on the proof's nodes. It has to visit all of them, in their order. */
    private static QueryRun run(ProofContent proof) throws InvalidProofException {
        Iterator<Bytes> nodes = proof.nodes().iterator();
        QueryRun run;
        try {
            run = new QueryRun(proof.query(), proof.map(), id -> {
                Bytes next = nodes.hasNext() ? nodes.next() : null;
                if (next == null || !id.matches(next)) {
                    throw new MissingNodeException();
                }
                return Node.parse(next);
            });
        } catch (MissingNodeException e) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_DIGEST, "the proof lacks a part of the map that its query needs");
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            // Only a quorum of faulty replicas signs such a map.
            throw new InvalidProofException(
                    RejectionReason.MALFORMED, "the map that the replicas have signed is malformed");
        }
        if (nodes.hasNext()) {
            throw new InvalidProofException(
                    RejectionReason.MALFORMED, "the proof has parts of the map that its query does not need");
        }
        return run;
    }

    private static final class MissingNodeException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }
}
