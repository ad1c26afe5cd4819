package dev.quorate.core.health;

import dev.quorate.core.ReplicaId;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;

/** Which replicas hear each other. A link needs the word of both ends, so a Byzantine replica can deny only its own links. */
public final class Links {
    /** Each status runs a search, and Byzantine replicas can make that hard. */
    private static final int MOST_LOOKUPS = 100_000;

    private final BiPredicate<ReplicaId, ReplicaId> hears;

    /** @param hears whether the first replica says that it hears the second */
    public Links(BiPredicate<ReplicaId, ReplicaId> hears) {
        this.hears = hears;
    }

    public boolean isMissing(ReplicaId one, ReplicaId other) {
        return !one.equals(other) && !(hears.test(one, other) && hears.test(other, one));
    }

    /**
     * The size of the largest group of these replicas in which no link is missing. That problem is NP-hard, so the search is bounded.
     * Among dozens of replicas with many missing links, the size may be too small, but it is never too large.
     */
    public int largestGroup(List<ReplicaId> replicas) {
        Search search = new Search();
        search.among(replicas);
        return search.largest;
    }

    private final class Search {
        private int largest;
        private long lookups;

        /** The group lacks the worst-linked replica, or else all replicas to which that one has no link. */
        void among(List<ReplicaId> replicas) {
            if (replicas.size() <= largest || (largest > 0 && lookups > MOST_LOOKUPS)) {
                return;
            }
            lookups += (long) replicas.size() * replicas.size();
            List<Long> missing =
                    replicas.stream().map(each -> countMissing(each, replicas)).toList();
            long most = Collections.max(missing);
            if (most == 0) {
                largest = replicas.size();
                return;
            }
            ReplicaId worst = replicas.get(missing.indexOf(most));
            among(replicas.stream().filter(other -> !other.equals(worst)).toList());
            among(replicas.stream().filter(other -> !isMissing(worst, other)).toList());
        }
    }

    private long countMissing(ReplicaId replica, List<ReplicaId> others) {
        return others.stream().filter(other -> isMissing(replica, other)).count();
    }
}
