package dev.quorate.core.smr;

import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a running replica takes from one epoch into the next, beside its states. A faulty replica can end epochs, and must not
 * erase any of this by doing so. None of it is stored: a restart begins with {@link #NONE}.
 *
 * @param timeoutDoublings how often the view timeout has doubled
 * @param uiMillis how long a UI takes; 0 in PBFT
 * @param paces the best periods of the last primaries, oldest first
 * @param chunks what an unfinished state transfer has fetched, by digest
 */
public record Carryover(int timeoutDoublings, long uiMillis, List<Pace> paces, SortedMap<Digest, Bytes> chunks) {
    public static final Carryover NONE = new Carryover(0, 0, List.of(), new TreeMap<>());

    /** How many requests a primary ordered in one period, each with its {@link #weight}, and how long they waited on average. */
    public record Pace(ReplicaId primary, long requests, double waitMillis) {
        /** Transferring and hashing this many bytes costs about as much as ordering an empty request. */
        public static final int BYTES_OF_A_REQUEST = 2048;

        /** For how many requests an operation counts. Otherwise a correct primary would look slow when requests become larger. */
        public static long weight(Bytes operation) {
            return 1L + operation.length() / BYTES_OF_A_REQUEST;
        }
    }

    public Carryover {
        paces = List.copyOf(paces);
        chunks = Collections.unmodifiableSortedMap(new TreeMap<>(chunks));
    }
}
