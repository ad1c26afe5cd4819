package dev.quorate.core.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.quorum.CertificateRules;
import dev.quorate.core.wire.MessageRules;
import java.util.Optional;

/**
 * Replicas may send clients only answers and HANDOVERs. Anything else is refused before a signature in it is verified.
 */
public final class ClientRules implements MessageRules {
    private final CertificateRules certificates;

    public ClientRules(ClusterConfig config) {
        this.certificates = new CertificateRules(config);
    }

    @Override
    public Optional<RejectionReason> violation(Message message) {
        if (message instanceof Handover handover) {
            return certificates.proves(handover) ? Optional.empty() : Optional.of(RejectionReason.BAD_CERTIFICATE);
        }
        return message.type().isForClients() ? Optional.empty() : Optional.of(RejectionReason.NOT_PERMITTED);
    }
}
