package dev.quorate.sample.kv;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.KeyRange;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateProof;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.ExecutedCall;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KvResult.Entry;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.OperationFormat;
import dev.quorate.sample.kv.format.ResultFormat;
import dev.quorate.sample.kv.layout.KvLayout;
import java.util.List;
import java.util.Optional;

/**
 * What a proof shows of a key-value store: at {@code position}, it had these entries from {@code from} up to
 * {@code to}, and no others. Immutable.
 *
 * @param epoch the number of the epoch whose replicas vouch for it
 * @param from inclusive
 * @param to exclusive; empty for the end of the store
 * @param more whether a limit truncated the proof, so that the requested range continues at {@code to}
 */
public record ProvenRange(
        long epoch, SequenceNumber position, Bytes from, Optional<Bytes> to, List<Entry> entries, boolean more) {

    public ProvenRange {
        entries = List.copyOf(entries);
    }

    /**
     * Verifies the receipt for a get or a scan, and decodes its keys and values.
     *
     * @throws InvalidProofException if the receipt is invalid or {@linkplain ClusterHistory doubtful}, or is of another call
     * @since 2.0
     */
    public static ProvenRange check(Receipt receipt, ClusterConfig cluster) throws InvalidProofException {
        return check(receipt, ClusterHistory.of(cluster));
    }

    /**
     * Verifies such a receipt against a history, and applies the history's rule for old signatures.
     *
     * @since 2.0
     */
    public static ProvenRange check(Receipt receipt, ClusterHistory history) throws InvalidProofException {
        ExecutedCall call = history.checkState(receipt);
        try {
            KvOperation read = OperationFormat.decode(call.operation());
            KvResult result =
                    call.outcome() == CallKey.Outcome.Kind.RETURNED ? ResultFormat.decode(call.value()) : null;
            if (read instanceof KvOperation.Get get && result instanceof KvResult.Value found) {
                List<Entry> entries = found.value().map(value -> new Entry(get.key(), value)).stream()
                        .toList();
                return new ProvenRange(call.epoch(), call.position(), get.key(), after(get.key()), entries, false);
            } else if (read instanceof KvOperation.Scan scan && result instanceof KvResult.Page page) {
                List<Entry> entries = page.entries();
                Optional<Bytes> to = page.more() ? after(entries.getLast().key()) : scan.to();
                return new ProvenRange(call.epoch(), call.position(), scan.from(), to, entries, page.more());
            }
        } catch (FormatException | IndexOutOfBoundsException e) {
            // Another service has executed the call.
        }
        throw new InvalidProofException(
                RejectionReason.MALFORMED, "the receipt is not of a successful get or scan: check it as a receipt");
    }

    private static Optional<Bytes> after(Bytes key) {
        return KeyRange.key(key).to();
    }

    /**
     * Verifies a proof of a release up to 1.0, as {@link StateProof#check} does, and decodes its keys and values.
     *
     * @throws InvalidProofException if the proof is invalid, or is not from a fully migrated store, so that it might omit
     *     existing keys
     */
    public static ProvenRange check(StateProof proof, ClusterConfig cluster) throws InvalidProofException {
        return check(proof, ClusterHistory.of(cluster));
    }

    /** Verifies a proof against a history's trusted configuration, and applies the history's rule for old signatures. */
    public static ProvenRange check(StateProof proof, ClusterHistory history) throws InvalidProofException {
        ProvenEntries proven = history.check(proof);
        if (!proven.firstKey().equals(KvLayout.LAST_REMOVAL)) {
            throw new InvalidProofException(
                    RejectionReason.NOT_PERMITTED,
                    "the proof is of a store that had not finished kv migrate, or of another service");
        }
        try {
            return new ProvenRange(
                    proven.epoch(),
                    proven.position(),
                    userKey(proven.query().from()),
                    proven.completeUpTo().map(ProvenRange::userKey),
                    proven.entries().stream()
                            .map(entry -> new Entry(userKey(entry.key()), KvLayout.userValue(entry.value())))
                            .toList(),
                    proven.rest().isPresent());
        } catch (IllegalArgumentException e) {
            throw new InvalidProofException(
                    RejectionReason.MALFORMED, "the proof is not about the keys of a key-value store");
        }
    }

    private static Bytes userKey(Bytes key) {
        return KvLayout.userKey(key).orElseThrow(IllegalArgumentException::new);
    }

    /** Returns whether the range holds no key but {@link #from}, as in the proof of a value or an absence. */
    public boolean isSingleKey() {
        return to.equals(after(from));
    }
}
