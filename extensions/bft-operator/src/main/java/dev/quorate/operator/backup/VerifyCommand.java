package dev.quorate.operator.backup;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.backup.Seeding;
import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.Finding;
import dev.quorate.core.storage.StoreCheck;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.ReplicaChoice;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code verify}. */
@Command(
        name = "verify",
        description = {
            "Check a stopped replica's store for damage, without modifying it.",
            "A replica also checks its store at each start, except for the contents of its snapshots.",
            "For the map, this checks only that it has files. The running replica verifies their contents in the background."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the store is intact",
            "1:something is damaged, but the record of the replica's votes is complete; the next start repairs the rest",
            "2:the store could not be checked, for example because the replica is running",
            "4:the record of the replica's votes is incomplete: the replica counts as faulty when it is started"
        })
public final class VerifyCommand implements Callable<Integer> {
    /** The exit code for damage that the replica's next start repairs. */
    public static final int DAMAGED = 1;
    /** The exit code for a replica that counts as faulty when it is started. */
    public static final int FORGOTTEN = 4;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ReplicaChoice choice;

    @Override
    public Integer call() throws IOException {
        ClusterFolder folder = new ClusterFolder(choice.path());
        ClusterConfig config = Program.of(spec).config(folder.path());
        int id = choice.id();
        ClusterFolder.replica(config, id);
        StoreCheck.Report report = StoreCheck.check(new DirectoryDisk(folder.storeDirectory(id)));
        StoreOwner expected = new StoreOwner(config.clusterId(), new ReplicaId(id));
        if (report.owner().isPresent() && !report.owner().get().equals(expected)) {
            throw new StoreException(
                    StoreException.Reason.FOREIGN,
                    folder.storeDirectory(id) + " is the store of "
                            + report.owner().get() + ", not of " + expected);
        }
        PrintWriter out = spec.commandLine().getOut();
        if (report.condition() == Condition.FRESH) {
            return explainEmpty(out, folder, id);
        }
        if (report.condition() == Condition.REJOINING
                && report.isSound()
                && Seeding.isSeeded(folder.storeDirectory(id))) {
            out.println(folder.storeDirectory(id) + " was seeded from a backup, and its replica has not started since");
            return 0;
        }
        out.println(report);
        for (Finding.Category category : Finding.Category.values()) {
            if (report.findings().stream().anyMatch(finding -> finding.category() == category)) {
                out.println(category + ": " + meaning(category));
            }
        }
        if (report.condition() == Condition.LOST || report.condition() == Condition.REJOINING) {
            return FORGOTTEN;
        }
        return report.isSound() ? 0 : DAMAGED;
    }

    private static int explainEmpty(PrintWriter out, ClusterFolder folder, int id) throws IOException {
        if (PrivateFiles.exists(folder.firstStart(id))) {
            out.println("replica " + id + " was never started, so there is nothing in " + folder.storeDirectory(id)
                    + " to be checked");
            return 0;
        }
        out.println("There is nothing in " + folder.storeDirectory(id) + ", but replica " + id
                + " has run before: its store was lost");
        return FORGOTTEN;
    }

    private static String meaning(Finding.Category category) {
        return switch (category) {
            case CUT ->
                "The last write was cut off when the replica stopped, before it was acknowledged. Nothing is lost";
            case REPAIRABLE ->
                "The record of this replica's votes is complete. The next start repairs the rest from"
                        + " this store or from the other replicas";
            case AMNESIA ->
                "The record of this replica's votes is incomplete."
                        + " Copy the directory first if you want to investigate: the next start replaces it";
        };
    }
}
