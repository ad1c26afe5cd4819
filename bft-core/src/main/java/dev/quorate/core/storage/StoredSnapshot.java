package dev.quorate.core.storage;

import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Optional;

/** A snapshot in a store. Its chunks are read one at a time, because they may not all fit into memory. */
public interface StoredSnapshot {
    SequenceNumber sequenceNumber();

    /** Returns the certificate as it was stored, which may be empty. */
    Bytes certificate();

    Bytes manifest();

    /** Returns the digests of the chunks, in order. */
    List<Digest> chunkDigests();

    /**
     * Returns whether all chunks were present and of the right length when the store was opened. Their contents are checked
     * later.
     */
    boolean isComplete();

    /**
     * Reads a chunk and checks it against its digest. Returns empty if it is missing or damaged, in which case it must be fetched
     * from peers. Storing a snapshot that contains the chunk repairs the local copy.
     */
    Optional<Bytes> chunk(int index);
}
