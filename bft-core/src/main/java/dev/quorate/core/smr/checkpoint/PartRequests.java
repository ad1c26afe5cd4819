package dev.quorate.core.smr.checkpoint;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.policy.link.Fetches;
import dev.quorate.core.smr.policy.link.Sources;
import dev.quorate.core.smr.state.StateImage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Requests the parts of a {@link StateTransfer}'s target through {@link Fetches}, and tracks which peers still serve that target.
 *
 * <ul>
 *   <li>All peers are asked for the manifest, so that a silent one delays nothing and all of them keep the state. Their leases are
 *       renewed, because one part can take longer than a lease lasts.
 *   <li>A peer that sends a wrong part is not asked again during this transfer.
 *   <li>If at most {@code f} peers are left, all of them may be faulty. So they get only {@value HeldStates#LONGEST_WAIT_TICKS} ticks,
 *       and only while they deliver. But the target stays for as long as {@linkplain Offers an anchor} is among them.
 * </ul>
 */
final class PartRequests {
    static final int PARTS_FOR_EACH_PEER = 16;

    /** The first part: see {@link StateImage#part}. */
    static final int MANIFEST = 0;

    private static final int RENEWAL_TICKS = HeldStates.LEASE_TICKS / 2;

    private record Part(SequenceNumber of, int number) implements Comparable<Part> {
        @Override
        public int compareTo(Part other) {
            return of.equals(other.of) ? Integer.compare(number, other.number) : of.compareTo(other.of);
        }
    }

    private final Sources peers;
    private final Supplier<Optional<ReplicaId>> anchor;
    private final ObjIntConsumer<ReplicaId> send;
    private final Fetches<Part> fetches;
    private final Set<ReplicaId> liars = new TreeSet<>();

    /** The peers that have said that they lack the target. */
    private final Set<ReplicaId> lacking = new TreeSet<>();

    private SequenceNumber target = SequenceNumber.ZERO;
    private long tick;
    private long targetSince;

    /** @param send asks a peer for a part */
    PartRequests(Sources peers, Supplier<Optional<ReplicaId>> anchor, ObjIntConsumer<ReplicaId> send) {
        this.peers = peers;
        this.anchor = anchor;
        this.send = send;
        this.fetches = new Fetches<>(
                peers,
                PARTS_FOR_EACH_PEER,
                Long.MAX_VALUE,
                this::isExcluded,
                (peer, part) -> send.accept(peer, part.number));
    }

    private boolean isExcluded(ReplicaId peer) {
        return liars.contains(peer) || lacking.contains(peer);
    }

    /** Drops the parts of the last target, and asks for the manifest of this one. */
    void onNewTarget(SequenceNumber at) {
        target = at;
        targetSince = tick;
        fetches.clear();
        add(MANIFEST, Fetches.UNKNOWN_SIZE);
        startOver();
    }

    /** Gives the peers that lacked the target another chance. */
    void startOver() {
        lacking.clear();
        targetSince = hasTakenLong() ? tick : targetSince;
        fetches.askSeveral(new Part(target, MANIFEST), peers.all().size());
    }

    /** The transfer is over. In the next one, Byzantine replicas get another chance. */
    void end() {
        fetches.clear();
        liars.clear();
    }

    void add(int part, int bytes) {
        fetches.want(new Part(target, part), bytes, peers.all());
    }

    /** Whether the manifest and all parts that were added have arrived. */
    boolean isDone() {
        return fetches.wanted().isEmpty();
    }

    void ask() {
        fetches.ask();
    }

    /** Any answer has arrived. Returns whether its sender was asked for it. */
    boolean onAnswer(StatePart part) {
        if (part.part() == StateImage.NO_PART) {
            return true;
        }
        boolean wasOwed = fetches.onAnswer(
                part.replica(),
                new Part(part.sequenceNumber(), part.part()),
                part.content().length());
        if (part.content().isEmpty() && part.sequenceNumber().equals(target)) {
            lacking.add(part.replica());
        }
        return wasOwed;
    }

    /** Whether a part is missing. Any peer may send it, except a Byzantine replica. */
    boolean expects(StatePart part) {
        return fetches.wanted().contains(new Part(part.sequenceNumber(), part.part()))
                && !liars.contains(part.replica());
    }

    void onVerified(int part) {
        fetches.remove(new Part(target, part));
    }

    void onLie(ReplicaId peer) {
        liars.add(peer);
        fetches.takeBack(peer);
    }

    /** A status interval has passed. */
    void onTick() {
        tick++;
        fetches.onTick();
    }

    void renewLeasesIfDue() {
        if ((tick - targetSince) % RENEWAL_TICKS == 0) {
            // An anchor that lacks the target has to keep its offer.
            Stream.concat(serving().stream(), anchor.get().stream())
                    .distinct()
                    .forEach(peer -> send.accept(peer, StateImage.NO_PART));
        }
    }

    /** Whether too few peers serve the target. */
    boolean isHopeless() {
        List<ReplicaId> left = serving();
        boolean isStalled = left.stream().noneMatch(fetches::isResponsive);
        // Among f+1 peers one is correct, and probably only slow.
        return !lacking.isEmpty()
                && anchor.get().filter(left::contains).isEmpty()
                && (left.size() < peers.weakQuorum() ? isStalled || hasTakenLong() : isStalled && hasTakenLong());
    }

    private boolean hasTakenLong() {
        return tick - targetSince >= HeldStates.LONGEST_WAIT_TICKS;
    }

    private List<ReplicaId> serving() {
        return peers.all().stream()
                .filter(peers.isConnected())
                .filter(peer -> !isExcluded(peer))
                .toList();
    }
}
