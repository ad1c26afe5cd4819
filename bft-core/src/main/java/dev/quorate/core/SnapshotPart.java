package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A section of a service's state that successive snapshots can share. A service that reuses its unchanged parts pays only for
 * what has changed, because a part is hashed once, on creation, and held in memory once. Immutable and thread-safe.
 *
 * <p>The division into parts is itself state: every replica, including a restored one, must divide equal states identically. The
 * division must therefore follow from the operations, or be written to the snapshot.
 *
 * <p>Each part costs a file and 32 bytes in the state's manifest, so a few tens of kilobytes is a good size. Beyond the first
 * million parts and pieces, the rest of a state is written as if it had no parts.
 */
public final class SnapshotPart {
    /** Longer parts are cut into pieces of this size, in bytes. */
    public static final int MAX_PIECE_BYTES = 256 << 10;

    /** Replaced by others that are equal, never by different ones: it does not matter which of them a thread sees. */
    private volatile List<Bytes> pieces;

    private volatile boolean shared;

    private final List<Digest> digests;

    private SnapshotPart(List<Bytes> pieces) {
        this.pieces = List.copyOf(pieces);
        this.digests = pieces.stream().map(Digest::sha256).toList();
    }

    /** Creates a part with a copy of {@code content}, which may have any length. */
    public static SnapshotPart of(byte[] content) {
        List<Bytes> pieces = new ArrayList<>();
        for (int at = 0; at < content.length; at += MAX_PIECE_BYTES) {
            int end = (int) Math.min(content.length, (long) at + MAX_PIECE_BYTES);
            pieces.add(Bytes.wrap(Arrays.copyOfRange(content, at, end)));
        }
        return new SnapshotPart(pieces);
    }

    /** Creates a part with the given content, which is not copied if it fits into one piece. */
    public static SnapshotPart of(Bytes content) {
        boolean isPiece = !content.isEmpty() && content.length() <= MAX_PIECE_BYTES;
        return isPiece ? new SnapshotPart(List.of(content)) : of(content.unsafeArray());
    }

    /** Returns the content in pieces, none empty and none longer than {@link #MAX_PIECE_BYTES}. */
    public List<Bytes> pieces() {
        return pieces;
    }

    /** Returns the SHA-256 of each piece. */
    public List<Digest> digests() {
        return digests;
    }

    /**
     * Shares memory with equal pieces that already exist. Called by the replica, which holds the state that it was
     * restored from. Only the first call does anything, since from then on the part's pieces are the ones that the
     * replica holds.
     *
     * @param known returns the piece with a given digest, or null if there is none
     */
    public void share(Function<Digest, @Nullable Bytes> known) {
        if (shared) {
            return;
        }
        List<Bytes> own = pieces;
        List<Bytes> held = new ArrayList<>();
        for (int i = 0; i < own.size(); i++) {
            Bytes equal = known.apply(digests.get(i));
            held.add(equal == null ? own.get(i) : equal);
        }
        pieces = List.copyOf(held);
        shared = true;
    }
}
