package dev.quorate.operator.inspect;

import dev.quorate.core.NumberRanges;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.JsonText;
import dev.quorate.operator.cli.LineSource;
import dev.quorate.operator.cli.Pipes;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongPredicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code redact-journal}. */
@Command(
        name = "redact-journal",
        description = {
            "Copy part of a journal export, so that the copy still verifies. Works offline, without a key.",
            "Of a withheld entry, only the number, the time and a salted digest remain."
        })
public final class RedactJournalCommand implements Callable<Integer> {
    private record Line(ExportLine content, SignedHead head) {}

    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "FILE", description = "A file from export-journal, or - for standard input.")
    private Path file;

    @Parameters(index = "1", paramLabel = "COPY", description = "A new file, which only you may read.")
    private Path copy;

    @Mixin
    private AuditPeriod period;

    @Option(names = "--withhold", paramLabel = "NUMBERS", description = "Withhold these entries, such as 7,20-29.")
    private String withhold;

    @Option(names = "--only", paramLabel = "NUMBERS", description = "Withhold all other entries.")
    private String only;

    /** The last line before the period, which shows that none of the period is cut off, and the last head after it. */
    private final List<Line> lead = new ArrayList<>();

    private LongPredicate isChosen;
    private ChainFormat format;
    private boolean isBeforePeriod;
    private boolean hasDropped;
    private boolean hasEntryBeforePeriod;
    private long disclosed;
    private long withheld;

    @Override
    public Integer call() throws IOException {
        period.requireNotEmpty();
        NumberRanges hidden = withhold == null ? NumberRanges.NONE : numbers(withhold);
        NumberRanges shown = only == null ? NumberRanges.NONE : numbers(only);
        isChosen = number -> !hidden.contains(number) && (only == null || shown.contains(number));
        isBeforePeriod = period.hasStart();
        if (Pipes.isStandard(copy)
                || Files.exists(copy)
                || !Files.isDirectory(copy.toAbsolutePath().getParent())) {
            throw CliException.mistake(
                    "cannot write " + Text.quote(copy) + ": name a new file in an existing directory");
        }
        Path draft = Files.createTempFile(copy.toAbsolutePath().getParent(), ".redact-", ".part");
        draft.toFile().deleteOnExit();
        try {
            long end = copyTo(draft);
            if (Math.max(hidden.end(), shown.end()) > end) {
                throw CliException.mistake(Text.quote(file) + " has no entry after " + (end - 1));
            }
            PrivateFiles.sync(draft);
            Files.move(draft, copy);
        } finally {
            Files.deleteIfExists(draft);
        }
        if (hasDropped && !hasEntryBeforePeriod) {
            Program.warn(spec, "no chained entry precedes --from, so a check of this period may exit with 5");
        }
        spec.commandLine()
                .getOut()
                .println("Entries disclosed in " + Text.quote(copy) + ": " + disclosed + ". Withheld: " + withheld
                        + ".");
        return 0;
    }

    private static NumberRanges numbers(String text) {
        if (text.isBlank()) {
            throw CliException.mistake("the list of entries is empty: write numbers such as 7,20-29");
        }
        try {
            return NumberRanges.parse(text);
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }

    /** Returns the number at which the export ends. */
    private long copyTo(Path draft) throws IOException {
        try (InputStream in = LineSource.open(file);
                Writer out = Files.newBufferedWriter(draft)) {
            ExportReader reader =
                    new ExportReader(new LineSource(file, in), Optional.empty(), new ExportReader.Checker() {});
            for (ExportLine line = reader.read(); line != null; line = reader.read()) {
                format = format == null ? new ChainFormat(reader.cluster()) : format;
                isBeforePeriod &= !(line instanceof ExportLine.Entry entry) || period.startsAfter(entry.time());
                if (reader.head().isPresent()) {
                    copyChained(new Line(line, reader.head().get()), out);
                } else {
                    copyUnchained(line, reader.text(), out);
                }
            }
            if (reader.head()
                    .filter(head -> head.content().end() == reader.next())
                    .isEmpty()) {
                throw CliException.mistake(Text.quote(file)
                        + " does not end with a signed head. Run export-journal again, at feature level 6");
            }
            writeLead(out);
            return reader.next();
        }
    }

    /** A page's receipts hold all of its entries, and a file with pages must begin at entry 0. */
    private void copyUnchained(ExportLine line, String text, Writer out) throws IOException {
        if (isBeforePeriod) {
            hasDropped = true;
        } else if (!hasDropped && (line instanceof ExportLine.Marker || isShown(line))) {
            out.append(text).append('\n');
            disclosed += line instanceof ExportLine.Marker ? 0 : 1;
        } else {
            throw CliException.mistake(
                    "entry " + line.number()
                            + " is not chained in this file. Such entries can only be kept whole, or all be dropped by a later --from");
        }
    }

    private void copyChained(Line line, Writer out) throws IOException {
        if (isBeforePeriod) {
            boolean isOnlyHead = line.content() instanceof ExportLine.Marker marker && marker.missed() == 0;
            lead.subList(isOnlyHead && !lead.isEmpty() ? 1 : 0, lead.size()).clear();
            lead.add(line);
            hasEntryBeforePeriod |= line.content() instanceof ExportLine.Entry;
        } else {
            writeLead(out);
            write(line, out);
        }
    }

    private void writeLead(Writer out) throws IOException {
        for (Line line : lead) {
            write(line, out);
        }
        lead.clear();
    }

    private void write(Line line, Writer out) throws IOException {
        ExportLine content = line.content() instanceof ExportLine.Disclosed entry && !isShown(entry)
                ? entry.withheld()
                : line.content();
        disclosed += content instanceof ExportLine.Disclosed ? 1 : 0;
        withheld += content instanceof ExportLine.Withheld ? 1 : 0;
        JsonText.write(format.next(content, line.head()), out);
        out.write('\n');
    }

    private boolean isShown(ExportLine line) {
        return isChosen.test(line.number())
                && (line instanceof ExportLine.Entry entry
                        ? !period.startsAfter(entry.time()) && !period.isOverAt(entry.time())
                        : !period.reachesBeyond(Instant.MIN));
    }
}
