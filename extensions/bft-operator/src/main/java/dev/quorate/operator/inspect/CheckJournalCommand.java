package dev.quorate.operator.inspect;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.JsonText;
import dev.quorate.operator.cli.Pipes;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code check-journal}. */
@Command(
        name = "check-journal",
        description = {
            "Verify a journal export against the replicas' signatures. Works offline, without a key.",
            "Read completeAt in the output: the file proves nothing about later calls."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the file has all entries up to completeAt, unaltered",
            "2:an entry is changed, missing, duplicated or reordered, or the arguments are invalid",
            "3:the signed pages are valid, but unsigned entries precede them",
            "4:the file is valid, but some entries had expired before their export"
        })
public final class CheckJournalCommand implements Callable<Integer> {
    private static final int UNSIGNED = 3;

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "CLUSTER", description = "A cluster.yaml that you trust, or its directory.")
    private Path cluster;

    @Parameters(index = "1", paramLabel = "FILE", description = "A file from export-journal, or - for standard input.")
    private Path file;

    @Mixin
    private HistoryOption history;

    @Mixin
    private DecisionOption decisions;

    @Override
    public Integer call() throws IOException {
        if (Files.isDirectory(file) || (!Pipes.isStandard(file) && Files.notExists(file))) {
            throw refused("is not a file; name the cluster first, and then the export");
        }
        Tally tally = new Tally(history.load(cluster));
        ClusterConfig config = Evidence.configuration(cluster);
        decisions.load(config);
        ExportReader reader = new ExportReader(file, config.clusterId(), tally);
        try (InputStream in = Pipes.open(file)) {
            reader.read(in);
        }
        long end = reader.lastPage()
                .orElseThrow(
                        () -> refused("has no signed page, so it proves nothing. Export the journal to a new file"))
                .content()
                .end();
        if (reader.next() < end) {
            throw refused("ends early: entries " + reader.next() + " to " + (end - 1)
                    + " are missing. Run export-journal again to add them");
        }
        JsonText.print(tally.summary(end), spec.commandLine().getOut());
        if (tally.unsigned > 0) {
            return UNSIGNED;
        }
        return tally.expired > 0 ? ExportJournalCommand.MISSED : 0;
    }

    private CliException refused(String why) {
        return CliException.mistake(Text.quote(file) + " " + why);
    }

    /** Believes only signatures, and counts the entries that they do not cover. */
    private final class Tally implements ExportReader.Checker {
        private final ClusterHistory trusted;
        private ExecutedCall lastRead;
        private long expired;
        private long unsigned;
        private long withReplacedKeys;

        Tally(ClusterHistory trusted) {
            this.trusted = trusted;
        }

        @Override
        public void onReceipt(Receipt receipt) throws InvalidProofException {
            lastRead = receipt.check(trusted);
            withReplacedKeys += trusted.replacedKeys(lastRead).isEmpty() ? 0 : 1;
        }

        @Override
        public void onPage(ExportPage page) {
            expired += page.content().missed();
            for (JournalEntry entry : page.content().entries()) {
                decisions
                        .withdrawing(page.epoch(), entry.client(), entry.position())
                        .ifPresent(decision -> {
                            throw refused("has entry " + entry.number() + ", which " + decision
                                    + " has withdrawn. Export the journal to a new file");
                        });
            }
        }

        @Override
        public void onUnsigned(long number, String line) {
            unsigned = number + 1;
        }

        Map<String, Object> summary(long end) {
            Map<String, Object> shown =
                    Untyped.object("verified", end - expired - unsigned, "expired", expired, "unsigned", unsigned);
            Map<String, Object> last = Untyped.object(
                    "epoch", lastRead.epoch(), "position", lastRead.position().value(), "time", lastRead.time());
            last.putAll(history.remarks(trusted, lastRead));
            shown.put("completeAt", last);
            shown.put("receiptsWithReplacedKeys", withReplacedKeys);
            return shown;
        }
    }
}
