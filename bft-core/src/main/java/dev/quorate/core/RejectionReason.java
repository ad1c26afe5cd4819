package dev.quorate.core;

/** Why incoming data was rejected. Each rejection is counted, and logged at a bounded rate, but has no other effect. */
public enum RejectionReason {
    /** Not in the wire format: damaged or truncated, or with unknown fields, too many elements or an index out of range. */
    MALFORMED,
    /** Larger than the limit for its type; refused before anything is allocated for it. */
    OVERSIZE,
    /** A message type that this version does not know. */
    UNKNOWN_TYPE,
    /** Intended for another cluster. */
    FOREIGN_CLUSTER,
    /** From another epoch of this cluster. */
    WRONG_EPOCH,
    /** The sender is not in the cluster configuration. */
    UNKNOWN_SENDER,
    /** An unsigned message that names somebody other than the peer at the end of the channel. */
    WRONG_SENDER,
    /** A message type that this kind of peer may not send. */
    NOT_PERMITTED,
    /** The signature does not verify. */
    BAD_SIGNATURE,
    /** A batch that holds a request which its client did not sign. */
    FORGED_REQUEST,
    /** The digest does not match its content, or contradicts the accepted one. */
    WRONG_DIGEST,
    /** A message that only a view's primary may send, from another replica; or the reverse. */
    NOT_PRIMARY,
    /** A certificate that does not prove its claim: too few, repeated or contradicting messages. */
    BAD_CERTIFICATE,
    /** A NEW-VIEW whose proposals do not follow from its VIEW-CHANGEs. */
    WRONG_OUTCOME,
    /** A message of a view that is not the current one. */
    WRONG_VIEW,
    /** A sequence number outside the window {@code (h, h+L]}. */
    OUT_OF_WINDOW,
    /** The sender has already cast the same vote. */
    DUPLICATE,
    /** The sender has already cast a different vote: proof that it is faulty. */
    CONFLICTING,
    /** A proposal whose time is too far from this replica's clock, or whose prediction the service refuses. */
    UNACCEPTABLE_VALUES,
    /** A response that was never requested, or is no longer awaited. */
    UNEXPECTED,
    /** The sender has exceeded its in-flight quota. */
    QUOTA_EXCEEDED
}
