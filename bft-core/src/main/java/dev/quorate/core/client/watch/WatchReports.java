package dev.quorate.core.client.watch;

import dev.quorate.core.MapChanges;
import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.WatchReply.Report;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Each replica's latest report for one watch, and the history on which they agree. */
final class WatchReports {
    private final Map<ReplicaId, Report> reports = new TreeMap<>();

    /**
     * The reports' cached weights. Otherwise each small message from a faulty replica would make the client weigh all
     * its large reports again.
     */
    private final Map<ReplicaId, Long> weights = new TreeMap<>();

    void put(ReplicaId replica, Report report) {
        weights.put(replica, report.weight());
        reports.put(replica, report);
    }

    void remove(ReplicaId replica) {
        reports.remove(replica);
    }

    void clear() {
        reports.clear();
    }

    /** See {@link Report#weight}; 0 if the replica has no report here. */
    long weight(ReplicaId replica) {
        return reports.containsKey(replica) ? weights.get(replica) : 0;
    }

    /** The highest position that the given number of replicas claim to have executed; empty if fewer have reported. */
    Optional<SequenceNumber> executedBy(int replicas) {
        return highest(reports.values().stream().map(Report::executed), replicas);
    }

    /** Whether the given number of replicas claim to have executed more than {@code position}. */
    boolean areBeyond(SequenceNumber position, int replicas) {
        return executedBy(replicas).filter(at -> at.isAfter(position)).isPresent();
    }

    /** How many replicas claim to have executed no more than {@code position}. */
    long notBeyond(SequenceNumber position) {
        return reports.values().stream()
                .filter(report -> !report.executed().isAfter(position))
                .count();
    }

    boolean hasChanges(ReplicaId replica) {
        return reports.containsKey(replica) && !reports.get(replica).changes().isEmpty();
    }

    /** Whether any replica claims a change. */
    boolean haveChanges() {
        return reports.keySet().stream().anyMatch(this::hasChanges);
    }

    /**
     * The longest history after {@code after} on which {@code witnesses} replicas agree. They agree on what changed, and that nothing
     * else did. It ends at a position that {@code executors} replicas have executed.
     */
    MapChanges agreed(SequenceNumber after, int witnesses, int executors) {
        SequenceNumber limit = executedBy(executors).orElse(after);
        List<MapChanges> histories = reports.values().stream()
                .filter(report -> !report.since().isAfter(after))
                .map(report -> part(report.changes(), after, min(report.position(), limit)))
                .toList();
        MapChanges best = new MapChanges(List.of(), after, false);
        for (MapChanges history : histories) {
            SequenceNumber end = highest(histories.stream().map(other -> commonEnd(history, other)), witnesses)
                    .orElse(after);
            if (end.isAfter(best.position())) {
                best = part(history.changes(), after, end);
            }
        }
        return best;
    }

    private static MapChanges part(List<Change> changes, SequenceNumber after, SequenceNumber end) {
        List<Change> within = changes.stream()
                .filter(change ->
                        change.position().isAfter(after) && !change.position().isAfter(end))
                .toList();
        return new MapChanges(within, end, false);
    }

    /** The last position up to which two histories are equal. */
    private static SequenceNumber commonEnd(MapChanges one, MapChanges other) {
        int equal = 0;
        int shorter = Math.min(one.changes().size(), other.changes().size());
        while (equal < shorter
                && one.changes().get(equal).equals(other.changes().get(equal))) {
            equal++;
        }
        return min(endBefore(one, equal), endBefore(other, equal));
    }

    /** The last position of a history that lies before the change with this index. */
    private static SequenceNumber endBefore(MapChanges history, int index) {
        return index < history.changes().size()
                ? history.changes().get(index).position().plus(-1)
                : history.position();
    }

    private static Optional<SequenceNumber> highest(Stream<SequenceNumber> positions, int rank) {
        return positions.sorted(Comparator.reverseOrder()).skip(rank - 1L).findFirst();
    }

    private static SequenceNumber min(SequenceNumber one, SequenceNumber other) {
        return one.isAfter(other) ? other : one;
    }
}
