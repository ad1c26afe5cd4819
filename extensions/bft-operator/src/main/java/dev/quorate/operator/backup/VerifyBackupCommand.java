package dev.quorate.operator.backup;

import dev.quorate.core.Backup;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.backup.BackupReader;
import dev.quorate.core.backup.Trust;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.FingerprintArgument;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code verify-backup}. */
@Command(
        name = "verify-backup",
        description = {
            "Read a whole backup, and say what it proves. Needs no key and no connection.",
            "The configuration inside a backup proves nothing by itself, so name one that you trust, or a fingerprint."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the file is whole, and its state and configuration are proven",
            "2:the file is refused, or the arguments are invalid",
            "4:the file is whole and its state is proven, but its configuration is not; or it has no state"
        })
public final class VerifyBackupCommand implements Callable<Integer> {
    static final int PARTLY_PROVEN = 4;

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "FILE", description = "The backup, or - for standard input.")
    private Path file;

    @Option(
            names = "--cluster",
            paramLabel = "CLUSTER",
            description = "A cluster.yaml that you trust, or its folder. It may be of an earlier or a later epoch.")
    private Path cluster;

    @Option(
            names = "--fingerprint",
            paramLabel = "FINGERPRINT",
            converter = FingerprintArgument.class,
            preprocessor = FingerprintArgument.Groups.class,
            description = "The fingerprint that the cluster's folder had when the backup was taken.")
    private Fingerprint fingerprint;

    @Override
    public Integer call() throws IOException {
        if ((cluster == null) == (fingerprint == null)) {
            throw CliException.mistake("name what you trust: either --cluster with a cluster.yaml, or --fingerprint");
        } else if (Files.isDirectory(file)) {
            throw CliException.mistake(
                    Text.quote(file) + " is a folder: name the backup, and the folder with --cluster");
        } else if (!Pipes.isStandard(file) && Files.notExists(file)) {
            throw CliException.mistake("there is no backup " + Text.quote(file));
        }
        Backup backup;
        try (InputStream in = Pipes.open(file)) {
            backup = BackupReader.verify(in, trust());
        } catch (InvalidBackupException e) {
            throw CliException.mistake(Text.quote(file) + ": " + e.getMessage(), e);
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println(Text.quote(file) + " is whole.");
        BackupSummary.print(out, backup);
        if (backup.config().epoch().begin().isAfter(backup.checkpoint())) {
            out.println(
                    "It has no state, because its stores had none. It helps only together with the backups of other stores.");
            return PARTLY_PROVEN;
        }
        explain(out, backup);
        return backup.isConfigProven() ? 0 : PARTLY_PROVEN;
    }

    private Trust trust() throws IOException {
        if (fingerprint != null) {
            return Trust.inFingerprint(fingerprint);
        }
        return Files.isDirectory(cluster)
                ? Trust.in(new ClusterFolder(cluster).config()).withUsigOf(cluster)
                : Trust.in(ClusterConfig.load(cluster));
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
        if (fingerprint == null) {
            out.println("Not proven: the settings and the replicas' addresses. --fingerprint covers these, too.");
        }
        out.println("Not proven: that this is the newest backup. Compare its position and SHA-256 with your records.");
    }
}
