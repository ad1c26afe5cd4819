package dev.quorate.operator.backup;

import dev.quorate.core.Backup;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.backup.StoreBackup;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code backup --stores}: a backup from the stores of stopped replicas. */
final class StoppedStores {
    @Option(
            names = "--stores",
            description =
                    "Read the stores of stopped replicas in DIR, instead of asking the cluster. Changes nothing in them.")
    private boolean isWanted;

    @Option(
            names = "--replicas",
            paramLabel = "ID",
            split = ",",
            description = "With --stores: whose stores to read (default: all that are in DIR).")
    private List<Integer> replicas = List.of();

    @Option(
            names = "--with",
            paramLabel = "OTHER",
            description =
                    "With --stores: a backup of another store. Its certificates may prove a newer state in yours.")
    private List<Path> others = List.of();

    boolean isWanted() {
        if (!isWanted && !(replicas.isEmpty() && others.isEmpty())) {
            throw CliException.mistake("--replicas and --with need --stores");
        }
        return isWanted;
    }

    /** Writes the file, says what it holds, and returns the exit code. */
    int backUp(CommandSpec spec, ClusterFolder folder, SortedMap<String, Bytes> settings, Path file)
            throws IOException {
        Progress progress = new Progress(spec);
        StoreBackup.Outcome outcome;
        try {
            outcome = StoreBackup.write(folder, replicas(folder), others, settings, file, progress.throttled());
        } finally {
            progress.end();
        }
        Backup backup = outcome.backup();
        PrintWriter out = spec.commandLine().getOut();
        out.println("Wrote and verified " + Text.quote(file) + ".");
        BackupSummary.print(out, backup);
        out.printf(
                "Only %d intact stores together are sure to have every acknowledged write. This file has %d.%n",
                storesNeeded(backup.config()), outcome.intact());
        for (Path store : outcome.incomplete()) {
            out.printf("%s has lost records, and does not count. What it still has was used.%n", store);
        }
        if (outcome.stable().isAfter(backup.position())) {
            throw CliException.failure(
                    "the file ends at position " + backup.position().value() + ", but the cluster reached "
                            + outcome.stable().value()
                            + ". Keep it, and restore it together with the backups of the other stores");
        }
        return 0;
    }

    /** That many replicas include one of every quorum. */
    static int storesNeeded(ClusterConfig config) {
        return config.n() - config.protocol().quorum(config.n()) + 1;
    }

    private List<Integer> replicas(ClusterFolder folder) throws IOException {
        if (!replicas.isEmpty()) {
            return replicas;
        }
        List<Integer> found = new ArrayList<>();
        for (ReplicaInfo replica : folder.config().replicas()) {
            if (!new DirectoryDisk(folder.storeDirectory(replica.number()))
                    .list()
                    .isEmpty()) {
                found.add(replica.number());
            }
        }
        if (found.isEmpty()) {
            throw CliException.mistake("there is no store in " + folder.path() + ": run this in a replica's folder");
        }
        return found;
    }
}
