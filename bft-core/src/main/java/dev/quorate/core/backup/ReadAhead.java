package dev.quorate.core.backup;

import dev.quorate.core.map.NodeId;
import dev.quorate.core.map.NodeImport;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Lets the parts of a state arrive in any order, although the file needs them in its own. It lists the known pieces in the file's
 * order. A node that arrives adds its children behind itself, and the first pieces are written as soon as they are there.
 *
 * <p>Bound: only the pieces in the first {@value #WINDOW_BYTES} bytes of the list are asked for. Children can push pieces out of
 * that window, at most one window for each level of the map.
 */
final class ReadAhead {
    private static final int WINDOW_BYTES = 8 << 20;

    /** A part of the image, or a node of the map. */
    private static final class Piece {
        /** Null for a part of the image. */
        private final NodeId node;

        private final int imagePart;
        private final Predicate<Bytes> matches;
        private boolean isAsked;
        private Bytes content;
        private Piece next;

        private Piece(int imagePart, Predicate<Bytes> matches) {
            this.node = null;
            this.imagePart = imagePart;
            this.matches = matches;
        }

        private Piece(NodeId node) {
            this.node = node;
            this.imagePart = 0;
            this.matches = node::matches;
        }

        private int cost() {
            return node == null ? StateImage.CHUNK_BYTES : NodeImport.cost(node);
        }
    }

    /** What one message asks for: one part of the image, or several nodes. */
    static final class Part {
        private final List<Piece> pieces = new ArrayList<>();
        private int bytes;

        int imagePart() {
            return pieces.get(0).imagePart;
        }

        List<NodeId> nodes() {
            return pieces.get(0).node == null
                    ? List.of()
                    : pieces.stream().map(piece -> piece.node).toList();
        }

        /** The length of the answer; for a part of the image, that of the longest chunk. */
        int bytes() {
            return bytes;
        }

        private boolean add(Piece piece) {
            int length = piece.node == null ? StateImage.CHUNK_BYTES : piece.node.length();
            boolean fits = pieces.isEmpty()
                    || (pieces.size() < FetchState.MAX_NODES && bytes + length <= StateImage.CHUNK_BYTES);
            if (fits) {
                pieces.add(piece);
                bytes += length;
                piece.isAsked = true;
            }
            return fits;
        }
    }

    private final BackupWriter writer;
    private Piece first;
    private int imageParts;

    ReadAhead(BackupWriter writer) {
        this.writer = writer;
        refill();
    }

    /** Whether the whole state is written. */
    boolean isComplete() {
        return first == null;
    }

    /** The first pieces in the window that are in no part yet. The caller has to fetch them. */
    Optional<Part> nextPart() {
        Part part = new Part();
        long cost = 0;
        for (Piece piece = first; piece != null && cost < WINDOW_BYTES; piece = piece.next) {
            if (!piece.isAsked && !part.add(piece)) {
                break;
            }
            cost += piece.cost();
        }
        return part.pieces.isEmpty() ? Optional.empty() : Optional.of(part);
    }

    /** Takes the answer for a part, once. Returns false, and takes nothing, if any of it is wrong. */
    boolean accept(Part part, Bytes answer) throws IOException {
        List<Bytes> contents = split(part, answer);
        for (int i = 0; i < part.pieces.size(); i++) {
            if (contents.isEmpty() || !part.pieces.get(i).matches.test(contents.get(i))) {
                return false;
            }
        }
        for (int i = 0; i < contents.size(); i++) {
            fill(part.pieces.get(i), contents.get(i));
        }
        for (; first != null && first.content != null; first = first.next) {
            writer.part(first.content);
        }
        refill();
        return true;
    }

    /** One content for each piece; none if the lengths do not add up. */
    private static List<Bytes> split(Part part, Bytes answer) {
        if (part.pieces.get(0).node == null) {
            return List.of(answer);
        }
        List<Bytes> contents = new ArrayList<>();
        if (answer.length() == part.bytes) {
            byte[] all = answer.unsafeArray();
            int offset = 0;
            for (Piece piece : part.pieces) {
                contents.add(Bytes.wrap(all, offset, piece.node.length()).compact());
                offset += piece.node.length();
            }
        }
        return List.copyOf(contents);
    }

    private static void fill(Piece piece, Bytes content) throws IOException {
        piece.content = content;
        if (piece.node != null) {
            List<NodeId> children = StateParts.children(content);
            for (int i = children.size() - 1; i >= 0; i--) {
                Piece child = new Piece(children.get(i));
                child.next = piece.next;
                piece.next = child;
            }
        }
    }

    /** Once all known pieces are written, those name the next ones: the top, the pages, the chunks, and the map's root. */
    private void refill() {
        if (first != null) {
            return;
        }
        StateParts state = writer.state();
        if (state.lacksTop()) {
            first = new Piece(imageParts++, state::isTop);
        } else if (state.lacksImage()) {
            List<Digest> digests = state.nextDigests();
            for (int i = digests.size() - 1; i >= 0; i--) {
                Digest digest = digests.get(i);
                Piece piece = new Piece(
                        imageParts + i, content -> Digest.sha256(content).equals(digest));
                piece.next = first;
                first = piece;
            }
            imageParts += digests.size();
        } else {
            first = state.nextNode().map(Piece::new).orElse(null);
        }
    }
}
