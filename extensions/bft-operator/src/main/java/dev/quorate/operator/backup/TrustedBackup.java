package dev.quorate.operator.backup;

import dev.quorate.core.Backup;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.backup.BackupReader;
import dev.quorate.core.backup.Trust;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.FingerprintArgument;
import dev.quorate.operator.cli.Pipes;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.inspect.TrustOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that name one backup, and what its reader trusts. */
final class TrustedBackup {
    @Parameters(index = "0", paramLabel = "FILE", description = "The backup, or - for standard input.")
    private Path file;

    @Option(
            names = "--cluster",
            paramLabel = "CLUSTER",
            description = "A cluster.yaml that you trust, or its directory. It may be from an earlier or later epoch.")
    private Path cluster;

    @Option(
            names = "--fingerprint",
            paramLabel = "FINGERPRINT",
            converter = FingerprintArgument.class,
            preprocessor = FingerprintArgument.Groups.class,
            description = "The cluster fingerprint at the time of the backup. Give either this or --cluster.")
    private Fingerprint fingerprint;

    @Mixin
    private TrustOptions past;

    /** Reads a backup to its end. */
    interface Reading {
        Backup read(InputStream in, Trust trust) throws IOException;
    }

    Backup read(Reading reading) throws IOException {
        if ((cluster == null) == (fingerprint == null)) {
            throw CliException.mistake("name what you trust: either --cluster with a cluster.yaml, or --fingerprint");
        } else if (cluster == null && past.isGiven()) {
            throw CliException.mistake(
                    "--history and --decision need --cluster: a fingerprint says nothing about later epochs");
        } else if (Files.isDirectory(file)) {
            throw CliException.mistake(
                    Text.quote(file) + " is a directory: name the backup, and the directory with --cluster");
        } else if (!Pipes.isStandard(file) && Files.notExists(file)) {
            throw CliException.mistake("there is no backup " + Text.quote(file));
        }
        try (InputStream in = Pipes.open(file)) {
            return reading.read(in, trust());
        } catch (InvalidBackupException e) {
            throw CliException.mistake(name() + ": " + e.getMessage(), e);
        }
    }

    Backup verify() throws IOException {
        Backup backup = read(BackupReader::verify);
        if (fingerprint == null) {
            past.history().judgeTail(backup);
        }
        return backup;
    }

    private Trust trust() throws IOException {
        if (fingerprint != null) {
            return Trust.inFingerprint(fingerprint);
        }
        past.load(cluster);
        Trust trust = past.history().backupTrust();
        return Files.isDirectory(cluster) ? trust.withUsigOf(cluster) : trust;
    }

    /** Once the head has been read. Throws if there are any, except under {@code --no-strict}. */
    List<String> warnings() {
        return past.warnings();
    }

    String name() {
        return Text.quote(file);
    }

    boolean hasFingerprint() {
        return fingerprint != null;
    }
}
