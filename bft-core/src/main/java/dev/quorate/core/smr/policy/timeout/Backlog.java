package dev.quorate.core.smr.policy.timeout;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Work;
import dev.quorate.core.smr.Work.Age;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The age of all {@link Work} that this replica waits for. Only doing the work ends its wait: no view, message or installed state
 * resets it. Clients send their requests anew in each epoch, so the ages of the last epoch lie dormant for a while.
 *
 * <p>Bound: two entries for each session, one for each replica, a few more, and {@value #CARRIED} from earlier epochs.
 */
public final class Backlog {
    private static final int CARRIED = 1 << 14;
    private static final Age NEW = new Age(0, 0);

    private final QuorumSystem quorums;
    private final Map<Work, Age> dormant = new LinkedHashMap<>();
    private Map<Work, Age> waiting = new LinkedHashMap<>();
    private long ticksInView;

    public Backlog(QuorumSystem quorums) {
        this.quorums = quorums;
    }

    /** A status interval has passed, and this work still waits. */
    public void onTick(List<Work> present) {
        ticksInView++;
        Map<Work, Age> before = waiting;
        waiting = new LinkedHashMap<>();
        for (Work work : present) {
            Age age = before.getOrDefault(work, Objects.requireNonNullElse(dormant.remove(work), NEW));
            waiting.put(work, new Age(age.ticks() + 1, age.tenures()));
        }
    }

    /** Ends the wait, even if the next tick lists the same work again. */
    public void onDone(Work work) {
        waiting.remove(work);
        dormant.remove(work);
    }

    /** Clients have had time to follow into this epoch. */
    public void forgetEarlierEpochs() {
        dormant.clear();
    }

    public void onEntered() {
        ticksInView = 0;
    }

    public long ticks(Work work) {
        return waiting.getOrDefault(work, NEW).ticks();
    }

    /** The longest wait of this kind. */
    public long ticks(Work.Kind kind) {
        return waiting.entrySet().stream()
                .filter(work -> work.getKey().kind() == kind)
                .mapToLong(work -> work.getValue().ticks())
                .reduce(0, Math::max);
    }

    /** The part of that wait for which the present primary is to blame. */
    public long ticksInView(Work.Kind kind) {
        return Math.min(ticks(kind), ticksInView);
    }

    /**
     * A tenure has ended. Work has outlived it if it has waited for {@code overdueTicks}. Of a client's requests, only the oldest counts.
     * The others may wait for it, and a faulty client could queue enough of them to outlive any primary.
     */
    void onTenureEnded(long overdueTicks) {
        Set<ClientId> counted = new TreeSet<>();
        for (Map.Entry<Work, Age> work : oldestFirst().toList()) {
            if (work.getValue().ticks() >= overdueTicks
                    && mayStillWait(work.getKey())
                    && clientOf(work.getKey()).map(counted::add).orElse(true)) {
                work.setValue(work.getValue().afterTenure());
            }
        }
    }

    private static Optional<ClientId> clientOf(Work work) {
        return work.kind() == Work.Kind.REQUEST && work.id() instanceof RequestId request
                ? Optional.of(request.client())
                : Optional.empty();
    }

    /** Dormant work ages only if it can outlast its epoch unseen, as requests and timers can. */
    private boolean mayStillWait(Work work) {
        return waiting.containsKey(work) || work.kind() == Work.Kind.REQUEST || work.kind() == Work.Kind.TIMER;
    }

    public boolean hasStuckWork() {
        return all().anyMatch(this::isStuck);
    }

    /** Whether the work has outlived a correct primary. A request has to outlive them all, because a faulty client can make some refuse it. */
    private boolean isStuck(Map.Entry<Work, Age> work) {
        Work.Kind kind = work.getKey().kind();
        return work.getValue().tenures()
                >= (kind == Work.Kind.REQUEST || kind == Work.Kind.REPLY ? quorums.n() : quorums.weak());
    }

    List<Map.Entry<Work, Age>> carryover() {
        return oldestFirst().limit(CARRIED).map(Map.Entry::copyOf).toList();
    }

    void inherit(List<Map.Entry<Work, Age>> earlier) {
        earlier.forEach(work -> dormant.put(work.getKey(), work.getValue()));
    }

    /** Among work of the same age, that which has outlived most tenures stays first. */
    private Stream<Map.Entry<Work, Age>> oldestFirst() {
        return all().sorted(Map.Entry.comparingByValue(Comparator.comparingLong(Age::ticks)
                .thenComparingInt(Age::tenures)
                .reversed()));
    }

    private Stream<Map.Entry<Work, Age>> all() {
        return Stream.concat(waiting.entrySet().stream(), dormant.entrySet().stream());
    }
}
