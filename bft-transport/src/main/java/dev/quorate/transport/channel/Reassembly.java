package dev.quorate.transport.channel;

import dev.quorate.core.RejectionReason;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reassembles one message at a time from its pieces. Memory is allocated only for data that has arrived. All pieces but
 * the last must have the same size, so that a peer cannot force many tiny allocations. Not thread-safe.
 */
final class Reassembly {
    private final List<byte[]> pieces = new ArrayList<>();
    private int pieceBytes;
    private int maxMessageBytes;

    /**
     * Sets the bounds, even in the middle of a message.
     *
     * @param pieceBytes the size of every piece but a message's last
     * @param maxMessageBytes the limit for a whole message; reassembly is disabled unless it exceeds a piece
     */
    void allow(int pieceBytes, int maxMessageBytes) {
        this.pieceBytes = pieceBytes;
        this.maxMessageBytes = maxMessageBytes;
    }

    /** Whether the peer may send messages in pieces at all. */
    boolean isAllowed() {
        return maxMessageBytes > pieceBytes;
    }

    private long size() {
        return (long) pieces.size() * pieceBytes;
    }

    /** Returns a refusal if the next piece's length is invalid. */
    Optional<Refusal> refusal(int length, boolean last) {
        if (size() + length > maxMessageBytes) {
            return Optional.of(new Refusal(
                    RejectionReason.OVERSIZE, "the pieces of a message exceed " + maxMessageBytes + " bytes"));
        }
        boolean fits = last ? length > 0 && !pieces.isEmpty() : length == pieceBytes;
        return fits
                ? Optional.empty()
                : Optional.of(new Refusal(
                        RejectionReason.MALFORMED,
                        "a piece of " + length + " bytes where one of " + pieceBytes + " should be"));
    }

    /** Adds a piece that has passed {@link #refusal}. Returns the message if it is complete. */
    Optional<Bytes> add(byte[] piece, boolean last) {
        pieces.add(piece);
        if (!last) {
            return Optional.empty();
        }
        ByteBuffer message = ByteBuffer.allocate((pieces.size() - 1) * pieceBytes + piece.length);
        pieces.forEach(message::put);
        pieces.clear();
        return Optional.of(Bytes.wrap(message.array()));
    }

    /** Discards the incomplete message. */
    void clear() {
        pieces.clear();
    }
}
