package dev.quorate.objects.table;

import com.google.protobuf.CodedInputStream;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.Codec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * How far an index has got, as the map stores it. An index has a state from its map's first row on, until it has been erased.
 *
 * @param done how many rows the backfill has passed, or how many entries have been erased
 * @param rows how many rows the map had when the steps began
 * @param next the first of the map's keys that the backfill has yet to index. Until then, writes leave them to it
 * @param end where those keys end
 * @param obstacles the map's keys at which the backfill has stopped: two that share a unique key, or one that cannot be indexed
 */
public record IndexState(
        Phase phase, String declaration, long done, long rows, Bytes next, Bytes end, List<Bytes> obstacles) {
    public enum Phase {
        COMPLETE,
        FILLING,
        ERASING
    }

    /** A phase is stored as its place in this list. */
    private static final List<Phase> PHASES = List.of(Phase.COMPLETE, Phase.FILLING, Phase.ERASING);

    static IndexState of(Phase phase, String declaration, long rows) {
        return new IndexState(phase, declaration, 0, rows, Bytes.EMPTY, Bytes.EMPTY, List.of());
    }

    IndexState at(long passed, Bytes first, List<Bytes> stoppedAt) {
        return new IndexState(phase, declaration, passed, rows, first, end, stoppedAt);
    }

    public String name() {
        return declaration.split(" ", 2)[0];
    }

    /** Whether the index reflects the row with this key of the map. */
    boolean covers(Bytes at) {
        return at.compareTo(next) < 0 || at.compareTo(end) >= 0;
    }

    /** Shows neither the map's keys nor its size. */
    IndexState forAnyone() {
        return new IndexState(
                phase,
                declaration,
                percent(),
                100,
                Bytes.EMPTY,
                Bytes.EMPTY,
                Collections.nCopies(obstacles.size(), Bytes.EMPTY));
    }

    private long percent() {
        return Math.min(99, 100 * done / Math.max(1, rows));
    }

    /** For people. It is part of refusals, so it must not change. */
    public String progress() {
        return switch (phase) {
            case COMPLETE -> "is complete";
            case ERASING -> "is being erased: " + percent() + " %";
            case FILLING ->
                obstacles.isEmpty()
                        ? "is being filled: " + percent() + " %"
                        : "has stopped after " + percent() + " %, at "
                                + (obstacles.size() == 1
                                        ? "a row for which its function fails"
                                        : "two rows with one key");
        };
    }

    Bytes encode() {
        return Bytes.wrap(Codec.bytesOf(out -> {
            out.writeUInt32NoTag(PHASES.indexOf(phase));
            out.writeStringNoTag(declaration);
            out.writeUInt64NoTag(done);
            out.writeUInt64NoTag(rows);
            out.writeByteArrayNoTag(next.unsafeArray());
            out.writeByteArrayNoTag(end.unsafeArray());
            for (Bytes key : obstacles) {
                out.writeByteArrayNoTag(key.unsafeArray());
            }
        }));
    }

    static IndexState decode(Bytes stored) {
        CodedInputStream in = CodedInputStream.newInstance(stored.unsafeArray());
        try {
            IndexState state = new IndexState(
                    PHASES.get(in.readUInt32()),
                    in.readString(),
                    in.readUInt64(),
                    in.readUInt64(),
                    Bytes.wrap(in.readByteArray()),
                    Bytes.wrap(in.readByteArray()),
                    new ArrayList<>());
            while (!in.isAtEnd()) {
                state.obstacles.add(Bytes.wrap(in.readByteArray()));
            }
            return state;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
