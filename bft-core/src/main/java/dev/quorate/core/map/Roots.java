package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The roots of all trees in an engine. Every stored node can be reached from one of them, also after a crash, because they are
 * written in the same atomic write as the nodes. Not thread-safe.
 *
 * <p>They are one record: the version (1); for each root its status (1), position (8) and id; and the SHA-256 of all that.
 */
final class Roots {
    private static final Bytes KEY = Bytes.wrap(new byte[] {'r'});
    private static final byte VERSION = 1;
    private static final int ROOT_BYTES = 1 + Long.BYTES + NodeId.BYTES;

    enum Status {
        /** The tree of a checkpoint. All its nodes are stored. */
        WHOLE('w'),
        /** A tree that was written between checkpoints. All its nodes are stored. */
        SPILLED('s'),
        /** The tree is being fetched, or was until a newer one took its place. */
        PARTIAL('p'),
        /** Nobody needs the tree any more, and some of its nodes may be deleted already. */
        RELEASED('r');

        private final byte code;

        Status(char code) {
            this.code = (byte) code;
        }

        private static Status of(byte code) {
            return Arrays.stream(values())
                    .filter(status -> status.code == code)
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** The map at a position. A replica that has diverged may have two there. */
    record Root(SequenceNumber at, NodeId id) {}

    private final Map<Root, Status> all = new LinkedHashMap<>();

    /** Replaces the roots by those in the engine. */
    void read(StateEngine engine) throws StoreException {
        all.clear();
        Optional<Bytes> record = engine.get(KEY);
        if (record.isEmpty()) {
            return;
        }
        int length = record.get().length() - Digest.LENGTH;
        Bytes body = Bytes.wrap(record.get().unsafeArray(), 0, Math.max(0, length));
        if (length < 1 || !Digest.sha256(body).toBytes().equals(record.get().last(Digest.LENGTH))) {
            throw NodeTable.damaged("the list of roots does not match its digest");
        }
        ByteBuffer in = body.unsafeBuffer();
        if (in.get() != VERSION) {
            throw new StoreException(
                    StoreException.Reason.UNKNOWN_VERSION,
                    "a later release of Quorate wrote the map in this store: start that release");
        }
        while (in.hasRemaining()) {
            Status status = Status.of(in.get());
            all.put(new Root(new SequenceNumber(in.getLong()), NodeId.read(in)), status);
        }
    }

    /** The write that stores the roots as they are now. */
    StateEngine.Change change() {
        ByteBuffer out = ByteBuffer.allocate(1 + all.size() * ROOT_BYTES + Digest.LENGTH);
        out.put(VERSION);
        all.forEach((root, status) ->
                root.id().write(out.put(status.code).putLong(root.at().value())));
        out.put(Digest.sha256(Bytes.wrap(out.array(), 0, out.position())).toArray());
        return StateEngine.Change.put(KEY, Bytes.wrap(out.array()));
    }

    void put(Root root, Status status) {
        all.put(root, status);
    }

    void remove(Root root) {
        all.remove(root);
    }

    /** Adds a spilled tree, unless it is there as that of a checkpoint. A partial one is complete now, and has to be pinned. */
    void putSpilled(Root root) {
        all.merge(root, Status.SPILLED, (before, spilled) -> before == Status.WHOLE ? before : spilled);
    }

    boolean isWhole(Root root) {
        return all.get(root) == Status.WHOLE;
    }

    /** In the order in which they were added; a copy. */
    List<Root> with(Status... statuses) {
        List<Status> wanted = List.of(statuses);
        return all.keySet().stream()
                .filter(root -> wanted.contains(all.get(root)))
                .toList();
    }
}
