package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.legacy.EarlierHandovers;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType.Proof;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.wire.Drafts;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Pasts;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UniqueIdentifier;
import java.util.Optional;

/**
 * Reads a replica's log records in the context of its current epoch. The log may also hold records of earlier epochs.
 */
record RecordReader(Membership membership, MessageValidator validator) {
    /**
     * Returns the message in a record, or empty for a draft. A record of an earlier epoch is no longer binding, but if
     * this replica's USIG certified it, it still occupies its counter value and is read as a PAST.
     *
     * @throws StoreException if this replica cannot have written the record under this configuration
     */
    Optional<Verified<? extends Message>> read(Bytes record) throws StoreException {
        if (Drafts.isDraft(record)) {
            return Optional.empty();
        } else if (isOfEarlierEpoch(record)) {
            return ownPast(record);
        }
        Validation validation = validate(record);
        if (validation instanceof Validation.Accepted accepted) {
            return Optional.of(accepted.message());
        } else if (validator.forOwnRecords(new EarlierHandovers()).validate(record, self())
                instanceof Validation.Accepted earlier) {
            return Optional.of(earlier.message());
        }
        throw new StoreException(
                StoreException.Reason.FOREIGN,
                "the store has a record that is not valid in this cluster: " + validation
                        + ". Has the cluster's configuration been changed?");
    }

    /**
     * Returns the UI in a record if this replica's USIG issued it. The replica may have had a different id in an
     * earlier epoch.
     */
    Optional<UniqueIdentifier> ownUi(Bytes record) {
        return isOfEarlierEpoch(record) ? ownPast(record).map(Verified::ui) : Envelope.uiOf(record, membership.self());
    }

    private boolean isOfEarlierEpoch(Bytes record) {
        Epoch epoch = membership.config().epoch();
        return !epoch.isFirst()
                && Envelope.unverified(record)
                        .filter(envelope -> Epoch.isBefore(envelope.membershipEpoch(), epoch.code()))
                        .isPresent();
    }

    private Optional<Verified<? extends Message>> ownPast(Bytes record) {
        ClusterConfig config = membership.config();
        return Envelope.unverified(record)
                .filter(envelope ->
                        envelope.type().proof() == Proof.UI && config.usig().isPresent())
                .map(envelope -> validate(
                        Pasts.of(envelope, membership.self(), config.epoch().code())))
                .filter(Validation.Accepted.class::isInstance)
                .map(accepted -> ((Validation.Accepted) accepted).message());
    }

    private Validation validate(Bytes frame) {
        return validator.validate(frame, self());
    }

    private Peer self() {
        return new Peer.OfReplica(membership.self());
    }
}
