package dev.quorate.core.message;

import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;

/**
 * Proof that a checkpoint is stable: CHECKPOINTs of a certificate quorum for the same state.
 *
 * @param checkpoints in the order of their replicas' ids. An epoch's initial state needs no proof within that epoch:
 *     see {@link #ofBegin}
 */
public record StableCertificate(List<Signed<Checkpoint>> checkpoints) {
    /** The placeholder certificate for the state before the first batch. */
    public static final StableCertificate INITIAL = new StableCertificate(List.of());

    /**
     * The placeholder certificate for an epoch's initial state: {@link #INITIAL} in the first epoch, and one unsigned
     * CHECKPOINT in later ones. It follows from the configuration, so it proves nothing, and no other certificate has
     * this form.
     */
    public static StableCertificate ofBegin(Epoch epoch) {
        return epoch.isFirst()
                ? INITIAL
                : new StableCertificate(List.of(
                        new Signed<>(new Checkpoint(new ReplicaId(0), epoch.begin(), epoch.state()), Bytes.EMPTY)));
    }

    public StableCertificate {
        checkpoints = List.copyOf(checkpoints);
    }

    public SequenceNumber sequenceNumber() {
        return checkpoints.isEmpty()
                ? SequenceNumber.ZERO
                : checkpoints.get(0).message().sequenceNumber();
    }

    /** The root of the state; throws for the initial one, which has none. */
    public Digest root() {
        return checkpoints.get(0).message().root();
    }

    /** This certificate with no more than {@code count} signers. */
    public StableCertificate withSigners(int count) {
        return new StableCertificate(checkpoints.stream().limit(count).toList());
    }

    @Override
    public String toString() {
        return "stable " + sequenceNumber();
    }

    /** Whether an epoch ends here. The state may then be migrated already, so it counts as the first of the next epoch. */
    public boolean endsEpoch() {
        return !checkpoints.isEmpty() && checkpoints.get(0).message().next().isPresent();
    }
}
