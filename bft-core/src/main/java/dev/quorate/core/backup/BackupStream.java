package dev.quorate.core.backup;

import dev.quorate.core.Backup;
import java.io.IOException;
import java.io.OutputStream;

/**
 * A backup on its way into a stream, such as a pipe. Each part is verified before it is written. A backup that fails lacks its end mark,
 * so every reader refuses it. The caller closes the stream.
 */
public final class BackupStream implements BackupTarget {
    private final OutputStream out;

    /** Null until the head is known. */
    private BackupWriter writer;

    public BackupStream(OutputStream out) {
        this.out = out;
    }

    @Override
    public boolean canBegin() {
        return writer == null;
    }

    @Override
    public BackupWriter begin(BackupHead head) throws IOException {
        writer = new BackupWriter(out, head);
        return writer;
    }

    @Override
    public Backup publish(Trust trust) throws IOException {
        return writer.written(trust);
    }

    @Override
    public void close() {
        // Nothing can be taken back.
    }
}
