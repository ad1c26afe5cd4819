package dev.quorate.operator.inspect;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.TextFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.JsonText;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringTokenizer;
import java.util.stream.IntStream;

/**
 * Reads an export, holding one {@link ExportPage} at a time. Requires consecutive numbers from 0 on, and exactly the lines that follow
 * from each page's receipts. Unsigned lines may only precede the first page.
 */
final class ExportReader {
    /** An entry's size depends on the cluster's limits, so the heap is the bound. Parsed JSON takes many times the space of its text. */
    private static final long MAX_LINE_CHARS = Math.min(Runtime.getRuntime().maxMemory() / 12, 1 << 30);

    /** Decides what to believe. */
    interface Checker {
        /** Comes before the receipt's page is decoded. */
        void onReceipt(Receipt receipt) throws InvalidProofException;

        void onPage(ExportPage page);

        void onUnsigned(long number, String line);
    }

    private final Path path;
    private final String cluster;
    private final Checker checker;
    private final char[] buffer = new char[8 << 10];
    private int position;
    private int limit;
    private long lineNumber;
    private long next;

    /** The latest page, and how many of its lines have been read; null before the first. */
    private ExportPage page;

    private int linesOfPage;

    ExportReader(Path path, Bytes clusterId, Checker checker) {
        this.path = path;
        this.cluster = clusterId.toHex();
        this.checker = checker;
    }

    /** Reads to the end, or throws a {@link CliException} that names the first bad line. */
    void read(InputStream stream) throws IOException {
        Reader in = TextFiles.reader(stream);
        while (limit >= 0) {
            String line = readLine(in).strip();
            if (!line.isEmpty()) {
                check(line);
            }
        }
    }

    /** The first number that the file lacks. */
    long next() {
        return next;
    }

    Optional<ExportPage> lastPage() {
        return Optional.ofNullable(page);
    }

    /** The lines that the file lacks if it ends inside its last page. */
    List<Map<String, Object>> restOfPage() {
        return page == null
                ? List.of()
                : IntStream.range(linesOfPage, page.lineCount())
                        .mapToObj(page::line)
                        .toList();
    }

    private void check(String line) {
        Map<String, String> members = JsonText.members(line);
        long number = number(members.getOrDefault("number", ""));
        if (!cluster.equals(members.get("cluster"))) {
            throw refused("it is of another cluster, or from before a restore");
        }
        long from = number + 1 - Math.max(1, number(members.getOrDefault("missed", "1")));
        if (from != next) {
            throw refused("expected entry " + next + ", but found " + from
                    + ": entries are missing, duplicated or reordered");
        }
        next = number + 1;
        if (page == null && !members.containsKey(ExportPage.RECEIPTS)) {
            checker.onUnsigned(number, line);
            return;
        }
        if (page == null || linesOfPage == page.lineCount()) {
            beginPage(members.getOrDefault(ExportPage.RECEIPTS, ""));
        }
        if (page.lineCount() == 0 || !JsonText.represents(line, page.line(linesOfPage++))) {
            throw refused(
                    "entry " + number + " differs from what the replicas have signed, in its members or their order");
        }
    }

    private long number(String text) {
        if (!ExportFile.NUMBER.matcher(text).matches()) {
            throw refused("it is not a whole entry of an export, which has one JSON object in each line");
        }
        return Long.parseLong(text);
    }

    private void beginPage(String array) {
        long earliestEpoch = page == null ? 0 : page.epoch();
        try {
            page = ExportPage.of(receipts(array));
        } catch (InvalidProofException e) {
            throw refused(e.getMessage());
        }
        if (page.epoch() < earliestEpoch) {
            // Keys of the earlier epoch may have been replaced because they were stolen.
            throw refused("a page of epoch " + page.epoch() + " follows one of epoch " + earliestEpoch);
        }
        linesOfPage = 0;
        checker.onPage(page);
    }

    /** Ignores the array's syntax, because the whole line is compared afterwards. */
    private List<Receipt> receipts(String array) throws InvalidProofException {
        List<Receipt> receipts = new ArrayList<>();
        for (StringTokenizer texts = new StringTokenizer(array, "[\",]"); texts.hasMoreTokens(); ) {
            Receipt receipt;
            try {
                receipt = Receipt.decode(Bytes.wrap(Base64.getDecoder().decode(texts.nextToken())));
            } catch (IllegalArgumentException e) {
                throw refused("a receipt is not in Base64");
            }
            checker.onReceipt(receipt);
            receipts.add(receipt);
        }
        if (receipts.isEmpty()) {
            throw refused("a page begins here, but has no receipts");
        }
        return receipts;
    }

    private String readLine(Reader in) throws IOException {
        lineNumber++;
        StringBuilder line = new StringBuilder();
        while (limit >= 0) {
            int start = position;
            while (position < limit && buffer[position] != '\n') {
                position++;
            }
            if (line.append(buffer, start, position - start).length() > MAX_LINE_CHARS) {
                throw refused("it has more than " + MAX_LINE_CHARS
                        + " characters. If an entry can be that large, raise Java's -Xmx");
            } else if (position++ < limit) {
                break;
            }
            position = 0;
            limit = in.read(buffer);
        }
        return line.toString();
    }

    private CliException refused(String why) {
        return CliException.mistake(Text.quote(path) + ", line " + lineNumber + ": " + why);
    }
}
