package dev.quorate.core.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.message.RequestId;

/**
 * Delays a retransmission while replies may be queued behind large results. Each replica would answer it with another whole result.
 * Once {@code n-f} replicas have answered a probe, the request or its replies are really missing.
 */
final class QueuedReplies {
    private final CallTimes times;
    private final Probes probes;
    private final ResultWindow results;
    private ClusterConfig config;

    /** The request for which probes are in flight; null if there is none. */
    private RequestId probedFor;

    private long mark;

    QueuedReplies(CallTimes times, Probes probes, ResultWindow results) {
        this.times = times;
        this.probes = probes;
        this.results = results;
    }

    void configure(ClusterConfig inForce) {
        config = inForce;
    }

    /** The retransmission timer has expired after {@code timeout} nanoseconds. Returns whether it is too early to tell. */
    boolean mayArrive(OutstandingRequests requests, long timeout) {
        Outstanding oldest = requests.oldestUnexecuted();
        if (oldest == null || !(results.expectsBulk() || requests.all().stream().anyMatch(Outstanding::hasDigest))) {
            return false;
        }
        if (times.now() - oldest.sentAt < timeout) {
            return true;
        }
        if (!oldest.id().equals(probedFor)) {
            probedFor = oldest.id();
            mark = probes.mark();
        }
        long sending = config.replicas().stream()
                .filter(replica -> probes.isInTransit(replica.id(), mark))
                .count();
        if (sending <= config.f()) {
            probedFor = null;
        }
        return probedFor != null;
    }
}
