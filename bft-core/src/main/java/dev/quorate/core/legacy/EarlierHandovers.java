package dev.quorate.core.legacy;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.wire.MessageRules;
import java.util.Optional;

/**
 * Releases up to the levels version took the certificate out of a HANDOVER even if a faulty replica's CHECKPOINT in it names
 * streams. They stored it in a STABLE, a VIEW-CHANGE or a NEW-VIEW, which the streams may make longer than its type allows.
 * These rules accept such records, and nothing else.
 */
public final class EarlierHandovers implements MessageRules {
    @Override
    public Optional<RejectionReason> violation(Message message) {
        boolean wasAccepted = (message instanceof ViewChange left && namesStreamsAtTheEnd(left.stable()))
                || (message instanceof NewView begun
                        && begun.viewChanges().stream()
                                .anyMatch(quoted ->
                                        namesStreamsAtTheEnd(quoted.message().stable())))
                || (message instanceof Stable stable && namesStreamsAtTheEnd(stable.certificate()));
        return wasAccepted ? Optional.empty() : Optional.of(RejectionReason.BAD_CERTIFICATE);
    }

    private static boolean namesStreamsAtTheEnd(StableCertificate certificate) {
        return certificate.checkpoints().stream()
                .anyMatch(signed -> signed.message().next().isPresent()
                        && !signed.message().streams().isEmpty());
    }
}
