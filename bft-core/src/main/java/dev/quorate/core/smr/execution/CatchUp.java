package dev.quorate.core.smr.execution;

import dev.quorate.core.Limits;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.quorum.VoteCollector;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.policy.link.BatchId;
import dev.quorate.core.smr.policy.link.Fetches;
import dev.quorate.core.smr.policy.link.QueuedProposals;
import dev.quorate.core.smr.policy.link.Sources;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * How a replica gets what was committed without it. It asks {@code 2f+1} peers what follows, and accepts what
 * {@code f+1} report as committed: one of them is correct. It fetches the batches by their digests, and asks for more
 * once it has executed half of what it knows. Nobody sends it anything that it did not ask for. It needs a state
 * transfer only if its peers no longer hold the next batches.
 *
 * <p>Bound: the digests of {@link Limits#catchUpPositions()} positions, and batches of about {@value #LARGEST_BATCHES}
 * times the largest size. Budget: as many bytes to each peer in a status interval, whatever the peer asks for.
 */
public final class CatchUp {
    private static final int LARGEST_BATCHES = 4;
    /** For how many status intervals a replica waits for a batch that its peers may still have, before it fetches a state. */
    private static final int PATIENCE_TICKS = 10;
    /** For how many status intervals a replica waits before it fetches a state, if it does not even know which batch comes next. */
    private static final int PATIENCE_FOR_DIGESTS_TICKS = 4;

    /** Both waits are longer by two round trips, up to this limit, because the answers may wait in queues. */
    private static final int MAX_QUEUE_TICKS = 60;

    /** What a protocol knows of the positions that are in flight. */
    public interface Log {
        /** What is committed at a position, if it is known. */
        Optional<Digest> decided(SequenceNumber at);

        /** The batch with that digest, if it is held. */
        Optional<Batch> batch(SequenceNumber at, Digest digest);
    }

    private static final class Entry {
        private final VoteCollector<Digest, ReplicaId> votes = new VoteCollector<>();
        /** What is committed; null if that is not known. */
        private Digest digest;
        /** Null if it is not here. */
        private Batch batch;
    }

    private final ReplicaId self;
    private final Sources peers;
    private final int needed;
    private final boolean upToStable;
    private final Sealer sealer;
    private final Window window;
    private final Execution execution;
    private final Effects effects;
    private final long mostBytes;
    private final int positions;

    private final NavigableMap<SequenceNumber, Entry> entries = new TreeMap<>();
    private final Fetches<BatchId> fetches;
    private final QueuedProposals queued;

    /** The batch that was last wanted at each position. No other one is fetched there. */
    private final NavigableMap<SequenceNumber, BatchId> wanted = new TreeMap<>();

    /** Of the batches in {@link #entries}. */
    private long bytes;
    /** The expected size of the next batch, based on recent ones. */
    private long expectedBytes;

    private SequenceNumber askedAfter = SequenceNumber.ZERO;
    private int turn;

    private SequenceNumber scheduledBefore = SequenceNumber.ZERO;
    private int stuckTicks;
    private long queueTicks;

    private boolean wasLeftBehind;
    /** The peers that lack the next batch. */
    private final Set<ReplicaId> without = new TreeSet<>();

    /** How much each peer was given in this interval. */
    private final Map<ReplicaId, Long> bytesSent = new TreeMap<>();

    /** @param upToStable whether what follows the stable checkpoint comes in another way */
    public CatchUp(
            ReplicaId self,
            Sources peers,
            int weakQuorum,
            boolean upToStable,
            Sealer sealer,
            Window window,
            Execution execution,
            Effects effects,
            Limits limits) {
        this.self = self;
        this.peers = peers;
        this.queued = new QueuedProposals(peers, window);
        this.needed = weakQuorum;
        this.upToStable = upToStable;
        this.sealer = sealer;
        this.window = window;
        this.execution = execution;
        this.effects = effects;
        this.mostBytes = (long) LARGEST_BATCHES * limits.maxBatchMessageBytes();
        this.expectedBytes = limits.maxBatchMessageBytes();
        // A peer's answer names half of these, and has to fit into its budget.
        this.positions = (int) Math.min(limits.catchUpPositions(), mostBytes / Digest.LENGTH);
        this.fetches = BatchId.fetches(self, peers, sealer, effects);
    }

    // --- the replica that is behind

    /** This replica is stuck: asks a different set of peers what was committed without it. */
    public void ask() {
        turn++;
        askAfter(known());
    }

    private void askAfter(SequenceNumber known) {
        if (!reach().isAfter(known)) {
            return;
        }
        askedAfter = known;
        List<ReplicaId> all = peers.all();
        for (int i = 0; i < Math.min(2 * needed - 1, all.size()); i++) {
            ReplicaId peer = all.get((turn + i) % all.size());
            effects.add(new Effect.Send(peer, sealer.seal(new FetchCommitted(self, known))));
        }
    }

    private SequenceNumber reach() {
        return upToStable ? window.low() : window.high();
    }

    /** The position up to which all committed digests are known. */
    private SequenceNumber known() {
        SequenceNumber known = execution.scheduled();
        for (Entry entry = entries.get(known.next());
                entry != null && entry.digest != null;
                entry = entries.get(known.next())) {
            known = window.endOf(known.next(), entry.digest);
        }
        return known;
    }

    /**
     * A peer reports what is committed.
     *
     * @param log the protocol's own batches, which need not be fetched
     * @return the digests newly known to be committed
     */
    public NavigableMap<SequenceNumber, Digest> onCommitted(Verified<Committed> received, Log log) {
        NavigableMap<SequenceNumber, Digest> decided = new TreeMap<>();
        Committed committed = received.message();
        SequenceNumber at = committed.from();
        if (committed.digests().isEmpty() && at.equals(execution.scheduled().next())) {
            without.add(committed.replica());
        }
        for (Digest digest : committed.digests()) {
            if (isWanted(at) && count(at, digest, received)) {
                entries.get(at).batch = digest.equals(Batches.nullBatch().digest())
                        ? Batches.nullBatch()
                        : log.batch(at, digest).orElse(null);
                decided.put(at, digest);
            }
            at = window.endOf(at, digest).next();
        }
        if (!decided.isEmpty()) {
            proceed();
        }
        return decided;
    }

    private boolean isWanted(SequenceNumber at) {
        SequenceNumber scheduled = execution.scheduled();
        return at.isAfter(scheduled) && !at.isAfter(scheduled.plus(positions)) && !at.isAfter(reach());
    }

    /** Returns whether this vote establishes what is committed at the position. */
    private boolean count(SequenceNumber at, Digest digest, Verified<Committed> received) {
        Entry entry = entries.computeIfAbsent(at, position -> new Entry());
        ReplicaId voter = received.message().replica();
        if (entry.votes.add(voter, digest, voter) == VoteCollector.Outcome.CONFLICTING) {
            effects.reject(RejectionReason.CONFLICTING, received);
            return false;
        }
        if (entry.digest != null || entry.votes.count(digest) < needed) {
            return false;
        }
        entry.digest = digest;
        return true;
    }

    /** The protocol needs a batch that it knows by its digest only. */
    public void want(SequenceNumber at, Digest digest) {
        BatchId batch = new BatchId(at, digest);
        if (!fetches.wanted().contains(batch) && !queued.contains(at)) {
            want(batch, peers.all());
            fetches.ask();
        }
    }

    /** The batch that is wanted at this position cannot wait for other peers. */
    public void askPrimary(SequenceNumber at) {
        Optional.ofNullable(wanted.get(at)).ifPresent(fetches::askPrimary);
    }

    private void want(BatchId batch, List<ReplicaId> holders) {
        BatchId before = wanted.put(batch.at(), batch);
        if (before != null && !before.equals(batch)) {
            fetches.remove(before);
        }
        fetches.want(batch, Fetches.UNKNOWN_SIZE, holders);
    }

    /** Fetches the next batches that fit into memory. */
    private void fetchNext() {
        for (Map.Entry<SequenceNumber, Entry> next : entries.entrySet()) {
            Entry entry = next.getValue();
            if (entry.digest == null || entry.batch != null) {
                continue;
            }
            boolean isFirst = next.getKey().equals(execution.scheduled().next());
            if (queued.contains(next.getKey())
                    || (!isFirst && bytes + (wanted.size() + 1) * expectedBytes > mostBytes)) {
                break;
            }
            want(new BatchId(next.getKey(), entry.digest), entry.votes.votes(entry.digest));
        }
        fetches.ask();
    }

    /** Fetches what comes next, and asks for more when half of what is known is executed. */
    private void proceed() {
        fetchNext();
        SequenceNumber known = known();
        if (known.isAfter(askedAfter)
                && window.low().isAfter(known)
                && known.value() - execution.scheduled().value() <= positions / 2) {
            askAfter(known);
        }
    }

    /** A batch has come. Returns whether it was wanted. */
    public boolean onBatchBody(Verified<BatchBody> received) {
        BatchBody body = received.message();
        int length = body.batch().encoded().length();
        fetches.onAnswer(body.replica(), BatchId.of(body), length);
        if (!fetches.remove(BatchId.of(body))) {
            effects.reject(RejectionReason.UNEXPECTED, received);
            fetches.ask();
            return false;
        }
        wanted.remove(body.sequenceNumber());
        expectedBytes = Math.max(length, (3 * expectedBytes + length) / 4);
        Entry entry = entries.get(body.sequenceNumber());
        if (entry != null && entry.batch == null && body.batch().digest().equals(entry.digest)) {
            entry.batch = body.batch();
            bytes += length;
            stuckTicks = body.sequenceNumber().isAfter(window.low()) ? stuckTicks : 0;
            proceed();
        } else {
            fetches.ask();
        }
        return true;
    }

    /** A proposal of the present view has arrived, so its batch need not be fetched for execution. */
    public void onProposal(ReplicaId primary, SequenceNumber at, Batch batch) {
        int length = batch.encoded().length();
        queued.onProposal(primary, at, length);
        Entry entry = entries.get(at);
        if (entry != null && entry.batch == null && batch.digest().equals(entry.digest) && bytes < mostBytes) {
            entry.batch = batch;
            bytes += length;
            Optional.ofNullable(wanted.remove(at)).ifPresent(fetches::remove);
        }
    }

    /** The batch that is committed at a position, if it is held. */
    public Optional<Batch> committed(SequenceNumber at) {
        return Optional.ofNullable(entries.get(at)).map(entry -> entry.batch);
    }

    /** Lets go of what is executed, and fetches what comes next. */
    public void discard() {
        SequenceNumber scheduled = execution.scheduled();
        // Above the stable checkpoint a batch may be needed for a vote, whether it is executed or not.
        SequenceNumber last = scheduled.isAfter(window.low()) ? window.low() : scheduled;
        while (!wanted.isEmpty() && !wanted.firstKey().isAfter(last)) {
            fetches.remove(wanted.pollFirstEntry().getValue());
        }
        boolean gotOn = false;
        while (!entries.isEmpty() && !entries.firstKey().isAfter(scheduled)) {
            entries.pollFirstEntry();
            gotOn = true;
        }
        if (gotOn) {
            bytes = entries.values().stream()
                    .filter(entry -> entry.batch != null)
                    .mapToLong(entry -> entry.batch.encoded().length())
                    .sum();
            proceed();
        }
    }

    /**
     * A status interval has passed: what was asked for may have been lost.
     *
     * @param leftBehind whether the next position is below the stable checkpoint, and is not here
     */
    public void onTick(boolean leftBehind) {
        bytesSent.clear();
        fetches.onTick();
        queued.onTick();
        fetchNext();
        boolean moves = !execution.scheduled().equals(scheduledBefore);
        scheduledBefore = execution.scheduled();
        stuckTicks = moves || !leftBehind || queued.contains(scheduledBefore.next()) ? 0 : stuckTicks + 1;
        queueTicks = stuckTicks == 0 ? 0 : Math.min(MAX_QUEUE_TICKS, 2 * peers.measureRoundTrip(!wanted.isEmpty()));
        if (leftBehind && !wasLeftBehind) {
            ask(); // Even while the service is busy: later, the peers may have discarded the batches.
        }
        wasLeftBehind = leftBehind;
        if (stuckTicks == 0) {
            without.clear();
        }
    }

    /** Whether too few peers have the next batch, or it fails to arrive. */
    public boolean isHopeless() {
        boolean knowsNext = known().isAfter(execution.scheduled());
        return stuckTicks >= queueTicks + (knowsNext ? PATIENCE_TICKS : PATIENCE_FOR_DIGESTS_TICKS)
                || (stuckTicks > 0 && peers.all().size() - without.size() < needed);
    }

    // --- the others

    /** A peer asks what is committed after a position. The answer leaves out the void positions after a marker. */
    public void onFetchCommitted(Verified<FetchCommitted> received, Log log) {
        FetchCommitted fetch = received.message();
        SequenceNumber from = fetch.after().next();
        List<Digest> digests = new ArrayList<>();
        SequenceNumber at = from;
        for (Optional<Digest> next = decided(at, log);
                next.isPresent() && digests.size() < positions / 2;
                next = decided(at, log)) {
            digests.add(next.get());
            at = window.endOf(at, next.get()).next();
        }
        if (mayGive(fetch.replica(), (long) digests.size() * Digest.LENGTH)) {
            effects.add(new Effect.Send(fetch.replica(), sealer.seal(new Committed(self, from, digests))));
        } else {
            effects.reject(RejectionReason.QUOTA_EXCEEDED, received);
        }
    }

    private Optional<Digest> decided(SequenceNumber at, Log log) {
        return execution.history().find(at).map(Batch::digest).or(() -> log.decided(at));
    }

    /** A peer asks for a batch, which this replica may or may not have executed. */
    public void onFetchBatch(Verified<FetchBatch> received, Log log) {
        FetchBatch fetch = received.message();
        Optional<Batch> batch = log.batch(fetch.sequenceNumber(), fetch.digest())
                .or(() -> execution.history().find(fetch.sequenceNumber()))
                .filter(held -> held.digest().equals(fetch.digest()));
        if (batch.isEmpty()) {
            return;
        }
        if (mayGive(fetch.replica(), batch.get().encoded().length())) {
            BatchBody body = new BatchBody(self, fetch.sequenceNumber(), batch.get());
            effects.add(new Effect.Send(fetch.replica(), sealer.seal(body)));
        } else {
            effects.reject(RejectionReason.QUOTA_EXCEEDED, received);
        }
    }

    /** Charges {@code length} bytes to a peer's budget for this interval if they fit. Returns whether they do. */
    public boolean mayGive(ReplicaId peer, long length) {
        long sent = bytesSent.getOrDefault(peer, 0L) + length;
        if (sent > mostBytes) {
            return false;
        }
        bytesSent.put(peer, sent);
        return true;
    }
}
