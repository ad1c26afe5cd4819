package dev.quorate.core;

/** Thrown if a {@link StateProof} or a receipt is rejected. The message says why, without quoting the proof. */
public final class InvalidProofException extends Exception {

    private static final long serialVersionUID = 1;

    private final RejectionReason reason;

    public InvalidProofException(RejectionReason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /**
     * Returns the reason for the rejection. With {@link RejectionReason#WRONG_EPOCH}, the proof may be valid for another
     * configuration of the cluster.
     */
    public RejectionReason reason() {
        return reason;
    }
}
