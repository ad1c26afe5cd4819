package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;

/**
 * REJOIN: a replica that has lost the record of its votes asks to take part again. It is ordered like a request, and
 * ends the epoch. Signed with the replica's key.
 *
 * @param incarnation in MinBFT the epoch of its new USIG; 1 in PBFT
 * @param replaces unused; 0 except in records stored by earlier releases
 * @param nonce drawn after the restart, {@value #NONCE_BYTES} bytes: distinguishes this REJOIN from the replica's
 *     earlier ones
 * @param usig the identity of its new USIG, as {@link dev.quorate.usig.UsigIdentity#encode} writes it; empty in PBFT
 */
public record Rejoin(ReplicaId replica, long incarnation, long replaces, Bytes nonce, Bytes usig)
        implements ReplicaMessage {
    public static final int NONCE_BYTES = 32;
    /** The longest identity of a USIG. */
    public static final int MAX_USIG_BYTES = 40 << 10;

    public Rejoin {
        if (replaces < 0
                || incarnation <= replaces
                || nonce.length() != NONCE_BYTES
                || usig.length() > MAX_USIG_BYTES) {
            throw new IllegalArgumentException("incarnation " + incarnation + " after " + replaces + ", a nonce of "
                    + nonce.length() + " bytes, a USIG of " + usig.length() + " bytes");
        }
    }

    @Override
    public MessageType type() {
        return MessageType.REJOIN;
    }

    @Override
    public String toString() {
        return "REJOIN of " + replica + ", incarnation " + incarnation;
    }
}
