package dev.quorate.core.smr.policy.primary;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.RequestId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Notices a client that still sends a request long after it sent that one or a later one. It waits for replies, whatever
 * this replica has done with the request: executed it, kept it or refused it.
 *
 * <p>Bound: three numbers for each of a client's last {@code S_c} sessions.
 */
final class RepeatedRequests {
    private static final class Marks {
        /** The client had sent this number at {@link #tick}. */
        private long young;

        private long tick;
        /** It had sent this number long ago. */
        private long old;
    }

    private final int sessionsPerClient;
    private final Map<ClientId, Map<Long, Marks>> clients = new TreeMap<>();

    RepeatedRequests(int sessionsPerClient) {
        this.sessionsPerClient = sessionsPerClient;
    }

    /** A client has sent a request itself. Returns whether it has waited for {@code longTicks}. */
    boolean isOverdue(RequestId request, long now, long longTicks) {
        Map<Long, Marks> sessions =
                clients.computeIfAbsent(request.client(), client -> new LinkedHashMap<>(2, 1, true));
        Marks marks = sessions.computeIfAbsent(request.session(), session -> new Marks());
        if (sessions.size() > sessionsPerClient) {
            sessions.remove(sessions.keySet().iterator().next());
        }
        if (marks.young == 0 || now - marks.tick >= longTicks) {
            marks.old = marks.young;
            marks.young = Math.max(marks.young, request.number());
            marks.tick = now;
        }
        return request.number() <= marks.old;
    }

    /** A view was entered: its primary is not to blame for earlier waits. */
    void startOver() {
        clients.clear();
    }
}
