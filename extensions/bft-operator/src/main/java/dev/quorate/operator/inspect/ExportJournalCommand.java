package dev.quorate.operator.inspect;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.wrapper.ServiceWrapper;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.journal.Journal;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.LineSource;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.WrongAnswers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code export-journal}. */
@Command(
        name = "export-journal",
        description = {
            "Append the journal's new entries to a file, as JSON Lines that the replicas have signed.",
            "Run it again to check the file and resume, even after a crash. The client must be one of the journal's readers."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the file has all entries from before the command began",
            "1:the replicas refuse, or too few answer",
            "2:the file was altered or belongs to another cluster or history, or the arguments are invalid",
            "4:success, but some entries had expired"
        })
public final class ExportJournalCommand implements Callable<Integer> {
    static final int MISSED = 4;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientKey key;

    @Mixin
    private HistoryOption history;

    @Parameters(
            index = "1",
            paramLabel = "FILE",
            description = "A new file, which only you may read, or an earlier export.")
    private Path path;

    private final Supplier<? extends ReplicatedService> service;

    public ExportJournalCommand() {
        this(() -> null);
    }

    /** @param service is asked nothing unless it has objects: another kind might take the read for an operation of its own */
    public ExportJournalCommand(Supplier<? extends ReplicatedService> service) {
        this.service = service;
    }

    @Override
    public Integer call() throws IOException {
        ReplicatedService own = service.get();
        if (own != null && ServiceWrapper.find(own, ObjectService.class).isEmpty()) {
            throw CliException.failure(JournalExporter.NO_JOURNAL);
        } else if (Files.isDirectory(path)) {
            throw CliException.mistake(
                    Text.quote(path) + " is a directory; name the cluster's directory first, and then a file");
        }
        try (BftClient client = key.connect(key.config(spec))) {
            read(client, 0); // A client that may not read the journal fails before the file is created.
            try (ExportFile file = new ExportFile(path)) {
                ExportReader existing = check(client, file);
                JournalExporter exporter = new JournalExporter(client, path, file, text -> Program.warn(spec, text));
                exporter.resume(existing);
                long added = exporter.next() - existing.next() - exporter.missed();
                spec.commandLine()
                        .getOut()
                        .println("New entries in " + Text.quote(path) + ": " + added + ". The next number is "
                                + exporter.next() + ".");
                return exporter.missed() > 0 ? MISSED : 0;
            } finally {
                new WrongAnswers().warn(spec, client);
            }
        }
    }

    private ExportReader check(BftClient client, ExportFile file) throws IOException {
        ClusterConfig cluster = client.cluster();
        ResumeChecker checker = new ResumeChecker(path, cluster, history.load(key.path()), from -> read(client, from));
        ExportReader reader =
                new ExportReader(new LineSource(path, file.wholeLines()), Optional.of(cluster.clusterId()), checker);
        reader.forEach(line -> {});
        reader.lastPage()
                .ifPresent(checker::compare); // Replicas that were reset to copies of their disks keep their epoch.
        if (checker.unconfirmed() > 0) {
            Program.warn(
                    spec,
                    "could not check " + checker.unconfirmed()
                            + " lines of expired entries: they are unsigned, or their signatures need --history");
        }
        return reader;
    }

    private static Journal.Page read(BftClient client, long from) {
        return JournalExporter.read(client, from).content();
    }
}
