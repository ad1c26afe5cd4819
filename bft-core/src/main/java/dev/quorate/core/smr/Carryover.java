package dev.quorate.core.smr;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.state.ExpiredResults;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a running replica takes from one epoch into the next, beside its states. A faulty replica can end epochs, and must not
 * erase any of this by doing so. None of it is stored: a restart begins with {@link #NONE}.
 *
 * @param epochsWithLaggard how many renewals in a row have left a replica behind
 * @param chunks what an unfinished state transfer has fetched, by digest
 * @param expired the swept results for which clients may still wait
 * @param credits what sessions have granted. A replica that is still an epoch behind drops their new grant
 * @param serviceTimes what each client's calls have cost
 */
public record Carryover(
        Timing timing,
        Judging judging,
        CoolDown coolDown,
        Ends ends,
        int epochsWithLaggard,
        SortedMap<Digest, Bytes> chunks,
        List<ExpiredResults.Carried> expired,
        List<Credit> credits,
        Map<ClientId, Usage> serviceTimes) {
    public static final Carryover NONE = new Carryover(new Timing(0, 0, Optional.empty()), new TreeMap<>());

    /** The total service time of some recent calls, and their number. */
    public record Mean(double nanos, double calls) {
        public long perCall() {
            return (long) (nanos / calls);
        }
    }

    /**
     * How much of the service one client has used.
     *
     * @param streak how many of its calls have ended since its last pause
     * @param longestNanos its longest call since its last pause outside a restraint
     * @param restrainedUntilMillis by the machine's clock
     */
    public record Usage(Mean mean, long totalNanos, long streak, long longestNanos, long restrainedUntilMillis) {}

    /**
     * How long primaries are given.
     *
     * @param doublings how often the view timeout has doubled
     * @param uiMillis how long a UI takes, or in PBFT an external signature
     * @param tenure the running tenure; empty if the next epoch's first primary begins a new one
     * @param calmTicks for how long nothing has waited long
     * @param calmBatches how many batches were executed meanwhile
     * @param backlog the work that waited, the oldest first
     */
    public record Timing(
            int doublings,
            long uiMillis,
            Optional<Tenure> tenure,
            long calmTicks,
            int calmBatches,
            List<Map.Entry<Work, Work.Age>> backlog) {
        public Timing(int doublings, long uiMillis, Optional<Tenure> tenure) {
            this(doublings, uiMillis, tenure, 0, 0, List.of());
        }
    }

    /** The recent lag of the service and the ages of the last trials, in status intervals. */
    public record Judging(long lagTicks, List<Long> trialAges) {}

    /** What is left of the cool-down after the last checkpoint: here, and at most at any correct replica. */
    public record CoolDown(long ticks, long mostTicks) {}

    /** Who rejoined at the end of each of the last epochs, by permanent number and the oldest first, and whether a failed migration ended the latest. */
    public record Ends(List<List<Integer>> rejoined, boolean hasMigrationFailed) {
        public static final Ends NONE = new Ends(List.of(), false);
    }

    /** What is left of a session's credit for large answers, and the latest request whose result was sent or offered. */
    public record Credit(ClientId client, long session, long bytes, Optional<RequestId> lastResult) {}

    /** That of a replica whose service is quick, and which has tried no primary. */
    public Carryover(Timing timing, SortedMap<Digest, Bytes> chunks) {
        this(
                timing,
                new Judging(0, List.of()),
                new CoolDown(0, 0),
                Ends.NONE,
                0,
                chunks,
                List.of(),
                List.of(),
                new TreeMap<>());
    }

    /**
     * A replica's tenure as the primary.
     *
     * @param predecessors how many primaries have come before it, up to {@code f}
     * @param age how many status intervals of it have passed
     * @param ticks the same without grace periods
     * @param hadComplaints whether the epoch had complaints
     */
    public record Tenure(ReplicaId holder, int predecessors, long age, long ticks, boolean hadComplaints) {}

    public Carryover {
        chunks = Collections.unmodifiableSortedMap(new TreeMap<>(chunks));
    }
}
