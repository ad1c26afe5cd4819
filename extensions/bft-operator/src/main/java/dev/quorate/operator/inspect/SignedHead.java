package dev.quorate.operator.inspect;

import dev.quorate.core.InvalidProofException;
import dev.quorate.core.proof.ReceiptContent;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.objects.journal.store.JournalHead;
import java.util.Optional;

/** A journal's head with its receipt, whose signatures the caller checks. */
record SignedHead(Receipt receipt, long epoch, JournalHead content) {
    /** Empty for the receipt of any other call. */
    static Optional<SignedHead> in(Receipt receipt) throws InvalidProofException {
        ReceiptContent signed = ReceiptContent.decode(receipt.encode());
        try {
            return signed.call().equals(JournalHead.CALL)
                    ? Optional.of(new SignedHead(
                            receipt,
                            signed.epoch(),
                            JournalHead.decode(signed.outcome().result())))
                    : Optional.empty();
        } catch (RuntimeException e) {
            return Optional.empty(); // The read was refused.
        }
    }
}
