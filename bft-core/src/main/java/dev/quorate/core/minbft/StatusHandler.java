package dev.quorate.core.minbft;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.minbft.ViewChangeHandler.Name;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.execution.PositionLog;
import dev.quorate.core.smr.policy.link.BackOff;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.core.smr.policy.periodic.Retransmission;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Fetches missing messages of the streams. A STATUS says how far its sender has each stream, and a replica that is
 * behind asks for the rest. Any replica may answer, because UIs prove the messages. {@link Retransmission} has the
 * logic shared with PBFT.
 *
 * <p>Budget: at most {@value #MESSAGES} messages and about one frame's worth of bytes per peer and status interval.
 * {@link Padding} gets much less.
 */
final class StatusHandler implements Retransmission.Progress {
    static final int MESSAGES = 512;
    private static final int WANTED = 64;
    private static final int SMALL_BYTES = 1 << 10;
    /**
     * One reminder is not enough: a peer fetches a stream only after it has stalled for a whole status interval there.
     */
    private static final int REMINDERS = 2;

    /** The budget that one peer has used in this status interval. */
    private static final class Given {
        /**
         * The large messages already sent. Answers to requests for the same stream overlap, and must not repeat them.
         */
        private final Set<Name> large = new TreeSet<>();

        private int messages;
        private long bytes;
    }

    /**
     * The messages that this replica is missing.
     *
     * @param named messages that the new primary needs
     * @param gaps the first missing message of each stream that has not moved since the last interval
     */
    private record Lack(long handled, List<Name> named, List<Name> gaps) {}

    private final ReplicaParts parts;
    private final PositionLog<Slot> log;
    private final Streams streams;
    private final ViewChangeHandler viewChanges;
    private final Retransmission retransmission;
    private final Padding padding;
    private final long answerBytes;

    private final Map<ReplicaId, Given> given = new TreeMap<>();
    /**
     * For each peer whose last answer was cut short, how many more STATUS messages will prompt it to fetch the rest.
     */
    private final Map<ReplicaId, Integer> reminders = new TreeMap<>();
    /** For each stream, the requests for its first missing message. */
    private final List<StreamFetch> fetches;

    /** For each stream, the requests for messages that the new primary needs. Byzantine replicas can name these, so they must not hold up the others. */
    private final List<StreamFetch> namedFetches;

    /** Each stream's next counter at the last tick. */
    private List<Long> nextBefore = List.of();

    /** The checkpoint that was stable at the last tick at which this replica could fetch. */
    private SequenceNumber mustReach = SequenceNumber.ZERO;

    private final BackOff fetching;
    private Lack lack;
    private int turn;

    StatusHandler(ReplicaParts parts, PositionLog<Slot> log, Streams streams, ViewChangeHandler viewChanges) {
        this.parts = parts;
        this.log = log;
        this.streams = streams;
        this.viewChanges = viewChanges;
        this.fetches = streams.all().stream()
                .map(stream -> new StreamFetch(parts, stream))
                .toList();
        this.namedFetches = streams.all().stream()
                .map(stream -> new StreamFetch(parts, stream))
                .toList();
        this.retransmission = parts.newRetransmission(this);
        this.padding = new Padding(
                parts.limits, parts.quorums, parts.readings, parts.pool, parts.execution, log, streams.own());
        this.fetching = new BackOff(BackOff.idleTicks(parts.limits));
        this.answerBytes = parts.limits.maxBatchMessageBytes();
    }

    Retransmission retransmission() {
        return retransmission;
    }

    /** A status interval has passed. */
    void onTick() {
        given.clear();
        padding.onTick();
        reminders.keySet().forEach(peer -> send(peer, status()));
        reminders.replaceAll((peer, left) -> left - 1);
        reminders.values().removeIf(left -> left == 0);

        if (mayFetch()) {
            streams.all().forEach(this::askClaimants);
            Lack before = lack;
            lack = lack();
            if (fetching.isDue(!lack.equals(before))) {
                fetch();
            }
            mustReach = parts.window.low();
        }
        nextBefore = streams.all().stream().map(Stream::next).toList();
    }

    @Override
    public long position() {
        return streams.handled();
    }

    @Override
    public boolean reachesBeyond(SequenceNumber executed) {
        return log.reachesBeyond(executed);
    }

    @Override
    public Verified<MinStatus> status() {
        List<Long> handled = streams.all().stream().map(Stream::last).toList();
        return parts.sealer.seal(new MinStatus(
                parts.self,
                parts.view(),
                !parts.synchronizer.isActive(),
                parts.window.low(),
                parts.execution.executed(),
                handled));
    }

    void onStatus(Verified<MinStatus> received) {
        MinStatus status = received.message();
        ReplicaId peer = status.replica();
        padding.onStatus(status);
        retransmission.onPeerExecuted(status.replica(), status.executed());
        retransmission.sendCheckpoints(peer, status.stable());
        viewChanges.catchUpMessageFor(status.view(), status.waiting()).ifPresent(help -> send(peer, help));
        for (Stream stream : streams.all()) {
            long theirs = status.handled().get(stream.of.value());
            fetches.get(stream.of.value()).onClaim(peer, theirs);
            if (theirs > stream.last() && mayFetch()) {
                askClaimants(stream);
            } else if (theirs < stream.last() && hasWaitedFor(stream) && isBehind(status)) {
                // The stream's sender may be gone, and the peer fetches only what a STATUS shows it.
                retransmission.announce();
            }
        }
    }

    private boolean isBehind(MinStatus status) {
        return parts.execution.executed().isAfter(status.executed());
    }

    /** Whether a stream has not advanced since the last tick. Otherwise its next message may still be in transit. */
    private boolean hasWaitedFor(Stream stream) {
        return !nextBefore.isEmpty() && nextBefore.get(stream.of.value()) == stream.next();
    }

    // --- fetching

    /**
     * A lagging replica fetches once each time it reaches {@link #mustReach}. If it fetched all the time, it would refuse the headers of batches
     * that it needs, because its starts may still advance. If it waited for the newest checkpoint, it might never get the missing votes (P1).
     */
    private boolean mayFetch() {
        return !mustReach.isAfter(parts.execution.scheduled());
    }

    private void askClaimants(Stream stream) {
        StreamFetch fetch = fetches.get(stream.of.value());
        List<ReplicaId> claimants = fetch.claimants();
        if (claimants.isEmpty() || !hasWaitedFor(stream)) {
            return;
        }
        // A gap or the primary's own claim shows a loss. Another peer may only have a faster link to the primary.
        boolean mayBeInTransit = stream.of.equals(parts.primary())
                && !stream.hasGap()
                && !claimants.contains(stream.of)
                && retransmission.mayComeFromPrimary(InTransit.Topic.STREAM, stream.next());
        if (!mayBeInTransit) {
            fetch.ask(claimants, parts.quorums.weak(), List.of(stream.last() + 1));
        }
    }

    private Lack lack() {
        List<Name> gaps = streams.all().stream()
                .filter(stream -> (stream.hasGap() || streams.lacksBeginning(stream))
                        && (nextBefore.isEmpty() || hasWaitedFor(stream)))
                .map(stream -> new Name(stream.of, stream.next()))
                .toList();
        return new Lack(streams.handled(), List.copyOf(viewChanges.wanted()), gaps);
    }

    /**
     * Requests missing messages, rotating through the peers. A gap may hide much of a stream, so it is requested from
     * one peer at a time.
     */
    private void fetch() {
        turn++;
        List<Name> missing = new ArrayList<>(lack.named);
        if (missing.size() > WANTED) {
            // Faulty replicas may have named many messages that do not exist. Rotate, so that real ones are requested
            // too.
            Collections.rotate(missing, -turn * WANTED);
            missing.subList(WANTED, missing.size()).clear();
        }
        List<ReplicaId> peers = new ArrayList<>(parts.sources.all());
        Collections.rotate(peers, -turn);
        Map<ReplicaId, List<Long>> counters = new TreeMap<>();
        missing.forEach(name -> counters.computeIfAbsent(name.replica(), first -> new ArrayList<>())
                .add(name.counter()));
        counters.forEach((of, named) -> namedFetches.get(of.value()).ask(peers, parts.quorums.weak(), named));
        lack.gaps.forEach(gap -> fetches.get(gap.replica().value()).ask(peers, 1, List.of(gap.counter())));
    }

    void onFetch(Verified<FetchLog> received) {
        FetchLog fetch = received.message();
        ReplicaId peer = fetch.replica();
        Stream stream = streams.of(fetch.of());
        if (fetch.from() < stream.start()) {
            retransmission.prove(peer);
            return;
        }
        View last = View.ZERO;
        for (Verified<? extends ReplicaMessage> message :
                stream.log.tailMap(fetch.from(), true).values()) {
            if (!hasBudget(peer)) {
                reminders.put(peer, REMINDERS);
                parts.effects.reject(RejectionReason.QUOTA_EXCEEDED, received);
                return;
            }
            // Send the BEGIN after the vote: the peer accepts an old BEGIN only while a vote waits for it.
            View view = MinMessages.proposalIn(message.message())
                    .map(MinPrepare::view)
                    .orElse(last);
            Optional<Verified<MinBegin>> proof = view.equals(last) ? Optional.empty() : viewChanges.proofOf(view);
            last = view;
            long proofBytes = proof.map(StreamCapacity::weight).orElse(0L);
            if (!padding.admits(peer, stream, message, proofBytes)) {
                // A large batch may never fit the share, so remind the peer only if this answer made progress.
                if (message.ui().place() > fetch.from()) {
                    reminders.put(peer, REMINDERS);
                }
                return;
            }
            give(peer, message);
            proof.ifPresent(begin -> charge(peer, begin));
        }
        stream.peek()
                .filter(next -> next.ui().place() >= fetch.from())
                .filter(next -> hasBudget(peer) && padding.admits(peer, stream, next, 0))
                .ifPresent(next -> give(peer, next));
    }

    private boolean hasBudget(ReplicaId peer) {
        Given already = given.computeIfAbsent(peer, id -> new Given());
        return already.messages < MESSAGES && already.bytes < answerBytes;
    }

    private void give(ReplicaId peer, Verified<? extends ReplicaMessage> message) {
        Given already = given.get(peer);
        boolean isLarge = message.frame().length() > SMALL_BYTES;
        if (!isLarge
                || already.large.add(
                        new Name(message.message().replica(), message.ui().place()))) {
            charge(peer, message);
        } else {
            already.messages++;
        }
    }

    private void charge(ReplicaId peer, Verified<? extends ReplicaMessage> message) {
        Given already = given.get(peer);
        already.messages++;
        already.bytes += message.frame().length();
        send(peer, message);
    }

    private void send(ReplicaId peer, Verified<? extends Message> message) {
        parts.effects.add(new Effect.Send(peer, message));
    }
}
