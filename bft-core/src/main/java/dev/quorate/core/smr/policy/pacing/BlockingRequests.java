package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.policy.admission.RequestPool;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Spaces out a client's requests that each fill the primary's window, and so block all other clients. Those need a round trip to come
 * back with their next calls, while a faulty client has its own in the pool already. So if others have had to wait for over half a timeout, they get a <i>gap</i>
 * that is as long as the blocking request took, or up to {@value #LONGEST_GAP} times as long while they keep the links busy. The gap ends
 * early if nobody uses it, so the primary never seems silent.
 *
 * <p>Without this, correct clients lose most of their calls in the row {@code client-floods-thinnest-links}.
 */
final class BlockingRequests {
    private static final int LONGEST_GAP = 3;

    private record Gap(long sinceTick, long ticks) {}

    private final Pipeline pipeline;
    private final RequestPool pool;
    private final long timeoutTicks;

    /** By client: when its blocking request in flight was proposed. */
    private final Map<ClientId, Long> proposedAt = new TreeMap<>();

    private final Map<ClientId, Gap> gaps = new TreeMap<>();
    private long tick;
    private long orderedAt;

    BlockingRequests(Limits limits, Pipeline pipeline, RequestPool pool) {
        this.pipeline = pipeline;
        this.pool = pool;
        this.timeoutTicks = limits.ticks(Limit.VIEW_TIMEOUT);
    }

    boolean holdsBack(ClientId client, long bytes) {
        return pipeline.exceedsWindow(bytes)
                && (pool.hasProposed(client) || (gaps.containsKey(client) && lasts(gaps.get(client), bytes)));
    }

    private boolean lasts(Gap gap, long bytes) {
        long age = tick - gap.sinceTick();
        return age < gap.ticks()
                ? pipeline.open() > 0 || tick - orderedAt < timeoutTicks / 4
                : age < LONGEST_GAP * gap.ticks() && pipeline.isBusyWithLessThan(bytes / 2);
    }

    void onProposed(Request request) {
        if (pipeline.exceedsWindow(request.weight())) {
            proposedAt.put(request.client(), tick);
        }
    }

    void onScheduled(List<Request> requests) {
        orderedAt = tick;
        for (Request request : requests) {
            Long since = proposedAt.remove(request.client());
            if (since != null
                    && tick - since > timeoutTicks / 2
                    && (requests.size() > 1 || pool.hasOthersThan(request.client()))) {
                gaps.put(request.client(), new Gap(tick, tick - since));
            }
        }
    }

    /** A status interval has passed. */
    void onTick() {
        tick++;
    }

    void onEntered() {
        proposedAt.clear();
    }
}
