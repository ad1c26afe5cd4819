package dev.quorate.sample.kv;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidProofException;
import dev.quorate.core.ProofQuery;
import dev.quorate.core.ProvenEntries;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateProof;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KvResult.Entry;
import dev.quorate.sample.kv.layout.KvLayout;
import java.util.List;
import java.util.Optional;

/**
 * What a {@link StateProof} shows of a key-value store: at {@code position}, it had these entries from {@code from} up to
 * {@code to}, and no others. Immutable.
 *
 * @param epoch the epoch whose replicas vouch for it
 * @param from inclusive
 * @param to exclusive; empty for the end of the store
 * @param more whether a limit truncated the proof, so that the requested range continues at {@code to}
 */
public record ProvenRange(
        Epoch epoch, SequenceNumber position, Bytes from, Optional<Bytes> to, List<Entry> entries, boolean more) {

    public ProvenRange {
        entries = List.copyOf(entries);
    }

    /** Returns the proof query for a key. Throws {@link IllegalArgumentException} if a get would. */
    public static ProofQuery queryOfKey(Bytes userKey) {
        return ProofQuery.key(KvLayout.key(new KvOperation.Get(userKey).key()));
    }

    /** Returns the proof query for a key range. Throws {@link IllegalArgumentException} if a scan would, or if the range is empty. */
    public static ProofQuery queryOfRange(Bytes from, Optional<Bytes> to, int limit) {
        KvOperation.Scan scan = new KvOperation.Scan(from, to, limit);
        return new ProofQuery(KvLayout.key(scan.from()), scan.to().map(KvLayout::key), scan.limit());
    }

    /**
     * Verifies a proof as {@link StateProof#check} does, and decodes its keys and values.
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
        return ProofQuery.range(from, to).isSingleKey();
    }
}
