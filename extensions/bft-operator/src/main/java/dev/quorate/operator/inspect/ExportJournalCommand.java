package dev.quorate.operator.inspect;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.InvocationException;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Versions;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.wrapper.ServiceWrapper;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.journal.Journal;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.ClientKey;
import dev.quorate.operator.cli.JsonText;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.cli.WrongAnswers;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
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
    private static final String NO_JOURNAL = "this service keeps no journal: only replicated objects can have one";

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
            throw CliException.failure(NO_JOURNAL);
        } else if (Files.isDirectory(path)) {
            throw CliException.mistake(
                    Text.quote(path) + " is a directory; name the cluster's directory first, and then a file");
        }
        try (BftClient client = key.connect(key.config(spec))) {
            long end = read(client, 0).end();
            try (ExportFile file = new ExportFile(path)) {
                ExportReader existing = check(client, file);
                return export(client, existing, end, file.append());
            } finally {
                new WrongAnswers().warn(spec, client);
            }
        }
    }

    private ExportReader check(BftClient client, ExportFile file) throws IOException {
        ClusterConfig cluster = client.cluster();
        ResumeChecker checker = new ResumeChecker(path, cluster, history.load(key.path()), from -> read(client, from));
        ExportReader reader = new ExportReader(path, cluster.clusterId(), checker);
        reader.read(file.wholeLines());
        reader.lastPage()
                .ifPresent(checker::compare); // Replicas that were reset to copies of their disks keep their epoch.
        if (checker.unconfirmed() > 0) {
            warn("could not check " + checker.unconfirmed()
                    + " lines of expired entries: they are unsigned, or their signatures need --history");
        }
        return reader;
    }

    /** Writes all entries before {@code end}, and goes on while it gains on the cluster, so that the last page shows the journal's end. */
    private int export(BftClient client, ExportReader existing, long end, Writer out) throws IOException {
        for (Map<String, Object> line : existing.restOfPage()) {
            write(line, out);
        }
        long next = existing.lastPage().map(page -> page.content().next()).orElse(existing.next());
        long missed = 0;
        long backlog = Long.MAX_VALUE;
        long earlierBacklog;
        do {
            ExportPage page = readSigned(client, next);
            Journal.Page content = page.content();
            if (content.missed() > 0) {
                long last = next + content.missed() - 1;
                warn("entries " + next + " to " + last + " have expired unread. Export more often, or raise keptFor");
            }
            for (int i = 0; i < page.lineCount(); i++) {
                write(page.line(i), out);
            }
            out.flush();
            missed += content.missed();
            next = content.next();
            earlierBacklog = backlog;
            backlog = content.end() - next;
        } while (backlog > 0 && (next < end || backlog < earlierBacklog));

        if (!signs(client.cluster())) {
            warn("the entries are unsigned, because receipts need level 4");
        }
        spec.commandLine()
                .getOut()
                .println("New entries in " + Text.quote(path) + ": " + (next - existing.next() - missed)
                        + ". The next number is " + next + ".");
        return missed > 0 ? MISSED : 0;
    }

    private static boolean signs(ClusterConfig cluster) {
        return cluster.versions().has(Versions.Feature.RECEIPTS);
    }

    private static ExportPage readSigned(BftClient client, long from) {
        ClusterConfig cluster = client.cluster();
        if (!signs(cluster)) {
            return new ExportPage(cluster.clusterId().toHex(), cluster.epoch().number(), read(client, from), List.of());
        }
        List<Receipt> receipts = new CopyOnWriteArrayList<>();
        read(Receipt.collecting(client, receipts::add), from);
        try {
            return ExportPage.of(receipts);
        } catch (InvalidProofException e) {
            if (client.cluster().epoch().equals(cluster.epoch())) {
                throw CliException.failure("cannot read the journal: " + e.getMessage(), e);
            }
            return readSigned(client, from); // The epoch has ended between two parts of an entry.
        }
    }

    private static void write(Map<String, Object> line, Writer out) throws IOException {
        JsonText.write(line, out);
        out.write('\n');
    }

    private void warn(String text) {
        spec.commandLine().getErr().println(spec.root().name() + ": warning: " + text);
    }

    private static Journal.Page read(BftClient client, long from) {
        try {
            return Journal.read(client, from).join();
        } catch (CompletionException e) {
            throw CliException.failure(
                    e.getCause() instanceof InvocationException failure
                            ? "cannot read the journal: " + failure.getMessage()
                            : NO_JOURNAL,
                    e);
        }
    }
}
