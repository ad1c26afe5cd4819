package dev.quorate.core.backup;

import dev.quorate.core.Backup;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.files.UserFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads a backup in one pass: {@link #readImage}, {@link #nextNode} and {@link #finish}, in this order. Each verifies and skips
 * what the caller has not read before it. All that they return is verified, but the file is known to be whole only when {@code
 * finish} has returned. Every refusal is an {@link InvalidBackupException}. Not thread-safe.
 */
public final class BackupReader {
    /** A node of the map. */
    public record MapNode(NodeId id, Bytes content) {}

    private final RecordInput in;
    private final BackupHead head;
    private final boolean isConfigProven;
    private final StateParts state;

    /** Null until {@link #finish} has read it. */
    private Tail tail;

    /** Reads and verifies the head. The caller closes {@code stream}. */
    public BackupReader(InputStream stream, Trust trust) throws IOException {
        in = new RecordInput(stream);
        head = HeadRecords.read(in);
        isConfigProven = trust.provesConfig(head);
        state = new StateParts(head.certificate());
    }

    /** Reads and verifies a whole file, and keeps nothing of it. */
    public static Backup verify(Path file, Trust trust) throws IOException {
        try (InputStream stream = UserFiles.open(file)) {
            return verify(stream, trust);
        }
    }

    /** Reads and verifies a backup from a stream, which the caller closes. */
    public static Backup verify(InputStream stream, Trust trust) throws IOException {
        BackupReader reader = new BackupReader(stream, trust);
        return reader.finish(new Tails(trust));
    }

    public BackupHead head() {
        return head;
    }

    /** Whether the head's configuration is proven, and not only its state: see {@link Trust}. */
    public boolean isConfigProven() {
        return isConfigProven;
    }

    /** Reads the image onto the heap, as a replica holds it; empty at position 0. To be called first, and once. */
    public Optional<StateImage> readImage() throws IOException {
        while (state.lacksManifest()) {
            nextPart();
        }
        List<Bytes> chunks = new ArrayList<>();
        while (state.lacksImage()) {
            chunks.add(nextPart());
        }
        return state.manifest().map(manifest -> StateImage.of(manifest, chunks).with(state.map()));
    }

    /** The next node: each comes before its children, and these from left to right. Empty when the map is complete. */
    public Optional<MapNode> nextNode() throws IOException {
        while (state.lacksImage()) {
            nextPart();
        }
        Optional<NodeId> id = state.nextNode();
        return id.isEmpty() ? Optional.empty() : Optional.of(new MapNode(id.get(), nextPart()));
    }

    /** Verifies the tail with {@code tails}, and the end mark. */
    public Backup finish(Tails tails) throws IOException {
        while (!state.isComplete()) {
            nextPart();
        }
        tail = tails.read(head, () -> in.next(RecordKind.TAIL));
        Bytes end = in.require(RecordKind.END);
        if (end.length() != RecordKind.END.maxBytes()
                || !end.last(Digest.LENGTH).equals(in.beforeEnd().toBytes())) {
            throw new InvalidBackupException(
                    "the backup does not match the digest in its end mark: records were dropped, added or changed");
        }
        in.requireEndOfFile();
        long claimed = end.unsafeBuffer().getLong();
        SequenceNumber proven = tail.end(head.checkpoint());
        if (claimed != proven.value()) {
            throw new InvalidBackupException("the backup's end mark claims position " + claimed
                    + ", but its content proves position " + proven.value());
        }
        return head.describe(isConfigProven, proven, state, in.position(), in.digest());
    }

    /** After {@link #finish}. */
    Tail tail() {
        return tail;
    }

    /** Where the content of the node that was read last begins in the file. */
    long offsetOf(MapNode last) {
        return in.position() - Integer.BYTES - last.content().length();
    }

    private Bytes nextPart() throws IOException {
        Bytes part = in.require(RecordKind.STATE);
        state.accept(part);
        return part;
    }
}
