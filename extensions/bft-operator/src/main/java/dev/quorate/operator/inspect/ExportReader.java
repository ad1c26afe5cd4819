package dev.quorate.operator.inspect;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.JsonText;
import dev.quorate.operator.cli.LineSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Reads an export line by line, and checks all but its signatures: see docs/internals/journal-format.md. Unsigned lines come first, then
 * {@linkplain ExportPage pages}, then {@linkplain ChainFormat chained lines}. A chained line counts only once its stretch has ended.
 */
final class ExportReader {
    /** Decides what to believe. By default, it checks nothing. */
    interface Checker {
        default void onUnsigned(long number, String line) {}

        /** Comes before the receipt's page is decoded. */
        default void onReceipt(Receipt receipt) throws InvalidProofException {}

        default void onPage(ExportPage page) {}

        /** The chain ends, at a gap or with the file. This head vouches for it, except for the {@link #unvouched} entries. */
        default void onStretch(SignedHead head) throws InvalidProofException {}
    }

    /** Sees each line before it is verified. */
    interface Listener {
        void onLine(ExportLine line) throws IOException;
    }

    /** The members that say where a line belongs, and what vouches for it. */
    private static final Set<String> FRAME = Set.of("number", "cluster", ExportPage.MISSED, ExportPage.RECEIPTS);

    private final LineSource lines;
    private final Checker checker;
    private String cluster;
    private String text;
    private long epoch;
    private long first;
    private long next;

    /** The last entry's link; null if it is unknown. */
    private Digest link;

    /** The latest page, and how many of its lines have been read; null before the first. */
    private ExportPage page;

    private int linesOfPage;

    /** The latest head, and the format of its lines; null before the first. */
    private SignedHead head;

    private ChainFormat format;

    /** The last head that the current stretch has reached; null if there is none. */
    private SignedHead reached;

    private long sinceReached;
    private long unvouched;

    /** @param clusterId empty to accept that of the first line */
    ExportReader(LineSource lines, Optional<Bytes> clusterId, Checker checker) {
        this.lines = lines;
        this.cluster = clusterId.map(Bytes::toHex).orElse(null);
        this.checker = checker;
    }

    /** Returns the next line, or null at the end. Throws a {@link CliException} that names a bad line. */
    ExportLine read() throws IOException {
        boolean isFirst = text == null;
        text = lines.next();
        try {
            if (!text.isEmpty()) {
                return follow(parse(isFirst));
            }
            endStretch();
            return null;
        } catch (InvalidProofException e) {
            throw lines.refused(e.getMessage());
        } catch (OutOfMemoryError e) {
            // A line is decoded before any signature covers it, and its length does not bound its values' size.
            throw lines.refused("its values do not fit in memory. If an entry can be that large, raise Java's -Xmx");
        }
    }

    void forEach(Listener listener) throws IOException {
        for (ExportLine line = read(); line != null; line = read()) {
            listener.onLine(line);
        }
    }

    private ExportLine parse(boolean isFirst) throws InvalidProofException {
        Map<String, Object> members = members();
        long number = number(members.get("number"));
        long from = number + 1 - number(members.getOrDefault(ExportPage.MISSED, "1"));
        cluster = cluster == null ? String.valueOf(members.get("cluster")) : cluster;
        if (!cluster.equals(members.get("cluster"))) {
            throw lines.refused("it is of another cluster, or from before a restore");
        }
        boolean isInPage = page != null && linesOfPage < page.lineCount();
        List<Receipt> receipts = isInPage ? List.of() : receipts(members.get(ExportPage.RECEIPTS));
        head = receipts.isEmpty() ? head : SignedHead.in(receipts.get(0)).orElse(head);
        if (isFirst && head != null) {
            first = Math.max(0, from);
            next = first;
        }
        if (from != next || from > number + 1) {
            throw lines.refused("expected entry " + next + ", but found " + from
                    + ": entries are missing, duplicated or reordered");
        }
        next = number + 1;
        if (head != null) {
            return parseChained(format == null ? members() : members, number); // The first head was not known above.
        } else if (page == null && !members.containsKey(ExportPage.RECEIPTS)) {
            if (from == next) { // It would not count as unsigned.
                throw lines.refused("it stands for no entry, and has no head");
            }
            checker.onUnsigned(number, text);
            return new ExportLine.Unsigned(number);
        } else if (!isInPage) {
            beginPage(receipts);
        }
        if (page.lineCount() == 0 || !JsonText.represents(text, page.line(linesOfPage))) {
            throw differs(number);
        }
        return page.meaning(linesOfPage++);
    }

    /** Only a chained line is decoded from its values. Those of an earlier line might not fit in the heap. */
    private Map<String, Object> members() {
        try {
            return head == null ? JsonText.readOnly(text, FRAME) : JsonText.read(text);
        } catch (CliException e) {
            throw lines.refused(e.getMessage());
        }
    }

    private ExportLine parseChained(Map<String, Object> members, long number) {
        enter(head.epoch());
        format = format == null ? new ChainFormat(cluster) : format;
        return format.parse(text, members, number, link, head).orElseThrow(() -> differs(number));
    }

    private void beginPage(List<Receipt> receipts) throws InvalidProofException {
        if (receipts.isEmpty()) {
            throw lines.refused("a page begins here, but has no receipts");
        }
        for (Receipt receipt : receipts) {
            checker.onReceipt(receipt);
        }
        page = ExportPage.of(receipts);
        enter(page.epoch());
        linesOfPage = 0;
        checker.onPage(page);
    }

    /** Keys of an earlier epoch may have been replaced because they were stolen. */
    private void enter(long later) {
        if (later < epoch) {
            throw lines.refused("a page of epoch " + later + " follows one of epoch " + epoch);
        }
        epoch = later;
    }

    /** Follows the chain over one line. */
    private ExportLine follow(ExportLine line) throws InvalidProofException {
        if (line instanceof ExportLine.Entry entry) {
            requireLink(entry.previous());
            link = entry.link();
            sinceReached += head == null ? 0 : 1;
        } else if (line instanceof ExportLine.Marker marker && marker.missed() > 0) {
            endStretch();
            link = null;
        }
        if (head != null && next > head.content().end()) {
            throw lines.refused("no head vouches for entry " + line.number());
        } else if (head != null && next == head.content().end()) {
            requireLink(head.content().link());
            link = head.content().link();
            reached = head;
            sinceReached = 0;
        }
        return line;
    }

    private void requireLink(Digest expected) {
        if (link != null && !link.equals(expected)) {
            throw lines.refused("the chain is broken: entry " + (next - 1)
                    + " or an earlier one was changed, by an edit or a recovery");
        }
    }

    private void endStretch() throws InvalidProofException {
        if (reached != null) {
            checker.onStretch(reached);
        }
        unvouched += sinceReached;
        reached = null;
        sinceReached = 0;
    }

    private CliException differs(long number) {
        return lines.refused("entry " + number + " differs from what the replicas have signed");
    }

    private long number(Object value) {
        if (!(value instanceof String digits)
                || !ExportFile.NUMBER.matcher(digits).matches()) {
            throw lines.refused("it is not a whole entry of an export, which has one JSON object in each line");
        }
        return Long.parseLong(digits);
    }

    /** Ignores anything but an array, because the whole line is compared afterwards. */
    private List<Receipt> receipts(Object array) throws InvalidProofException {
        List<Receipt> receipts = new ArrayList<>();
        for (Object encoded : array instanceof List<?> all ? all : List.of()) {
            try {
                receipts.add(Receipt.decode(Bytes.wrap(Base64.getDecoder().decode(String.valueOf(encoded)))));
            } catch (IllegalArgumentException e) {
                throw lines.refused("a receipt is not in Base64");
            }
        }
        return receipts;
    }

    // --- what has been read

    String cluster() {
        return cluster;
    }

    /** The last line as it stands in the file. */
    String text() {
        return text;
    }

    /** The epoch that the latest receipt names. */
    long epoch() {
        return epoch;
    }

    Optional<SignedHead> head() {
        return Optional.ofNullable(head);
    }

    Optional<Digest> link() {
        return Optional.ofNullable(link);
    }

    /** The chained entries of runs that were cut short, and never continued. */
    long unvouched() {
        return unvouched;
    }

    /** The number at which the file begins. */
    long first() {
        return first;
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
}
