package dev.quorate.core;

import java.time.Duration;

/** Receives the progress of a {@linkplain BftClient#backUp backup} on the thread that takes the backup. */
public interface BackupListener {
    /** A listener that ignores all events. */
    BackupListener NONE = new BackupListener() {};

    /**
     * Called many times a second while the state arrives.
     *
     * @param bytes the number of bytes written so far
     * @param expectedBytes an estimate of the file's length; at least {@code bytes}
     */
    default void onProgress(long bytes, long expectedBytes) {}

    /** Called when the backup restarts from a newer checkpoint. */
    default void onRetry(String reason) {}

    /**
     * Called while another backup is running. Returns whether to keep waiting; otherwise this backup gives up after five
     * attempts.
     *
     * @param waited the time since this backup was requested
     */
    default boolean keepsWaiting(Duration waited) {
        return false;
    }

    /** Called when the backup is complete. If it was written to a file, that file is now read back and verified. */
    default void onVerifying() {}
}
