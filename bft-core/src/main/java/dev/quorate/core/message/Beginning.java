package dev.quorate.core.message;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The beginning of a view of MinBFT.
 *
 * @param low the stable checkpoint after which the view's proposals begin
 * @param digests the batches that have to be proposed again at the positions that follow, without a gap
 * @param newView the counter of the NEW-VIEW: a PREPARE with a lower one does not belong to the view
 */
public record Beginning(View view, SequenceNumber low, List<Digest> digests, long newView) {
    public Beginning {
        digests = List.copyOf(digests);
    }

    /** The beginning of a view that needs no NEW-VIEW. */
    public Beginning(View view, SequenceNumber low, List<Digest> digests) {
        this(view, low, digests, 0);
    }

    /** The last position at which a batch must be proposed again. */
    public SequenceNumber high() {
        return low.plus(digests.size());
    }

    /** Whether a batch may be proposed at {@code at} in this view. */
    public boolean allows(SequenceNumber at, Digest digest) {
        return at.isAfter(low) && (at.isAfter(high()) || digest.equals(demanded(at)));
    }

    /** The digest of the batch that must be proposed at a position up to {@link #high}. */
    public Digest demanded(SequenceNumber at) {
        return digests.get((int) (at.value() - low.value() - 1));
    }

    /** The digest of all fields, which an ACCEPT signs. */
    public Digest digest() {
        ByteBuffer all = ByteBuffer.allocate(3 * Long.BYTES + digests.size() * Digest.LENGTH)
                .putLong(view.number())
                .putLong(low.value())
                .putLong(newView);
        digests.forEach(digest -> all.put(digest.toArray()));
        return Digest.sha256(all.array());
    }
}
