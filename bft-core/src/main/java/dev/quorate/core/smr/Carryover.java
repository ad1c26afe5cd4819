package dev.quorate.core.smr;

import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a running replica takes from one epoch into the next, beside its states. A faulty replica can end epochs, and must not
 * erase any of this by doing so. None of it is stored: a restart begins with {@link #NONE}.
 *
 * @param chunks what an unfinished state transfer has fetched, by digest
 */
public record Carryover(Timing timing, SortedMap<Digest, Bytes> chunks) {
    public static final Carryover NONE = new Carryover(new Timing(0, 0, Optional.empty()), new TreeMap<>());

    /**
     * How long primaries are given.
     *
     * @param doublings how often the view timeout has doubled
     * @param uiMillis how long a UI takes; 0 in PBFT
     * @param tenure the running tenure; empty if the next epoch's first primary begins a new one
     */
    public record Timing(int doublings, long uiMillis, Optional<Tenure> tenure) {}

    /** A replica's tenure as the primary, how many status intervals of it have passed, and whether the epoch had complaints. */
    public record Tenure(ReplicaId holder, long ticks, boolean hadComplaints) {}

    public Carryover {
        chunks = Collections.unmodifiableSortedMap(new TreeMap<>(chunks));
    }
}
