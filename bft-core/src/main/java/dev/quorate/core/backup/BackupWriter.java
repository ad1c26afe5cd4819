package dev.quorate.core.backup;

import dev.quorate.core.Backup;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Writes a backup in one pass: the head, the state, the tail's frames, and {@link #finish}. It throws {@link
 * InvalidBackupException} for a certificate or a part of the state that a reader would refuse. Not thread-safe.
 */
public final class BackupWriter {
    /** Where the nodes of a map come from. */
    @FunctionalInterface
    public interface Nodes {
        /** The content of that node; throws if there is none. */
        Bytes read(NodeId id) throws IOException;
    }

    private final RecordOutput out;
    private final StateParts state;
    private final BackupHead head;

    private SequenceNumber end = SequenceNumber.ZERO;

    /** Writes the head. The caller closes {@code stream}. */
    public BackupWriter(OutputStream stream, BackupHead head) throws IOException {
        this.head = head;
        out = new RecordOutput(stream);
        state = new StateParts(head.certificate());
        HeadRecords.write(head, out);
    }

    /** Writes the whole state. There is none at position 0. */
    public void state(StateImage image, Nodes nodes) throws IOException {
        for (int number = 0; state.lacksImage(); number++) {
            part(image.part(number));
        }
        for (Optional<NodeId> id = state.nextNode(); id.isPresent(); id = state.nextNode()) {
            part(nodes.read(id.get()));
        }
    }

    /** Writes the next part of the state, in the order that the package's javadoc gives. */
    public void part(Bytes content) throws IOException {
        state.accept(content);
        out.write(RecordKind.STATE, content);
    }

    /** Writes the next frame of the tail, without verifying it. */
    public void frame(Bytes frame) throws IOException {
        requireState();
        out.write(RecordKind.TAIL, frame);
    }

    /**
     * Writes the end mark, and flushes the stream.
     *
     * @param position the last one that the tail proves; the checkpoint if there is no tail
     */
    public void finish(SequenceNumber position) throws IOException {
        requireState();
        end = position;
        ByteBuffer mark = ByteBuffer.allocate(RecordKind.END.maxBytes())
                .putLong(position.value())
                .put(out.digest().toArray());
        out.write(RecordKind.END, Bytes.wrap(mark.array()));
        out.flush();
    }

    /** After {@link #finish}: describes what it has written. */
    Backup written(Trust trust) throws InvalidBackupException {
        return head.describe(trust.provesConfig(head), end, state, out.position(), out.digest());
    }

    /** How many bytes it has written. */
    public long bytes() {
        return out.position();
    }

    /** The parts that it has got so far. */
    StateParts state() {
        return state;
    }

    private void requireState() {
        if (!state.isComplete()) {
            throw new IllegalStateException("the state is not complete yet");
        }
    }
}
