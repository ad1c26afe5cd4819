package dev.quorate.core.storage;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * A store's disk usage, and the free space on its disk.
 *
 * @param usedBytes the total size of the store's files
 * @param freeBytes the space available to this process on their file system
 */
public record DiskUse(long usedBytes, long freeBytes) {
    /** For the log, the engine's recent writes, and the replay of a window. */
    private static final long FOR_START_BYTES = 256L << 20;

    /** An engine frees space by copying what is still needed, and at most so much at a time. */
    private static final long LARGEST_COPY_BYTES = 3L << 30;

    /** Measures the store in a directory. Returns empty if the directory cannot be read. */
    public static Optional<DiskUse> of(Path directory) {
        LongAdder used = new LongAdder();
        try {
            Files.walkFileTree(directory.toRealPath(), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    used.add(attributes.size());
                    return FileVisitResult.CONTINUE;
                }

                // Skips a file that was deleted meanwhile, or is not the store's, like lost+found.
                @Override
                public FileVisitResult visitFileFailed(Path file, IOException e) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            return Optional.empty();
        }
        return Optional.of(new DiskUse(used.sum(), directory.toFile().getUsableSpace()));
    }

    /** Returns the free space that the replica needs to start, serve calls, and reclaim the space of deleted data. */
    public long neededBytes() {
        return FOR_START_BYTES + Math.min(usedBytes, LARGEST_COPY_BYTES);
    }

    /** Returns whether there is less free space than {@linkplain #neededBytes needed}. */
    public boolean isLow() {
        return freeBytes < neededBytes();
    }

    /** Returns advice for the operator after a failed write to the store in the given directory. */
    public static String advice(Path directory) {
        return of(directory)
                .filter(DiskUse::isLow)
                .map(use -> "If the disk is full, free up space and restart the replica: " + use
                        + ". Then clients can delete data. Never delete the store's files")
                .orElse("Stop the replica, check that the disk works and has free space, and start the replica again");
    }

    @Override
    public String toString() {
        return "the store takes " + (usedBytes >> 20) + " MiB, and needs " + ((neededBytes() >> 20) + 1)
                + " MiB of free space, but " + (freeBytes >> 20) + " MiB are free";
    }
}
