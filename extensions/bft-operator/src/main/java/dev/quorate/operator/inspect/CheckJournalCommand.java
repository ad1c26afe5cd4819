package dev.quorate.operator.inspect;

import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.JsonText;
import dev.quorate.operator.cli.LineSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code check-journal}. */
@Command(
        name = "check-journal",
        description = {
            "Verify a journal export against the replicas' signatures. Works offline, without a key.",
            "Name the end of the period with --until, because a file may lack its last runs. Only --no-strict does without."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the file has every call of the period, unaltered",
            "2:an entry is changed, missing, duplicated or reordered, the file is doubtful, or the arguments are invalid",
            "3:with --no-strict: the signed entries are valid, but unsigned ones precede them",
            "4:the file is valid, but the period may lack calls: they expired, precede the journal, or were lost in a restore",
            "5:the file is valid, but withholds entries of the period"
        })
public final class CheckJournalCommand implements Callable<Integer> {

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "A cluster.yaml that you trust, or its directory.")
    private Path cluster;

    @Parameters(index = "1", paramLabel = "FILE", description = "A file from export-journal, or - for standard input.")
    private Path file;

    @Option(
            names = "--against",
            paramLabel = "EARLIER",
            description = "An earlier export, which must be part of the same history. Its signatures may be outdated.")
    private Path earlierFile;

    @Mixin
    private AuditPeriod period;

    @Mixin
    private TrustOptions trust;

    @Override
    public Integer call() throws IOException {
        LineSource.requireFile(file);
        period.requireNotEmpty();
        trust.load(cluster);
        Bytes clusterId = Evidence.configuration(cluster).clusterId();
        ExportCheck check = new ExportCheck(file, trust, period);
        Map<String, Object> summary;
        if (earlierFile == null) {
            check.run(clusterId, line -> {});
            summary = check.summary();
        } else {
            try (InputStream in = LineSource.open(earlierFile)) {
                EarlierExport earlier = new EarlierExport(earlierFile, in);
                check.run(clusterId, earlier);
                summary = check.summary();
                summary.put("confirmedInEarlier", earlier.conclude(check, clusterId, trust));
            }
        }
        Map<String, Object> output = trust.concluded(summary);
        if (trust.isStrict()) {
            check.requireEndOfPeriod();
        }
        JsonText.print(output, spec.commandLine().getOut());
        return check.exitCode();
    }
}
