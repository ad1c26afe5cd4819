package dev.quorate.testing;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.backup.BackupFile;
import dev.quorate.core.backup.StoreBackup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Backs up stopped replicas, as {@code backup --stores} does. */
public final class StoreBackups {
    private StoreBackups() {}

    public static void write(ClusterFolder folder, List<Integer> replicas, Path target) throws IOException {
        write(folder, replicas, List.of(), target);
    }

    /** Also uses the backups of other stores. */
    public static void write(ClusterFolder folder, List<Integer> replicas, List<Path> others, Path target)
            throws IOException {
        try (BackupFile file = new BackupFile(target)) {
            StoreBackup.write(folder, replicas, others, new TreeMap<>(), Optional.empty(), file, step -> {});
        }
    }
}
