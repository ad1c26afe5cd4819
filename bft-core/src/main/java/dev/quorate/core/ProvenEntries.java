package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * The verified content of a proof. The state at {@code position} had these entries, and no others from the query's
 * first key up to {@link #completeUpTo}. It may have changed since. Immutable.
 *
 * @param epoch the number of the epoch whose replicas vouch for the state
 * @param position that of the batch with the read; for a {@link StateProof}, the checkpoint
 * @param query the query that the proof answers. Compare it with yours, because a valid proof may answer a different one
 * @param entries in key order
 * @param rest the query for the remainder of the range, if a limit has truncated the proof
 * @param firstKey the smallest key of the whole map, which a {@link StateProof} shows, and with which a service may have marked
 *     its state. Empty for any other proof
 * @param serviceVersion the version whose format the entries have. Check it before you read them: a migration may have moved keys
 */
public record ProvenEntries(
        long epoch,
        SequenceNumber position,
        ProofQuery query,
        List<StateMap.Entry> entries,
        Optional<ProofQuery> rest,
        Bytes firstKey,
        int serviceVersion) {

    public ProvenEntries {
        entries = List.copyOf(entries);
    }

    /** Returns the exclusive end of the proven range, or empty for the end of the map. */
    public Optional<Bytes> completeUpTo() {
        return rest.map(ProofQuery::from).or(query::to);
    }

    /**
     * Returns the value of a key, or empty if the key is proven to be absent.
     *
     * @throws IllegalArgumentException if the key is outside the proven range
     */
    public Optional<Bytes> get(Bytes key) {
        if (key.compareTo(query.from()) < 0
                || completeUpTo().filter(end -> key.compareTo(end) >= 0).isPresent()) {
            throw new IllegalArgumentException("the proof does not cover this key");
        }
        return entries.stream()
                .filter(entry -> entry.key().equals(key))
                .map(StateMap.Entry::value)
                .findFirst();
    }
}
