package dev.quorate.operator.backup;

import dev.quorate.core.Backup;
import java.io.PrintWriter;

/** What the commands print of a backup file. */
final class BackupSummary {
    private BackupSummary() {}

    static void print(PrintWriter out, Backup backup) {
        long batches = backup.position().value() - backup.checkpoint().value();
        String tail = " (the checkpoint at " + backup.checkpoint().value() + ", and " + batches + " batches after it)";
        row(out, "position", backup.position().value() + (batches == 0 ? "" : tail));
        row(
                out,
                "cluster",
                backup.config().clusterId().toHex() + ", " + backup.config().epoch());
        row(out, "size", backup.bytes() + " bytes");
        row(out, "settings", backup.serviceFiles().isEmpty() ? "none" : String.join(", ", backup.serviceFiles()));
        row(out, "fingerprint", backup.fingerprint().toString());
        row(out, "SHA-256", backup.digest().toHex());
    }

    private static void row(PrintWriter out, String name, String value) {
        out.printf("%-13s%s%n", name + ":", value);
    }
}
