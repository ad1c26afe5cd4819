package dev.quorate.core.smr.execution;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.core.smr.Footprint;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The batches that this replica has executed last, even below the stable checkpoint, for peers that are no further
 * behind. Without them, a peer that is still fetching a state when the others discard the following batches would have
 * to fetch the next state, and so on while the load lasts.
 *
 * <p>Bound: {@link dev.quorate.core.Limit#HISTORY_BYTES}. In memory only: after a restart it is empty.
 */
public final class History {
    private static final int OVERHEAD_BYTES = 256;

    private final long maxBytes;
    /** Kept in wire format only: decoded batches would take several times the memory. */
    private final NavigableMap<SequenceNumber, Batch> batches = new TreeMap<>();

    private long bytes;

    public History(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** {@code batch} is executed at {@code at}, after all earlier ones. */
    void add(SequenceNumber at, Batch batch) {
        batches.put(at, new Batch(Optional.empty(), List.of(), ProposedValues.NONE, batch.encoded(), batch.digest()));
        bytes += size(batch);
        while (bytes > maxBytes) {
            bytes -= size(batches.pollFirstEntry().getValue());
        }
    }

    private static long size(Batch batch) {
        return Footprint.of(batch.encoded().length()) + OVERHEAD_BYTES;
    }

    /** Another state was installed: what was executed before does not lead to what follows. */
    void startOver() {
        batches.clear();
        bytes = 0;
    }

    /** What was executed at a position: its digest and encoding, and nothing else. */
    Optional<Batch> find(SequenceNumber at) {
        return Optional.ofNullable(batches.get(at));
    }
}
