package dev.quorate.core.smr.policy.stripe;

import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Holds something for the latest proposals of each view. The lowest positions are evicted first, so a replayed stripe cannot displace a
 * newer one. Views do not share their space, so neither can a faulty next primary.
 *
 * <p>Bound: for each view, {@value #POSITIONS} positions and the bytes of {@value #LARGEST_PROPOSALS} of the largest proposals.
 */
final class ProposalBuffer<V> {
    static final int POSITIONS = 256;
    static final int LARGEST_PROPOSALS = 8;

    private final NavigableMap<View, NavigableMap<SequenceNumber, V>> views = new TreeMap<>();
    private final long maxBytes;
    private final ToLongFunction<V> bytes;
    private final Consumer<V> onEvicted;

    ProposalBuffer(Limits limits, ToLongFunction<V> bytes, Consumer<V> onEvicted) {
        this.maxBytes = (long) LARGEST_PROPOSALS * limits.maxProposalBytes();
        this.bytes = bytes;
        this.onEvicted = onEvicted;
    }

    /** Adds a value unless the proposal has one. Returns the proposal's value, if there is space for it. */
    Optional<V> putIfAbsent(ProposalId id, V value) {
        NavigableMap<SequenceNumber, V> positions = in(id.view());
        if (positions.putIfAbsent(id.at(), value) == null) {
            while (positions.size() > POSITIONS
                    || positions.values().stream().mapToLong(bytes).sum() > maxBytes) {
                onEvicted.accept(positions.pollFirstEntry().getValue());
            }
        }
        return Optional.ofNullable(positions.get(id.at()));
    }

    /** The values of one view, which the caller may remove. */
    NavigableMap<SequenceNumber, V> in(View view) {
        return views.computeIfAbsent(view, first -> new TreeMap<>());
    }

    void evictBelow(long view) {
        while (!views.isEmpty() && views.firstKey().number() < view) {
            views.pollFirstEntry().getValue().values().forEach(onEvicted);
        }
    }
}
