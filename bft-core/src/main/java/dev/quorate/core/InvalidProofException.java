package dev.quorate.core;

/** A {@link StateProof} or a receipt was refused. The message says why, and holds no text from the proof. */
public final class InvalidProofException extends Exception {

    private static final long serialVersionUID = 1;

    private final RejectionReason reason;

    public InvalidProofException(RejectionReason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** The kind of fault. With {@link RejectionReason#WRONG_EPOCH}, the proof may be valid for another configuration of the cluster. */
    public RejectionReason reason() {
        return reason;
    }
}
