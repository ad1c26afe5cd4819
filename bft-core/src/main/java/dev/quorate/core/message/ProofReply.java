package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;

/**
 * PROOF-REPLY: the answer to a {@link FetchProof}.
 *
 * @param result the replica's key changes, which are not verified yet; or a refusal with its reason
 */
public record ProofReply(ReplicaId replica, RequestId fetch, Result result) implements ReplicaMessage {

    /** The longest reason for a refusal. */
    public static final int MAX_REASON_BYTES = 1024;

    public ProofReply {
        if (result.outcome() == Result.Outcome.REFUSED && result.value().length() > MAX_REASON_BYTES) {
            throw new IllegalArgumentException("a reason of " + result.value().length() + " bytes");
        }
    }

    @Override
    public MessageType type() {
        return MessageType.PROOF_REPLY;
    }
}
