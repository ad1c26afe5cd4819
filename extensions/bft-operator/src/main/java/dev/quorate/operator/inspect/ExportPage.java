package dev.quorate.operator.inspect;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.objects.codec.Untyped;
import dev.quorate.objects.inspect.JournalEntries;
import dev.quorate.objects.journal.Journal;
import dev.quorate.objects.journal.store.JournalRead;
import dev.quorate.objects.journal.store.StoredEntry;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A page of the journal as lines of an export, for entries from before level 6: one for the expired entries, if there are any, and one for each entry. The first line
 * also has the receipts, from which all of the lines follow.
 *
 * @param receipts of the reads that gave the page: several if an entry exceeds a result, and none below level 4
 */
record ExportPage(String cluster, long epoch, Journal.Page content, List<StoredEntry> entries, List<Receipt> receipts) {
    static final String MISSED = "missed";
    static final String EPOCH = "exportEpoch";
    static final String RECEIPTS = "receipts";

    /** The page in at least one receipt. The caller checks the signatures. */
    static ExportPage of(List<Receipt> receipts) throws InvalidProofException {
        ReceiptContent first = ReceiptContent.decode(receipts.get(0).encode());
        long from = JournalRead.of(first.call()).orElseThrow(ExportPage::noPage).from();
        JournalRead.PageAssembler assembler = new JournalRead.PageAssembler(from);
        Optional<Journal.Page> page = Optional.empty();
        for (Receipt receipt : receipts) {
            ReceiptContent part = ReceiptContent.decode(receipt.encode());
            // A recovery between two epochs may have replaced the entry, so that its parts do not belong together.
            if (page.isPresent()
                    || part.epoch() != first.epoch()
                    || !part.call().equals(assembler.nextCall())) {
                throw noPage();
            }
            try {
                page = assembler.add(Bytes.wrap(part.outcome().result()));
            } catch (RuntimeException e) {
                throw noPage();
            }
        }
        return new ExportPage(
                first.clusterId().toHex(),
                first.epoch(),
                page.orElseThrow(ExportPage::noPage),
                assembler.entries(),
                receipts);
    }

    private static InvalidProofException noPage() {
        return new InvalidProofException(
                RejectionReason.MALFORMED, "the receipts do not show one page of the journal, read in one epoch");
    }

    /** The first number that the page covers, by an entry or as expired. */
    long from() {
        return content.next() - content.entries().size() - content.missed();
    }

    int lineCount() {
        return content.entries().size() + Long.signum(content.missed());
    }

    ExportLine meaning(int index) {
        int entry = index - Long.signum(content.missed());
        return entry < 0
                ? new ExportLine.Marker(from() + content.missed() - 1, content.missed())
                : new ExportLine.Disclosed(entries.get(entry), false);
    }

    Map<String, Object> line(int index) {
        int entry = index - Long.signum(content.missed());
        Map<String, Object> line = Untyped.object("cluster", cluster, EPOCH, epoch);
        line.putAll(
                entry < 0
                        ? Untyped.object("number", from() + content.missed() - 1, MISSED, content.missed())
                        : JournalEntries.show(content.entries().get(entry)));
        if (index == 0 && !receipts.isEmpty()) {
            line.put(RECEIPTS, receipts.stream().map(Receipt::encode).toList());
        }
        return line;
    }
}
