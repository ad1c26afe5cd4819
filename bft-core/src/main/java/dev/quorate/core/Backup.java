package dev.quorate.core;

import dev.quorate.core.backup.BackupReader;
import dev.quorate.core.backup.Trust;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Describes a backup file and how much of it is proven. The state at {@code checkpoint} is always proven, since the file is
 * rejected otherwise. A file cannot prove that it is the latest backup.
 *
 * @param config the configuration of the checkpoint's epoch, as the file states it
 * @param isConfigProven whether that configuration is proven, too. If it is, the batches after the checkpoint were
 *     validly proposed. That does not prove that the cluster has executed them. If false, rely on neither {@code config} nor
 *     any position after {@code checkpoint}. A trusted configuration never proves {@code recoveries().since()}, and
 *     a kept one may not prove where the epoch began, so do not check other evidence against {@code config}
 * @param checkpoint the position of the state in the file; 0 if it has none
 * @param position the last position that the file covers; after {@code checkpoint} if it has batches from replicas' logs
 * @param entries the number of entries in the service's map at the checkpoint
 * @param serviceFiles the names of the service's own files in the backup. Only a fingerprint proves their content
 * @param fingerprint the cluster fingerprint at the time of the backup, which covers the configuration and these files
 * @param bytes the length of the file
 * @param digest the SHA-256 of the file, as {@code sha256sum} prints it
 */
public record Backup(
        ClusterConfig config,
        boolean isConfigProven,
        SequenceNumber checkpoint,
        SequenceNumber position,
        long entries,
        List<String> serviceFiles,
        Fingerprint fingerprint,
        long bytes,
        Digest digest) {

    public Backup {
        serviceFiles = List.copyOf(serviceFiles);
    }

    /**
     * Reads and verifies a whole file, without a key or a connection. Keeps only the batches after the checkpoint in memory.
     *
     * @param cluster the current configuration, from a source that you trust
     * @throws InvalidBackupException if the file is incomplete, damaged or {@linkplain ClusterHistory doubtful}, or {@code cluster} does not prove its state
     */
    public static Backup verify(Path file, ClusterConfig cluster) throws IOException {
        return verify(file, ClusterHistory.of(cluster));
    }

    /** Verifies a whole file against a history's trusted configuration, and applies the history's rule for old signatures. */
    public static Backup verify(Path file, ClusterHistory history) throws IOException {
        Backup backup = BackupReader.verify(file, history.backupTrust());
        history.judgeTail(backup);
        return backup;
    }

    /** Verifies a whole file, including its service files, against the cluster fingerprint at the time of the backup. */
    public static Backup verify(Path file, Fingerprint fingerprint) throws IOException {
        return BackupReader.verify(file, Trust.inFingerprint(fingerprint));
    }
}
