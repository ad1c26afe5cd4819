package dev.quorate.operator.inspect;

import dev.quorate.core.CallKey;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.message.Origin;
import dev.quorate.core.message.Statement;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.journal.JournalEntry;
import dev.quorate.objects.journal.store.CallInputs;
import dev.quorate.objects.journal.store.StoredEntry;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Confirms a receipt by its entry in an export. The receipt's own signatures do not matter, so only the entry is shown. */
final class ReceiptInJournal {
    private final ReceiptContent receipt;
    private final Statement stated;
    private StoredEntry found;

    private ReceiptInJournal(Receipt receipt) throws InvalidProofException {
        this.receipt = ReceiptContent.decode(receipt.encode());
        this.stated = Statement.decode(this.receipt.statement());
    }

    static JournalEntry confirm(Receipt receipt, Path export, Bytes clusterId, TrustOptions trust)
            throws IOException, InvalidProofException {
        ReceiptInJournal search = new ReceiptInJournal(receipt);
        ExportCheck check = new ExportCheck(export, trust, new AuditPeriod());
        check.run(clusterId, search::onLine);
        if (check.hasUnsigned()) {
            throw CliException.mistake(Text.quote(export)
                    + " has unsigned entries, so it confirms nothing. Export the journal to a new file");
        } else if (search.found == null) {
            throw CliException.mistake(Text.quote(export) + " has no entry that matches this receipt at position "
                    + search.stated.origin().position().value()
                    + ". The receipt is forged or undone, or its call is withheld, expired or read-only");
        } else if (!search.found.isChained()) {
            trust.doubt(
                    "the entry is from before level 6, and confirms neither the receipt's index nor its idempotency key. Tell calls apart by the entry's number");
        }
        return search.found.content();
    }

    private void onLine(ExportLine line) {
        if (line instanceof ExportLine.Disclosed entry
                && hasSameOrigin(entry.stored().content())
                && hasSameCall(entry.stored())) {
            found = entry.stored();
        }
    }

    private boolean hasSameOrigin(JournalEntry entry) {
        Origin origin = stated.origin();
        return !entry.isTimer()
                && entry.position().equals(origin.position())
                && entry.time().equals(origin.time())
                && entry.client().equals(stated.client())
                && entry.clientName().equals(origin.clientName())
                && entry.serviceVersion() == origin.serviceVersion()
                && entry.outcome() == receipt.outcome().kind();
    }

    private boolean hasSameCall(StoredEntry entry) {
        Bytes result = stated.result().value();
        if (!stated.call().equals(Digest.sha256(receipt.call()))) {
            return false;
        } else if (entry.isChained()) {
            CallInputs inputs = CallInputs.decode(entry.inputs());
            return inputs.index() == stated.origin().index()
                    && inputs.receipt()
                            .equals(Optional.of(CallInputs.receiptDigest(receipt.call(), result.unsafeArray())));
        }
        return CallKey.callIn(receipt.call()).equals(entry.content().operation())
                && result.equals(entry.content().value());
    }
}
