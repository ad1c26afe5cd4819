package dev.quorate.operator.backup;

import dev.quorate.core.Backup;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.backup.BackupFile;
import dev.quorate.core.backup.BackupStream;
import dev.quorate.core.backup.BackupTarget;
import dev.quorate.core.backup.StoreBackup;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Pipes;
import dev.quorate.operator.cli.Progress;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import picocli.CommandLine.Option;

/** {@code backup --stores}: a backup from the stores of stopped replicas. */
final class StoppedStores {
    @Option(
            names = "--stores",
            description =
                    "Read the stores of stopped replicas in DIR instead of asking the cluster. The stores are not modified.")
    private boolean isWanted;

    @Option(
            names = "--replicas",
            paramLabel = "ID",
            split = ",",
            description = "With --stores: the replicas whose stores to read (default: all in DIR).")
    private List<Integer> replicas = List.of();

    @Option(
            names = "--with",
            paramLabel = "OTHER",
            description = "With --stores: a backup of another store, which may prove a"
                    + " newer state in yours or replace damaged parts. Repeatable.")
    private List<Path> others = List.of();

    @Option(
            names = "--up-to",
            paramLabel = "POSITION",
            description = "With --stores: begin with a state early enough for 'restore --up-to POSITION'.")
    private Long upTo;

    boolean isWanted() {
        if (!isWanted && !(replicas.isEmpty() && others.isEmpty() && upTo == null)) {
            throw CliException.mistake("--replicas, --with and --up-to need --stores");
        } else if (upTo != null && upTo < 0) {
            throw CliException.mistake("positions must not be negative");
        }
        return isWanted;
    }

    /** Writes the backup, and says what it holds. Throws a failure afterwards if it lacks something that the stores know of. */
    void backUp(ClusterFolder folder, SortedMap<String, Bytes> settings, BackupOutput output, Progress progress)
            throws IOException {
        List<Integer> numbers = replicas.isEmpty() ? present(folder) : replicas;
        if (numbers.isEmpty()) {
            throw CliException.mistake("there is no store in " + folder.path() + ": run this in a replica's directory");
        }
        StoreBackup.Outcome outcome;
        try (Pipes pipes = new Pipes(folder.path());
                OutputStream stream = output.isStream() ? output.openStream() : null;
                BackupTarget target = stream == null ? new BackupFile(output.file()) : new BackupStream(stream)) {
            outcome = StoreBackup.write(
                    folder,
                    numbers,
                    pipes.asFiles(others),
                    settings,
                    Optional.ofNullable(upTo).map(SequenceNumber::new),
                    target,
                    progress.throttled());
        }
        progress.end();
        Backup backup = outcome.backup();
        List<String> notes = new ArrayList<>();
        notes.add("Only " + storesNeeded(backup.config())
                + " intact stores together are sure to have every acknowledged write. This file has " + outcome.intact()
                + ".");
        outcome.incomplete()
                .forEach(store ->
                        notes.add(store + " has lost records, and does not count. What it still has was used."));
        output.summarize(backup, notes);

        List<String> lacks = new ArrayList<>(outcome.missing());
        if (outcome.stable().isAfter(backup.position())) {
            lacks.add(0, "the cluster reached " + outcome.stable().value());
        }
        if (!lacks.isEmpty()) {
            throw CliException.failure(
                    "the file ends at position " + backup.position().value() + ", but " + String.join(", and ", lacks)
                            + ". Keep it, and restore it together with the backups of the other"
                            + " stores, or rerun this command with --with for each of them");
        }
    }

    /** That many replicas include one of every quorum. */
    static int storesNeeded(ClusterConfig config) {
        return config.n() - config.protocol().quorum(config.n()) + 1;
    }

    /** The numbers of the replicas that have a store in the directory. */
    static List<Integer> present(ClusterFolder folder) throws IOException {
        List<Integer> found = new ArrayList<>();
        for (ReplicaInfo replica : folder.config().replicas()) {
            if (!new DirectoryDisk(folder.storeDirectory(replica.number()))
                    .list()
                    .isEmpty()) {
                found.add(replica.number());
            }
        }
        return found;
    }
}
