package dev.quorate.core;

import java.time.Duration;

/** Hears how a {@linkplain BftClient#backUp backup} gets on. It is called on the thread that takes the backup. */
public interface BackupListener {
    /** Ignores everything. */
    BackupListener NONE = new BackupListener() {};

    /**
     * Called many times a second while the state arrives.
     *
     * @param bytes how much is written
     * @param expectedBytes an estimate of the file's length; at least {@code bytes}
     */
    default void onProgress(long bytes, long expectedBytes) {}

    /** The backup starts over with a newer checkpoint, for this reason. */
    default void onRetry(String reason) {}

    /**
     * Another backup is running. Returns whether this one keeps waiting for its turn. Otherwise it gives up after five attempts.
     *
     * @param waited the time since this backup was asked for
     */
    default boolean keepsWaiting(Duration waited) {
        return false;
    }

    /** The backup is complete. A file is now read again and verified. */
    default void onVerifying() {}
}
