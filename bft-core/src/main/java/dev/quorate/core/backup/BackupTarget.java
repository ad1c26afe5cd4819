package dev.quorate.core.backup;

import dev.quorate.core.Backup;
import java.io.Closeable;
import java.io.IOException;

/** Where a backup goes: a file, or a stream. Closing it before {@link #publish} gives up the backup. Not thread-safe. */
public interface BackupTarget extends RunningBackup.Destination, Closeable {
    /** After {@link BackupWriter#finish}: completes the backup, and describes it. */
    Backup publish(Trust trust) throws IOException;
}
