package dev.quorate.core.smr.checkpoint;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Gives the states that this replica holds to peers that fetch one: see {@link StateTransfer}.
 *
 * <p>Budget: in a status interval, each peer gets four times as many of the largest parts as it asks for at a time, or
 * as many bytes of smaller ones. The engine reads at most {@value #READS_FOR_EACH_PEER} parts for a peer at a time.
 */
public final class StateSource {
    /** What one peer gets in an interval: a correct one asks for the next part when it has got one. */
    private static final long BYTES_IN_AN_INTERVAL = 4L * PartRequests.PARTS_FOR_EACH_PEER * StateImage.CHUNK_BYTES;
    /** What an answer costs even if the part is smaller. */
    private static final int LEAST_BYTES = 16 << 10;

    /** What finding a node in the engine costs, beside its length. */
    private static final int NODE_BYTES = 2 << 10;

    private static final int READS_FOR_EACH_PEER = 2 * PartRequests.PARTS_FOR_EACH_PEER;

    private final ReplicaId self;
    private final Sealer sealer;
    private final Checkpoints checkpoints;
    private final HeldStates states;
    private final Effects effects;
    /** What each peer was given in this interval, in bytes. */
    private final Map<ReplicaId, Long> given = new TreeMap<>();

    /** How many parts the engine is reading for each peer. */
    private final Map<ReplicaId, Integer> reading = new TreeMap<>();

    /** The last checkpoint whose state was leased while it was the stable one. */
    private StableCertificate offered = StableCertificate.INITIAL;

    public StateSource(ReplicaId self, Sealer sealer, Checkpoints checkpoints, Effects effects) {
        this.self = self;
        this.sealer = sealer;
        this.checkpoints = checkpoints;
        this.states = checkpoints.states();
        this.effects = effects;
    }

    /** A status interval has passed. */
    public void onTick() {
        given.clear();
    }

    /** A peer asks for a part of a state; an empty answer means that this replica lacks it. */
    public void onFetch(Verified<FetchState> received) {
        FetchState fetch = received.message();
        ReplicaId peer = fetch.replica();
        if (given.getOrDefault(peer, 0L) >= BYTES_IN_AN_INTERVAL
                || reading.getOrDefault(peer, 0) >= READS_FOR_EACH_PEER) {
            effects.reject(RejectionReason.QUOTA_EXCEEDED, received);
            return;
        }
        Optional<StateImage> state = lease(fetch.sequenceNumber(), peer);
        if (fetch.nodes().isEmpty()) {
            Bytes content = state.map(image -> image.part(fetch.part())).orElse(Bytes.EMPTY);
            given.merge(peer, cost(content.length()), Long::sum);
            answer(fetch, content);
        } else {
            // Even if the state is gone: newer ones share most of its nodes.
            given.merge(peer, cost(fetch.nodes()), Long::sum);
            reading.merge(peer, 1, Integer::sum);
            effects.add(new Effect.ReadNodes(fetch));
        }
    }

    private Optional<StateImage> lease(SequenceNumber at, ReplicaId peer) {
        Optional<StateImage> state = states.lease(at, peer);
        if (states.isLeased(checkpoints.certificate().sequenceNumber())) {
            offered = checkpoints.certificate();
        }
        return state;
    }

    /**
     * Leases a later state to the peer, and names it: see {@link Offers}. Further requests for the discarded one renew that lease.
     * A peer that has to queue gets a STABLE too, or it might skip the state that it is about to lease, and lose its turn.
     */
    private void offerStateAfter(SequenceNumber discarded, ReplicaId peer) {
        boolean stands = states.isLeased(offered.sequenceNumber())
                && offered.sequenceNumber().isAfter(discarded);
        StableCertificate offer = stands ? offered : checkpoints.certificate();
        lease(offer.sequenceNumber(), peer);
        effects.add(new Effect.Send(peer, sealer.seal(new Stable(self, offer))));
    }

    /** Whether an answer to this peer waits for the engine. */
    public boolean isReadingFor(ReplicaId peer) {
        return reading.getOrDefault(peer, 0) > 0;
    }

    /** The engine has read nodes for a peer. */
    public void onRead(FetchState fetch, Bytes content) {
        reading.merge(fetch.replica(), -1, Integer::sum);
        answer(fetch, content);
    }

    /** The bytes that serving a part of that length counts against a peer's budget. */
    public static long cost(long bytes) {
        return Math.max(bytes, LEAST_BYTES);
    }

    /** The bytes that serving these nodes counts against a peer's budget. */
    public static long cost(List<NodeId> nodes) {
        return cost(nodes.stream().mapToLong(id -> id.length() + NODE_BYTES).sum());
    }

    private void answer(FetchState fetch, Bytes content) {
        SequenceNumber at = fetch.sequenceNumber();
        if (content.isEmpty() && !states.has(at) && checkpoints.hasPassed(at)) {
            offerStateAfter(at, fetch.replica());
        }
        StatePart part = new StatePart(self, at, fetch.part(), content, fetch.nodes());
        effects.add(new Effect.Send(fetch.replica(), sealer.seal(part)));
    }
}
