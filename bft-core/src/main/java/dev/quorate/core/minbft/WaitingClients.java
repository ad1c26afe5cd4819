package dev.quorate.core.minbft;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.view.Synchronizer;
import dev.quorate.core.wire.Verified;
import java.util.Map;
import java.util.TreeMap;

/**
 * Notices clients that keep asking for a request that this replica has executed. Such a client lacks {@code f+1} replies, so
 * another correct replica may be stuck. With {@code 2f+1} replicas, the stuck ones may be too few to change the view by
 * themselves, so this replica supports their wish. The argument is in docs/minbft-argument.md.
 *
 * <p>Bound: one request for each client.
 */
final class WaitingClients {
    /** After this many times {@code clientRetryMillis} without a repeat, a client is done with a request: twice its longest pause. */
    private static final int QUIET_RETRIES = 16;

    /** A request, and the ticks of its first and its last repeat. */
    private record Repeats(RequestId request, long first, long last) {}

    private final Synchronizer synchronizer;
    private final long quietTicks;
    private final Map<ClientId, Repeats> watched = new TreeMap<>();
    private long tick;

    WaitingClients(Synchronizer synchronizer, Limits limits) {
        this.synchronizer = synchronizer;
        this.quietTicks = 1 + (long) QUIET_RETRIES * limits.get(Limit.CLIENT_RETRY) / limits.get(Limit.STATUS_INTERVAL);
    }

    /** A request that this replica has executed has come again. */
    void onRepeated(Verified<Request> request) {
        if (request.isForwarded()) {
            return; // A faulty replica can replay any request.
        }
        RequestId id = request.message().id();
        Repeats before = watched.get(id.client());
        if (before != null && before.request().equals(id)) {
            watched.put(id.client(), new Repeats(id, before.first(), tick));
            if (tick - before.first() >= synchronizer.patienceInTicks()) {
                synchronizer.supportPeer("a client still lacks replies, and a peer asks for another primary");
            }
        } else if (before == null || tick - before.last() > quietTicks) {
            watched.put(id.client(), new Repeats(id, tick, tick));
        }
    }

    /** A status interval has passed. */
    void onTick() {
        tick++;
    }

    /** A view was entered: its primary gets the full timeout. */
    void startOver() {
        watched.clear();
    }
}
