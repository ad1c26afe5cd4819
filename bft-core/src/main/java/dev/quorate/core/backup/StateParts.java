package dev.quorate.core.backup;

import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.Node;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.state.Manifest;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Verifies the parts of one state in the order of a backup. The parts so far name the next one by its digest, so a state that is
 * complete here has no wrong, missing or extra part.
 *
 * <p>Bound: the manifest, and the children of one node on each level of the map.
 */
final class StateParts {
    /** What a node takes for an entry, beside its key and value. */
    private static final int ENTRY_BYTES = 8;

    private final StableCertificate certificate;
    private final ByteArrayOutputStream pages = new ByteArrayOutputStream();
    private final Deque<Digest> missingPages = new ArrayDeque<>();
    private final Deque<Digest> missingChunks = new ArrayDeque<>();
    private final Deque<NodeId> missingNodes = new ArrayDeque<>();

    private boolean lacksTop;
    private Optional<Bytes> manifest = Optional.empty();
    private Optional<MapRoot> map = Optional.empty();

    StateParts(StableCertificate certificate) {
        this.certificate = certificate;
        this.lacksTop = !certificate.equals(StableCertificate.INITIAL);
    }

    boolean lacksTop() {
        return lacksTop;
    }

    /** Whether this is the first part. */
    boolean isTop(Bytes part) {
        return Manifest.root(certificate.sequenceNumber(), part).equals(certificate.root());
    }

    /** The digests of the pages that are missing, or else of the chunks. */
    List<Digest> nextDigests() {
        return List.copyOf(missingPages.isEmpty() ? missingChunks : missingPages);
    }

    /** About how long the state is, as far as its first parts tell. */
    long expectedBytes() {
        return manifest.map(whole -> whole.unsafeBuffer().getLong()).orElse(0L)
                + map.map(root -> root.bytes() + ENTRY_BYTES * root.size()).orElse(0L);
    }

    boolean lacksManifest() {
        return lacksTop || !missingPages.isEmpty();
    }

    boolean lacksImage() {
        return lacksManifest() || !missingChunks.isEmpty();
    }

    boolean isComplete() {
        return !lacksImage() && missingNodes.isEmpty();
    }

    /** Empty as long as it is missing, and at position 0. */
    Optional<Bytes> manifest() {
        return manifest;
    }

    Optional<MapRoot> map() {
        return map;
    }

    /** The node that comes next, once the image is there. */
    Optional<NodeId> nextNode() {
        return Optional.ofNullable(missingNodes.peek());
    }

    /** Takes the next part. */
    void accept(Bytes part) throws InvalidBackupException {
        if (lacksTop) {
            acceptTop(part);
        } else if (!missingPages.isEmpty()) {
            require(Digest.sha256(part).equals(missingPages.poll()), "a page of the manifest");
            pages.writeBytes(part.unsafeArray());
            if (missingPages.isEmpty()) {
                acceptManifest(Bytes.wrap(pages.toByteArray()));
            }
        } else if (!missingChunks.isEmpty()) {
            require(Digest.sha256(part).equals(missingChunks.poll()), "a chunk");
        } else {
            require(!missingNodes.isEmpty() && missingNodes.pop().matches(part), "a node of the map");
            List<NodeId> children = children(part);
            for (int i = children.size() - 1; i >= 0; i--) {
                missingNodes.push(children.get(i));
            }
        }
    }

    private void acceptTop(Bytes part) throws InvalidBackupException {
        require(isTop(part), "the manifest");
        lacksTop = false;
        map = Manifest.mapOf(part);
        map.ifPresent(root -> missingNodes.push(root.node()));
        Bytes top = Manifest.withoutMap(part);
        Manifest.pageDigests(top).ifPresent(missingPages::addAll);
        if (missingPages.isEmpty()) {
            acceptManifest(top);
        }
    }

    private void acceptManifest(Bytes whole) throws InvalidBackupException {
        missingChunks.addAll(Manifest.chunkDigests(whole).orElseThrow(StateParts::malformed));
        manifest = Optional.of(whole);
    }

    static List<NodeId> children(Bytes node) throws InvalidBackupException {
        try {
            return Node.parse(node).childIds();
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw malformed();
        }
    }

    /** Only a quorum of faulty replicas signs such a state. */
    private static InvalidBackupException malformed() {
        return new InvalidBackupException("the state that the replicas have signed is malformed");
    }

    private static void require(boolean matches, String part) throws InvalidBackupException {
        if (!matches) {
            throw new InvalidBackupException(
                    "the backup's state is not the one that the replicas have signed: " + part + " differs");
        }
    }
}
