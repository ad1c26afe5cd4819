package dev.quorate.core.smr.execution;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Fetches batches that are known by their digests. Each batch is requested from one peer first, and from another one if
 * it does not come in time: a replica receives about what it lacks.
 *
 * <p>Each peer is asked for as many batches at a time as it can deliver: for one more after each answer, for half as
 * many when one is late. So a peer that is silent, slow or behind itself causes little delay.
 *
 * <p>Bound: {@value #MOST_OF_ONE_PEER} requests to each peer at a time.
 */
public final class BatchFetches {
    private static final int MOST_OF_ONE_PEER = 64;
    private static final int FIRST_ROOM = 8;
    private static final long LEAST_PATIENCE_TICKS = 2;

    private static final class Source {
        private int room = FIRST_ROOM;
        private int asked;
        private long timeoutTicks = LEAST_PATIENCE_TICKS;

        private int free() {
            return room - asked;
        }
    }

    private static final class Inquiry {
        private final Digest digest;
        private final List<ReplicaId> holders;
        /** Those who did not answer in time, the last one at the end. */
        private final List<ReplicaId> late = new ArrayList<>();
        /** The peer being asked; null if there is none. */
        private ReplicaId of;

        private long since;

        private Inquiry(Digest digest, List<ReplicaId> holders) {
            this.digest = digest;
            this.holders = holders;
        }
    }

    private final ReplicaId self;
    private final Sealer sealer;
    private final Effects effects;
    private final long longestPatienceTicks;

    private final Map<ReplicaId, Source> sources = new TreeMap<>();
    private final NavigableMap<SequenceNumber, Inquiry> inquiries = new TreeMap<>();
    private long tick;

    public BatchFetches(ReplicaId self, Sealer sealer, Effects effects, long longestPatienceTicks) {
        this.self = self;
        this.sealer = sealer;
        this.effects = effects;
        this.longestPatienceTicks = Math.max(LEAST_PATIENCE_TICKS, longestPatienceTicks);
    }

    /** How many batches are wanted and have not come. */
    int size() {
        return inquiries.size();
    }

    /**
     * This replica needs the batch of {@code digest}; at each position one is fetched, the last that was wanted.
     *
     * @param holders peers that may have it
     */
    public void want(SequenceNumber at, Digest digest, List<ReplicaId> holders) {
        Inquiry before = inquiries.get(at);
        if (before == null || !before.digest.equals(digest)) {
            drop(before);
            inquiries.put(at, new Inquiry(digest, holders));
            ask(at, inquiries.get(at));
        }
    }

    private Source source(ReplicaId peer) {
        return sources.computeIfAbsent(peer, id -> new Source());
    }

    /** Asks the peer with most room among those not yet late with this batch; failing that, the first to be late. */
    private void ask(SequenceNumber at, Inquiry inquiry) {
        Optional<ReplicaId> peer = inquiry.holders.stream()
                .filter(holder -> source(holder).free() > 0)
                .min(Comparator.<ReplicaId, Integer>comparing(inquiry.late::indexOf)
                        .thenComparing(holder -> -source(holder).free()));
        if (peer.isPresent()) {
            inquiry.of = peer.get();
            inquiry.since = tick;
            source(inquiry.of).asked++;
            effects.add(new Effect.Send(inquiry.of, sealer.seal(new FetchBatch(self, at, inquiry.digest))));
        }
    }

    private void askForRest() {
        inquiries.forEach((at, inquiry) -> {
            if (inquiry.of == null) {
                ask(at, inquiry);
            }
        });
    }

    /** A batch has come. Returns whether it was wanted. */
    public boolean onBatchBody(BatchBody body) {
        Inquiry inquiry = inquiries.get(body.sequenceNumber());
        if (inquiry == null || !inquiry.digest.equals(body.batch().digest())) {
            return false;
        }
        inquiries.remove(body.sequenceNumber());
        if (body.replica().equals(inquiry.of)) {
            Source source = source(inquiry.of);
            source.room = Math.min(source.room + 1, MOST_OF_ONE_PEER);
            source.timeoutTicks = Math.max(LEAST_PATIENCE_TICKS, 2 * (tick - inquiry.since));
        }
        drop(inquiry);
        askForRest();
        return true;
    }

    private void drop(Inquiry inquiry) {
        if (inquiry != null && inquiry.of != null) {
            source(inquiry.of).asked--;
            inquiry.of = null;
        }
    }

    /** Cancels the fetches up to {@code last}. */
    void discard(SequenceNumber last) {
        while (!inquiries.isEmpty() && !inquiries.firstKey().isAfter(last)) {
            drop(inquiries.pollFirstEntry().getValue());
        }
    }

    /** A status interval has passed: overdue batches are requested from other peers. */
    public void onTick() {
        tick++;
        Set<ReplicaId> late = new TreeSet<>();
        for (Inquiry inquiry : inquiries.values()) {
            if (inquiry.of != null && tick - inquiry.since > source(inquiry.of).timeoutTicks) {
                late.add(inquiry.of);
                inquiry.late.remove(inquiry.of);
                inquiry.late.add(inquiry.of);
                drop(inquiry);
            }
        }
        for (ReplicaId peer : late) {
            Source source = source(peer);
            source.room = Math.max(1, source.room / 2);
            source.timeoutTicks = Math.min(2 * source.timeoutTicks, longestPatienceTicks);
        }
        askForRest();
    }
}
