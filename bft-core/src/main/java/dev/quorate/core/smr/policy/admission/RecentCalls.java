package dev.quorate.core.smr.policy.admission;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Request;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which clients have lately had calls ordered. A <i>bulk client</i> is one of those that use up most of {@code windowBytes}, and so
 * cause checkpoints.
 *
 * <p>Bound: two numbers for each client of the configuration.
 */
public final class RecentCalls {
    /** A bulk client has had at least this part of a section's bytes, and a quarter of what the largest client has had. */
    private static final int PARTS_OF_SECTION = 16;

    private final int sectionPositions;
    private final long leastBulkBytes;
    /** Below the view timeout: a primary that waits for calls must not seem silent. */
    private final long quietTicks;
    /** Two fifths of the clients' timeout, which leaves a backup the time for its own snapshot. */
    private final long idleTicks;

    /** The bytes of each client in this section, and in the one before. */
    private final Map<ClientId, long[]> bytes = new TreeMap<>();

    private long section;
    private long mostBytes;
    private long ticksSinceCall;
    private long ticksSinceSmallCall;

    public RecentCalls(Limits limits) {
        sectionPositions = limits.sectionPositions();
        leastBulkBytes = limits.sectionBytes() / PARTS_OF_SECTION;
        idleTicks = 2L * limits.get(Limit.CLIENT_TIMEOUT) / 5 / limits.get(Limit.STATUS_INTERVAL);
        quietTicks = Math.max(1, limits.get(Limit.VIEW_TIMEOUT) / 2 / limits.get(Limit.STATUS_INTERVAL));
    }

    /** A position has been given to the service, with these new requests. */
    public void onScheduled(SequenceNumber at, List<Request> requests) {
        if ((at.value() - 1) / sectionPositions != section) {
            section = (at.value() - 1) / sectionPositions;
            bytes.values().removeIf(used -> used[0] == 0);
            bytes.replaceAll((client, used) -> new long[] {0, used[0]});
            mostBytes = bytes.values().stream().mapToLong(used -> used[1]).max().orElse(0);
        }
        for (Request request : requests) {
            long[] used = bytes.computeIfAbsent(request.client(), client -> new long[2]);
            used[0] += request.weight();
            mostBytes = Math.max(mostBytes, used[0] + used[1]);
            if (request.isForService()) {
                ticksSinceCall = 0;
                ticksSinceSmallCall = isBulk(used) ? ticksSinceSmallCall : 0;
            }
        }
    }

    /** A status interval has passed in which no call waited for the service. */
    public void onIdleTick() {
        ticksSinceCall++;
        ticksSinceSmallCall++;
    }

    public boolean isBulk(ClientId client) {
        return bytes.containsKey(client) && isBulk(bytes.get(client));
    }

    private boolean isBulk(long[] used) {
        return used[0] + used[1] >= Math.max(leastBulkBytes, mostBytes / 4);
    }

    public boolean hasCallers() {
        return ticksSinceCall < idleTicks;
    }

    /** Whether other clients call than the bulk clients. */
    public boolean hasSmallCallers() {
        return ticksSinceSmallCall < quietTicks;
    }
}
