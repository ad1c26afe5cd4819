package dev.quorate.core.proof;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateProof;
import dev.quorate.core.map.Node;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.state.Manifest;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Checks a proof, link by link. Nothing is parsed before the link above it vouches for it. */
public final class ProofChecker {

    private ProofChecker() {}

    /** See {@link StateProof#check}. */
    public static ProvenEntries check(ProofContent proof, ClusterConfig trusted) throws InvalidProofException {
        Envelope stable = envelope(proof.stable(), MessageType.STABLE);
        if (!stable.clusterId().equals(trusted.clusterId())) {
            throw new InvalidProofException(
                    RejectionReason.FOREIGN_CLUSTER,
                    "the proof is of another cluster than the configuration, whose id is "
                            + trusted.clusterId().toHex());
        }
        ClusterConfig config = follow(trusted, proof.handovers(), stable.membershipEpoch());
        StableCertificate certificate = validate(proof.stable(), stable, config)
                .as(Stable.class)
                .message()
                .certificate();
        SequenceNumber at = certificate.sequenceNumber();
        if (!Manifest.root(at, proof.top(), Optional.of(proof.map())).equals(certificate.root())) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_DIGEST, "the proof's map is not the one that the replicas have signed");
        }
        return run(proof).proven(config.epoch(), at, proof.query());
    }

    /** The configuration of the epoch with this code. Handovers from before the trusted one are skipped. */
    private static ClusterConfig follow(ClusterConfig trusted, List<Bytes> handovers, long epoch)
            throws InvalidProofException {
        if (Epoch.isBefore(epoch, trusted.epoch().code())) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_EPOCH,
                    "the proof is of " + Epoch.nameOf(epoch) + ", but the configuration is of the later "
                            + trusted.epoch() + ": check it with a configuration from that time, or get a new proof");
        }
        ClusterConfig config = trusted;
        for (Bytes frame : handovers) {
            Envelope envelope = envelope(frame, MessageType.HANDOVER);
            long ended = envelope.membershipEpoch();
            long current = config.epoch().code();
            if (Epoch.haveSameNumber(ended, current) && !Epoch.isBefore(ended, current)) {
                config = next(
                        config,
                        validate(frame, envelope, config).as(Handover.class).message());
            }
        }
        if (config.epoch().code() != epoch) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_EPOCH,
                    "the proof is of " + Epoch.nameOf(epoch) + ", but has no handovers that lead there from "
                            + trusted.epoch() + ": check it with a later configuration");
        }
        return config;
    }

    private static ClusterConfig next(ClusterConfig ended, Handover handover) throws InvalidProofException {
        StableCertificate end = handover.certificate();
        try {
            return ended.followedBy(handover.configuration(), end.sequenceNumber(), end.root());
        } catch (ConfigException | IllegalArgumentException e) {
            throw new InvalidProofException(
                    RejectionReason.MALFORMED,
                    "this release cannot read the configuration after " + ended.epoch()
                            + ": check the proof with the release that the replicas run");
        }
    }

    private static Envelope envelope(Bytes frame, MessageType type) throws InvalidProofException {
        return Envelope.unverified(frame)
                .filter(envelope -> envelope.type() == type)
                .orElseThrow(() ->
                        new InvalidProofException(RejectionReason.MALFORMED, "the proof has a malformed " + type));
    }

    private static Verified<? extends Message> validate(Bytes frame, Envelope envelope, ClusterConfig config)
            throws InvalidProofException {
        Validation validation = MessageValidator.forProofs(config, new ProofRules(config))
                .validate(frame, new Peer.OfReplica(new ReplicaId(envelope.sender())));
        if (validation instanceof Validation.Rejected rejected) {
            String why =
                    switch (rejected.reason()) {
                        case BAD_CERTIFICATE ->
                            "it needs matching CHECKPOINTs of exactly "
                                    + config.protocol().quorum(config.n()) + " different replicas";
                        case BAD_SIGNATURE -> "a signature does not match its replica's key";
                        default -> rejected.detail();
                    };
            String what = envelope.type() == MessageType.STABLE ? "certificate" : "handover";
            throw new InvalidProofException(
                    rejected.reason(), "the proof's " + what + " is invalid in " + config.epoch() + ": " + why);
        }
        return ((Validation.Accepted) validation).message();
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
