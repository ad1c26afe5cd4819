package dev.quorate.core.legacy;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.wire.MessageRules;
import java.util.Optional;

/**
 * Releases up to commit {@code 3ca4e206} accepted a HANDOVER in which a faulty replica's CHECKPOINT names streams. They stored it,
 * or its certificate as a STABLE. These rules accept such records, and nothing else.
 */
public final class EarlierHandovers implements MessageRules {
    @Override
    public Optional<RejectionReason> violation(Message message) {
        boolean wasAccepted = (message instanceof Handover handover && namesStreamsAtTheEnd(handover.certificate()))
                || (message instanceof Stable stable && namesStreamsAtTheEnd(stable.certificate()));
        return wasAccepted ? Optional.empty() : Optional.of(RejectionReason.BAD_CERTIFICATE);
    }

    private static boolean namesStreamsAtTheEnd(StableCertificate certificate) {
        return certificate.checkpoints().stream()
                .anyMatch(signed -> signed.message().next().isPresent()
                        && !signed.message().streams().isEmpty());
    }
}
