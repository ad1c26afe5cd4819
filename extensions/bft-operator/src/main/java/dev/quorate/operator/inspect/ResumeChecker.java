package dev.quorate.operator.inspect;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.objects.inspect.JournalEntries;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.operator.cli.JsonText;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * Checks an export that is to be resumed. {@link JournalExporter} compares its chain with the cluster's.
 *
 * <p>For pages, signatures of the current epoch suffice. All other entries are also compared with the
 * cluster's journal, because a recovery begins an epoch, and may change an entry without changing those after it.
 * That comparison settles any doubt about old signatures.
 */
final class ResumeChecker implements ExportReader.Checker {
    private final Path path;
    private final ClusterConfig current;
    private final ClusterHistory history;
    private final LongFunction<Journal.Page> journal;
    private Journal.Page fetched = new Journal.Page(List.of(), 0, 0, 0);
    private long unconfirmed;

    /** @param history may lack epochs: a client's directory need not have any earlier one */
    ResumeChecker(Path path, ClusterConfig current, ClusterHistory history, LongFunction<Journal.Page> journal) {
        this.path = path;
        this.current = current;
        this.history = history.withoutDecisions().reportingTo(doubt -> {});
        this.journal = journal;
    }

    /** How many lines neither a verified signature nor the cluster's journal confirms. */
    long unconfirmed() {
        return unconfirmed;
    }

    @Override
    public void onReceipt(Receipt receipt) throws InvalidProofException {
        long epoch = ReceiptContent.decode(receipt.encode()).epoch();
        if (epoch >= current.epoch().number()) {
            receipt.check(ClusterHistory.of(current).reportingTo(doubt -> {}));
        } else if (history.hasEpoch(epoch)) {
            receipt.check(history);
        }
    }

    @Override
    public void onStretch(SignedHead head) throws InvalidProofException {
        onReceipt(head.receipt());
    }

    @Override
    public void onPage(ExportPage page) {
        if (page.epoch() < current.epoch().number()) {
            long expired = compare(page);
            unconfirmed += history.hasEpoch(page.epoch()) ? 0 : expired;
        }
    }

    /** Requires that the journal agrees with a page, and returns how many of its lines are about expired entries. */
    long compare(ExportPage page) {
        long missed = page.content().missed();
        long expired = missed > 0 ? compare(page.from() + missed - 1, entry -> false) : 0;
        for (JournalEntry entry : page.content().entries()) {
            expired += compare(entry.number(), entry::equals);
        }
        return expired;
    }

    /** Returns 1 if the entry has expired, and 0 if it agrees. */
    private int compare(long number, Predicate<JournalEntry> agrees) {
        if (number >= fetched.next()) {
            fetched = journal.apply(number);
        }
        long index = number - fetched.next() + fetched.entries().size();
        if (number >= fetched.end()
                || (index >= 0 && !agrees.test(fetched.entries().get((int) index)))) {
            throw JournalExporter.differentHistory(path, "entry " + number);
        }
        return index < 0 ? 1 : 0;
    }

    @Override
    public void onUnsigned(long number, String line) {
        unconfirmed += compare(number, entry -> shows(line, entry));
    }

    /** Also accepts the forms that release 84570080 wrote: a partly decoded call as bytes, and half a surrogate pair in a string. */
    private static boolean shows(String line, JournalEntry entry) {
        Map<String, Object> given = JsonText.readExactly(line);
        given.keySet().removeAll(List.of("cluster", ExportPage.EPOCH));
        Map<String, Object> expected = JournalEntries.show(entry);
        if ("answered".equals(given.get("outcome"))
                && entry.outcome() == CallKey.Outcome.Kind.RETURNED
                && (expected.containsKey("callBytes") || expected.containsKey("resultBytes"))) {
            expected.keySet().removeAll(List.of("arguments", "result", "exception", "reason"));
            expected.putAll(Map.of("outcome", "answered", "resultBytes", entry.value()));
            expected.putIfAbsent("callBytes", entry.operation());
        }
        return JsonText.shows(given, expected);
    }
}
