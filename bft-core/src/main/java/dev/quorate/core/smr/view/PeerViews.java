package dev.quorate.core.smr.view;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Tracks the highest view in which each replica has been, and the one that it asks for. This replica is among them.
 *
 * <p>A correct replica never goes back, unless it loses its memory. Then it begins again in a lower view, and its next
 * STATUS corrects the others' records. A request for another view counts for as long as it is repeated.
 */
final class PeerViews {
    private record RequestedView(View view, long expiresAtTick) {}

    private final Map<ReplicaId, View> reached = new TreeMap<>();
    private final Map<ReplicaId, RequestedView> requested = new TreeMap<>();
    private long tick;

    /** A replica has been in {@code view}. Returns whether that is news. */
    boolean hasBeenIn(ReplicaId replica, View view) {
        View known = reached.getOrDefault(replica, View.ZERO);
        if (view.compareTo(known) <= 0) {
            return false;
        }
        reached.put(replica, view);
        return true;
    }

    /** A replica is in {@code view}: it has forgotten any higher view that it was in. */
    void isNotBeyond(ReplicaId replica, View view) {
        reached.computeIfPresent(replica, (id, known) -> known.compareTo(view) > 0 ? view : known);
    }

    /** A replica asks for {@code view}; unless repeated, the request expires after {@code ticks} status intervals. */
    void asksFor(ReplicaId replica, View view, long ticks) {
        requested.put(replica, new RequestedView(view, tick + ticks));
    }

    /** The view that a replica asks for; view 0 if it asks for none. */
    View requestedBy(ReplicaId replica) {
        RequestedView request = requested.get(replica);
        return request == null ? View.ZERO : request.view;
    }

    /** A replica no longer asks for a later view. */
    void withdrawViewRequest(ReplicaId replica) {
        requested.remove(replica);
    }

    /** A status interval has passed. */
    void onTick() {
        tick++;
        requested.values().removeIf(request -> request.expiresAtTick <= tick);
    }

    /** The highest view that {@code count} replicas have reached, or ask for. */
    View wantedBy(int count) {
        Map<ReplicaId, View> highest = new TreeMap<>(reached);
        requested.forEach((replica, request) -> highest.merge(replica, request.view, PeerViews::later));
        return highest.values().stream()
                .sorted(Comparator.reverseOrder())
                .skip(count - 1L)
                .findFirst()
                .orElse(View.ZERO);
    }

    /** The lowest view in which {@code count} replicas at or above {@code view} can meet; empty if there are fewer. */
    Optional<View> meetingPoint(View view, int count) {
        return reached.values().stream()
                .filter(theirs -> theirs.compareTo(view) >= 0)
                .sorted()
                .skip(count - 1L)
                .findFirst();
    }

    static View later(View one, View other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
