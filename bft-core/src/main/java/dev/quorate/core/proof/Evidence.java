package dev.quorate.core.proof;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import java.util.List;
import java.util.Optional;

/** Verifies the HANDOVERs and the certificate that lead from a trusted configuration to the root of a state. */
public final class Evidence {
    static final Evidence OF_PROOF = new Evidence("proof");
    public static final Evidence OF_BACKUP = new Evidence("backup");

    /** What refusals call the file. */
    private final String noun;

    private Evidence(String noun) {
        this.noun = noun;
    }

    /** The certificate in the frame of a STABLE, if it is valid in the epoch of {@code config}. */
    public StableCertificate certificate(Bytes frame, ClusterConfig config) throws InvalidProofException {
        return validate(frame, envelope(frame, MessageType.STABLE), config)
                .as(Stable.class)
                .message()
                .certificate();
    }

    /** The configuration of the epoch with this code. Handovers from before the trusted one are skipped. */
    ClusterConfig follow(ClusterConfig trusted, List<Bytes> handovers, long epoch) throws InvalidProofException {
        if (Epoch.isBefore(epoch, trusted.epoch().code())) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_EPOCH,
                    "the " + noun + " is of " + Epoch.nameOf(epoch) + ", but the configuration is of the later "
                            + trusted.epoch() + ": get a new " + noun
                            + ". A configuration from that time can check it, but also accepts forgeries by retired keys");
        }
        ClusterConfig config = trusted;
        for (Bytes frame : handovers) {
            config = after(config, frame).map(Step::config).orElse(config);
        }
        if (config.epoch().code() != epoch) {
            throw new InvalidProofException(
                    RejectionReason.WRONG_EPOCH,
                    "the " + noun + " is of " + Epoch.nameOf(epoch) + ", but has no handovers that lead there from "
                            + trusted.epoch() + ": check it with a later configuration");
        }
        return config;
    }

    /**
     * The configuration of an epoch, reached through frames that nobody has verified: each one that does not lead towards the
     * epoch is skipped. Empty if none arrives.
     */
    public Optional<ClusterConfig> reach(ClusterConfig trusted, List<Bytes> offered, long epoch) {
        return Optional.of(approach(trusted, offered, epoch).config())
                .filter(reached -> reached.epoch().code() == epoch);
    }

    /**
     * The keys that have signed a verified state. The first state of an epoch is signed in the handover. Empty if the state needs no
     * signature, because it is the initial one or {@code trusted} names it.
     */
    public List<PublicKey> signers(
            ClusterConfig trusted, List<Bytes> handovers, ClusterConfig config, StableCertificate certificate) {
        return certificate.equals(StableCertificate.ofBegin(config.epoch()))
                ? approach(trusted, handovers, config.epoch().code()).voters()
                : keys(config, certificate);
    }

    private static List<PublicKey> keys(ClusterConfig config, StableCertificate certificate) {
        return certificate.checkpoints().stream()
                .map(vote -> config.replica(vote.message().replica()).key())
                .toList();
    }

    /** The configuration to which one HANDOVER leads; empty if the frame ends another epoch. */
    Optional<ClusterConfig> follow(ClusterConfig trusted, Bytes handover) throws InvalidProofException {
        return after(trusted, handover).map(Step::config);
    }

    /** A configuration, and the keys that have signed the handover to it. */
    private record Step(ClusterConfig config, List<PublicKey> voters) {}

    private Step approach(ClusterConfig trusted, List<Bytes> offered, long epoch) {
        Step step = new Step(trusted, List.of());
        for (Bytes frame : offered) {
            try {
                step = after(step.config(), frame)
                        .filter(next ->
                                !Epoch.isBefore(epoch, next.config().epoch().code()))
                        .orElse(step);
            } catch (InvalidProofException e) {
                // A faulty replica has offered it. A later frame may be the right one.
            }
        }
        return step;
    }

    /** The configuration to which a HANDOVER leads; empty if the frame ends another epoch. */
    private Optional<Step> after(ClusterConfig config, Bytes frame) throws InvalidProofException {
        Envelope envelope = envelope(frame, MessageType.HANDOVER);
        long ended = envelope.membershipEpoch();
        long current = config.epoch().code();
        return Epoch.haveSameNumber(ended, current) && !Epoch.isBefore(ended, current)
                ? Optional.of(next(
                        config,
                        validate(frame, envelope, config).as(Handover.class).message()))
                : Optional.empty();
    }

    private Step next(ClusterConfig ended, Handover handover) throws InvalidProofException {
        StableCertificate end = handover.certificate();
        try {
            return new Step(
                    ended.followedBy(handover.configuration(), end.sequenceNumber(), end.root()), keys(ended, end));
        } catch (ConfigException | IllegalArgumentException e) {
            throw new InvalidProofException(
                    RejectionReason.MALFORMED,
                    "this release cannot read the configuration after " + ended.epoch() + ": check the " + noun
                            + " with the release that the replicas run");
        }
    }

    Envelope envelope(Bytes frame, MessageType type) throws InvalidProofException {
        return Envelope.unverified(frame)
                .filter(envelope -> envelope.type() == type)
                .orElseThrow(() -> new InvalidProofException(
                        RejectionReason.MALFORMED, "the " + noun + " has a malformed " + type));
    }

    private Verified<? extends Message> validate(Bytes frame, Envelope envelope, ClusterConfig config)
            throws InvalidProofException {
        Validation validation = MessageValidator.forProofs(config, new ProofRules(config))
                .validate(frame, new Peer.OfReplica(new ReplicaId(envelope.sender())));
        if (validation instanceof Validation.Rejected rejected) {
            String why = switch (rejected.reason()) {
                case BAD_CERTIFICATE ->
                    "it needs matching CHECKPOINTs of exactly "
                            + config.protocol().quorum(config.n()) + " different replicas";
                case BAD_SIGNATURE -> "a signature does not match its replica's key";
                default -> rejected.detail();
            };
            String what = envelope.type() == MessageType.STABLE ? "certificate" : "handover";
            throw new InvalidProofException(
                    rejected.reason(), "the " + noun + "'s " + what + " is invalid in " + config.epoch() + ": " + why);
        }
        return ((Validation.Accepted) validation).message();
    }
}
