package dev.quorate.core.health;

import dev.quorate.core.ReplicaId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;

/** Which replicas hear each other. A link needs the word of both ends, so a liar can deny only its own links. */
public final class Links {
    private static final int MOST_TO_SEARCH = 12;

    private final BiPredicate<ReplicaId, ReplicaId> hears;

    /** @param hears whether the first replica says that it hears the second */
    public Links(BiPredicate<ReplicaId, ReplicaId> hears) {
        this.hears = hears;
    }

    public boolean isMissing(ReplicaId one, ReplicaId other) {
        return !one.equals(other) && !(hears.test(one, other) && hears.test(other, one));
    }

    /**
     * The size of the largest group of these replicas in which no link is missing. That problem is NP-hard, so among more than {@value
     * #MOST_TO_SEARCH} replicas this takes the best-linked one without a search. The size may then be too small, but never too large.
     */
    public int largestGroup(List<ReplicaId> replicas) {
        if (replicas.isEmpty()) {
            return 0;
        }
        ReplicaId best = countMissing(replicas.get(0), replicas) == 0
                ? replicas.get(0)
                : Collections.min(replicas, Comparator.comparingLong(each -> countMissing(each, replicas)));
        // The largest group has that replica, or else one that lacks the link to it.
        return 1
                + replicas.stream()
                        .filter(member ->
                                member.equals(best) || (replicas.size() <= MOST_TO_SEARCH && isMissing(best, member)))
                        .mapToInt(member -> largestGroup(linkedTo(member, replicas)))
                        .max()
                        .orElseThrow();
    }

    private List<ReplicaId> linkedTo(ReplicaId replica, List<ReplicaId> others) {
        return others.stream()
                .filter(other -> !other.equals(replica) && !isMissing(replica, other))
                .toList();
    }

    private long countMissing(ReplicaId replica, List<ReplicaId> others) {
        return others.stream().filter(other -> isMissing(replica, other)).count();
    }
}
