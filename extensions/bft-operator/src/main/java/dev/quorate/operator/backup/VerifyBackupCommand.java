package dev.quorate.operator.backup;

import dev.quorate.core.Backup;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code verify-backup}. */
@Command(
        name = "verify-backup",
        description = {
            "Verify a whole backup, and report what it proves. Works offline, without a key.",
            "The configuration inside a backup proves nothing by itself, so pass --cluster or --fingerprint."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the file is intact, and its state and configuration are proven",
            "2:invalid or doubtful backup, or invalid arguments",
            "4:the file is intact and its state is proven, but its configuration is not; or it has no state"
        })
public final class VerifyBackupCommand implements Callable<Integer> {
    static final int PARTLY_PROVEN = 4;

    @Spec
    private CommandSpec spec;

    @Mixin
    private TrustedBackup file;

    @Override
    public Integer call() throws IOException {
        Backup backup = file.verify();
        PrintWriter out = spec.commandLine().getOut();
        file.warnings().forEach(warning -> out.println("warning: " + warning));
        out.println(file.name() + " is whole.");
        BackupSummary.print(out, backup);
        if (lacksState(backup)) {
            out.println(
                    "It has no state, because its stores had none. It helps only together with the backups of other stores.");
            return PARTLY_PROVEN;
        }
        explain(out, backup);
        return backup.isConfigProven() ? 0 : PARTLY_PROVEN;
    }

    static boolean lacksState(Backup backup) {
        return backup.config().epoch().begin().isAfter(backup.checkpoint());
    }

    private void explain(PrintWriter out, Backup backup) {
        if (backup.isConfigProven()) {
            out.printf(
                    "Proven: the data up to position %d, and the configuration.%n",
                    backup.checkpoint().value());
            if (backup.position().isAfter(backup.checkpoint())) {
                out.printf(
                        "Not proven: that the cluster executed the later batches, up to position %d. They were validly proposed.%n",
                        backup.position().value());
            }
        } else {
            out.printf(
                    "Proven: the data up to position %d.%n", backup.checkpoint().value());
            out.printf(
                    "Not proven: the configuration%s. For that, use cluster.yaml or the fingerprint of %s.%n",
                    backup.position().equals(backup.checkpoint()) ? "" : " and the batches after the checkpoint",
                    backup.config().epoch());
        }
        if (!file.hasFingerprint()) {
            out.println("Not proven: the settings and the replicas' addresses. --fingerprint covers these, too.");
        }
        out.println("Not proven: that this is the newest backup. Compare its position and SHA-256 with your records.");
    }
}
