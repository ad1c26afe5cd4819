package dev.quorate.core.minbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.core.smr.replica.ReplicaParts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides whom to ask for the missing messages of one stream. An answer can have megabytes, so no peer is asked while
 * its last answer is {@linkplain InTransit in transit}, and a stream with batches is requested from one peer at a time.
 *
 * <p>That peer may be faulty. So {@code f+1} peers are asked once the stream has stalled for half a view timeout, and
 * at once during a view change, which has no time to try them in turn. After a tenure, a peer that is still trickling
 * its answer no longer counts towards these numbers.
 *
 * <p>Bound: one claim and one request for each peer.
 */
final class StreamFetch {
    private record Request(long mark, long sentAt) {}

    private final ReplicaParts parts;
    private final Stream stream;

    /** The last counter that each peer says it has, the oldest claim first. A claim is good for one request. */
    private final Map<ReplicaId, Long> claims = new LinkedHashMap<>();

    private final Map<ReplicaId, Request> requests = new TreeMap<>();

    /** The stream's next counter at the last fetch, which has been awaited since the tick {@link #awaitedSince}. */
    private long awaited;

    private long awaitedSince;

    StreamFetch(ReplicaParts parts, Stream stream) {
        this.parts = parts;
        this.stream = stream;
    }

    /** A peer's STATUS says that it has the stream up to this counter. */
    void onClaim(ReplicaId peer, long last) {
        if (last > stream.last()) {
            claims.put(peer, last);
        }
    }

    /** The peers that claim to have the first missing message. */
    List<ReplicaId> claimants() {
        claims.values().removeIf(last -> last <= stream.last());
        return stream.at(stream.last() + 1).isEmpty() ? List.copyOf(claims.keySet()) : List.of();
    }

    /** Requests the stream from each of these counters on. Asks at most {@code most} candidates, in list order. */
    void ask(List<ReplicaId> candidates, int most, List<Long> counters) {
        long now = parts.readings.ticks();
        if (awaited != stream.next()) {
            awaited = stream.next();
            awaitedSince = now;
        }
        requests.entrySet().removeIf(request -> isOver(request.getKey(), request.getValue()));
        List<ReplicaId> free = new ArrayList<>(candidates);
        free.removeIf(peer -> requests.containsKey(peer) || !parts.synchronizer.isConnected(peer));
        boolean isFrugal = parts.synchronizer.isActive()
                && now - awaitedSince < parts.synchronizer.timeoutTicks() / 2
                && (stream.of.equals(parts.primary()) || stream.batchBytes() > 0);
        if (isFrugal && free.size() > parts.quorums.weak()) {
            free.remove(parts.primary()); // Proposals need its uplink, and one of the others is correct.
        }
        long pending = requests.values().stream()
                .filter(request -> now - request.sentAt < parts.synchronizer.tenureTicks())
                .count();
        long room = Math.min(most, (isFrugal ? 1 : parts.quorums.weak()) - pending);
        for (ReplicaId peer : free.stream().limit(Math.max(0, room)).toList()) {
            for (long from : counters) {
                parts.effects.add(new Effect.Send(peer, parts.sealer.seal(new FetchLog(parts.self, stream.of, from))));
            }
            claims.remove(peer);
            requests.put(peer, new Request(parts.inTransit.mark(peer), now));
        }
    }

    /**
     * Whether a request is finished. It lasts at least until the next tick, because a peer renews its budget only once
     * per status interval.
     */
    private boolean isOver(ReplicaId peer, Request request) {
        return request.sentAt < parts.readings.ticks()
                && (!parts.synchronizer.isConnected(peer) || parts.inTransit.hasPassed(peer, request.mark));
    }
}
