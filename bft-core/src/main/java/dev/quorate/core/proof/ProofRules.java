package dev.quorate.core.proof;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.quorum.CertificateRules;
import dev.quorate.core.wire.MessageRules;
import java.util.Optional;

/**
 * What a proof demands of its messages, in both protocols: the CHECKPOINTs of a quorum. A quorum has more than {@code f} replicas,
 * so a correct one has computed that state. The state with which an epoch begins needs none, because the configuration names it.
 */
final class ProofRules implements MessageRules {

    private final CertificateRules certificates;
    private final StableCertificate begin;

    ProofRules(ClusterConfig config) {
        this.certificates = new CertificateRules(config);
        this.begin = StableCertificate.ofBegin(config.epoch());
    }

    @Override
    public Optional<RejectionReason> violation(Message message) {
        boolean proves = (message instanceof Handover handover && certificates.proves(handover))
                || (message instanceof Stable stable && proves(stable.certificate()));
        return proves ? Optional.empty() : Optional.of(RejectionReason.BAD_CERTIFICATE);
    }

    private boolean proves(StableCertificate certificate) {
        return certificate.equals(begin)
                ? begin.sequenceNumber().isAfter(SequenceNumber.ZERO)
                : certificates.proves(certificate);
    }
}
