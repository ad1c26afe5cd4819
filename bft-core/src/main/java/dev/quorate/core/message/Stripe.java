package dev.quorate.core.message;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.crypto.Bytes;

/**
 * One backup's part of an erasure-coded proposal, signed by the primary (docs/internals/stripes.md).
 *
 * @param proposalBytes the length of the proposal's frame
 * @param index from 0 for the backup that follows the primary
 */
public record Stripe(
        ReplicaId replica, View view, SequenceNumber sequenceNumber, int proposalBytes, int index, Bytes data)
        implements ReplicaMessage {
    public Stripe {
        if (proposalBytes <= 0 || index < 0) {
            throw new IllegalArgumentException("stripe " + index + " of " + proposalBytes + " bytes");
        }
    }

    /** Whether a proposal of this length is striped. That gains nothing if each stripe would be a whole copy. */
    public static boolean isUsedFor(int proposalBytes, ClusterConfig config) {
        int least = config.limits().get(Limit.STRIPE_BYTES);
        return least > 0
                && proposalBytes >= least
                && proposalBytes <= config.limits().maxProposalBytes()
                && needed(config) > 1;
    }

    /** How many stripes restore a proposal. Those of the correct backups are always enough. */
    public static int needed(ClusterConfig config) {
        return config.n() - 1 - config.f();
    }

    /** The length of each stripe's data. */
    public static int dataBytes(int proposalBytes, int needed) {
        return (proposalBytes - 1) / needed + 1;
    }

    /** The backup that passes this stripe on. */
    public ReplicaId relay(int n) {
        return new ReplicaId((replica.value() + 1 + index) % n);
    }

    @Override
    public MessageType type() {
        return MessageType.STRIPE;
    }
}
