package dev.quorate.core.smr.checkpoint;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.smr.state.StateImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ObjIntConsumer;

/**
 * Decides which peer a {@link StateTransfer} asks for which part, and when it asks another. It knows parts only by their numbers.
 *
 * <ul>
 *   <li>All peers are asked for the manifest, so that a silent one delays nothing and all of them keep the state. The other parts
 *       are shared out among them. Once the timeout has grown, those that have answered go first.
 *   <li>A peer that sends a wrong part is not asked again during this transfer.
 *   <li>A peer that answers nothing for a status interval has its parts given to others. If no peer answers, that timeout grows.
 *   <li>A peer that answers only a few requests must not stall the transfer, because the others keep the state only while they are
 *       asked for parts. So once every missing part has been requested, overdue ones are also requested from other peers.
 *   <li>If at most {@code f} peers still serve the target after {@value HeldStates#LONGEST_WAIT_TICKS} ticks, all are asked again:
 *       those few may be faulty, and trickle parts for ever.
 * </ul>
 *
 * <p>Bound: {@value #PARTS_FOR_EACH_PEER} parts are requested from each peer at a time. A part is requested from at most one more
 * peer per timeout, so that slow links do not carry everything many times.
 */
final class PartRequests {
    static final int PARTS_FOR_EACH_PEER = 16;

    /** The first part: see {@link StateImage#part}. */
    static final int MANIFEST = 0;

    /** Below the time for which peers keep a state that somebody is fetching. */
    private static final long LONGEST_TIMEOUT_TICKS = 16;

    /** The peers that were asked for a part and have not answered, and when the last of them was asked. */
    private static final class Inquiry {
        private final Set<ReplicaId> of = new TreeSet<>();
        private long since;
    }

    private final ReplicaId self;
    private final int n;
    private final int weakQuorum;
    private final ObjIntConsumer<ReplicaId> send;

    private boolean hasManifest;

    /** The peers that have been asked for the manifest, and have answered nothing since. */
    private final Set<ReplicaId> askedForManifest = new TreeSet<>();

    /** The parts that have not been requested yet. */
    private final NavigableSet<Integer> missing = new TreeSet<>();

    /** The parts that were asked for and are not there. */
    private final NavigableMap<Integer, Inquiry> asked = new TreeMap<>();

    /** The tick since which each peer has been silent. */
    private final Map<ReplicaId, Long> silentSince = new TreeMap<>();

    /** The peers that have answered anything about the target. */
    private final Set<ReplicaId> answered = new TreeSet<>();

    private final Set<ReplicaId> liars = new TreeSet<>();

    /** Peers that lack the target or did not answer. All are tried again when no other peer is left. */
    private final Set<ReplicaId> useless = new TreeSet<>();

    private long tick;
    private long targetSince;
    private long timeoutTicks;

    /** @param send asks a peer for a part */
    PartRequests(ReplicaId self, int n, int weakQuorum, ObjIntConsumer<ReplicaId> send) {
        this.self = self;
        this.n = n;
        this.weakQuorum = weakQuorum;
        this.send = send;
    }

    // --- what is needed

    /** A transfer begins: every peer gets another chance. */
    void onNewTransfer() {
        liars.clear();
        timeoutTicks = 1;
    }

    /** The transfer has another target, of which it has no part yet. */
    void onNewTarget() {
        targetSince = tick;
        hasManifest = false;
        askedForManifest.clear();
        answered.clear();
        missing.clear();
        asked.clear();
        useless.clear();
    }

    void add(int part) {
        missing.add(part);
    }

    /** Whether the manifest and all parts that were added have arrived. */
    boolean isDone() {
        return hasManifest && missing.isEmpty() && asked.isEmpty();
    }

    // --- asking

    /** Requests the missing parts from peers that may have them. */
    void ask() {
        List<ReplicaId> peers = new ArrayList<>();
        for (int i = 1; i < n; i++) {
            ReplicaId peer = new ReplicaId((self.value() + i) % n);
            if (!liars.contains(peer) && !useless.contains(peer)) {
                peers.add(peer);
            }
        }
        if (hasManifest) {
            if (timeoutTicks > 1) {
                shareOut(peers.stream().filter(answered::contains).toList());
            }
            shareOut(peers);
        } else {
            peers.stream().filter(askedForManifest::add).forEach(peer -> ask(peer, MANIFEST, true));
        }
    }

    /** Assigns parts round-robin to the peers that are not busy. */
    private void shareOut(List<ReplicaId> peers) {
        Map<ReplicaId, Integer> busy = new TreeMap<>();
        asked.values().forEach(inquiry -> inquiry.of.forEach(peer -> busy.merge(peer, 1, Integer::sum)));
        Deque<ReplicaId> turns = new ArrayDeque<>(peers);
        while (!missing.isEmpty() && !turns.isEmpty()) {
            ReplicaId peer = turns.remove();
            if (busy.getOrDefault(peer, 0) < PARTS_FOR_EACH_PEER) {
                ask(peer, missing.pollFirst(), busy);
                turns.add(peer);
            }
        }
        if (missing.isEmpty()) {
            asked.forEach((part, inquiry) -> askAnother(part, inquiry, peers, busy));
        }
    }

    /** If the part is overdue, requests it from the least busy peer that has not been asked for it. */
    private void askAnother(int part, Inquiry inquiry, List<ReplicaId> peers, Map<ReplicaId, Integer> busy) {
        if (tick - inquiry.since > timeoutTicks) {
            peers.stream()
                    .filter(peer -> !inquiry.of.contains(peer) && busy.getOrDefault(peer, 0) < PARTS_FOR_EACH_PEER)
                    .min(Comparator.comparing(peer -> busy.getOrDefault(peer, 0)))
                    .ifPresent(peer -> ask(peer, part, busy));
        }
    }

    private void ask(ReplicaId peer, int part, Map<ReplicaId, Integer> busy) {
        Inquiry inquiry = asked.computeIfAbsent(part, missingPart -> new Inquiry());
        inquiry.of.add(peer);
        inquiry.since = tick;
        ask(peer, part, busy.merge(peer, 1, Integer::sum) == 1);
    }

    private void ask(ReplicaId peer, int part, boolean first) {
        if (first) {
            silentSince.put(peer, tick);
        }
        send.accept(peer, part);
    }

    // --- answers

    /** Whether an answer counts. One from a peer that was asked earlier is just as good, but a liar is ignored. */
    boolean expects(ReplicaId peer, int part) {
        boolean isWanted = part == MANIFEST
                ? !hasManifest || askedForManifest.contains(peer)
                : asked.containsKey(part) || missing.contains(part);
        return isWanted && !liars.contains(peer);
    }

    /** An expected answer has arrived, whatever it holds. */
    void onAnswer(ReplicaId peer) {
        answered.add(peer);
        silentSince.put(peer, tick);
        askedForManifest.remove(peer);
    }

    void onVerified(int part) {
        hasManifest |= part == MANIFEST;
        asked.remove(part);
        missing.remove(part);
    }

    /** The peer lacks the target. */
    void onUseless(ReplicaId peer) {
        useless.add(peer);
        takeBack(peer);
    }

    void onLie(ReplicaId peer) {
        liars.add(peer);
        useless.remove(peer);
        takeBack(peer);
    }

    /** Releases the parts requested from {@code peer}, so that other peers are asked for them. */
    private void takeBack(ReplicaId peer) {
        asked.entrySet().removeIf(entry -> {
            Set<ReplicaId> of = entry.getValue().of;
            return of.remove(peer) && of.isEmpty() && missing.add(entry.getKey());
        });
    }

    // --- time

    /** A status interval has passed. */
    void onTick() {
        tick++;
    }

    /** Takes their parts from silent peers. These stay marked: otherwise two silent ones would be asked in turn for ever. */
    void dropSilentPeers() {
        Set<ReplicaId> waitedFor = new TreeSet<>(askedForManifest);
        asked.values().forEach(inquiry -> waitedFor.addAll(inquiry.of));

        for (ReplicaId peer : waitedFor) {
            if (tick - silentSince.get(peer) > timeoutTicks) {
                askedForManifest.remove(peer);
                onUseless(peer);
            }
        }
    }

    /** If too few peers serve the target, tries all of them again, with a longer timeout. Returns whether it does. */
    boolean startOverIfHopeless() {
        int left = n - 1 - useless.size() - liars.size();
        boolean tooLong = tick - targetSince >= HeldStates.LONGEST_WAIT_TICKS;
        boolean isHopeless = left == 0 || (left < weakQuorum && tooLong);
        if (isHopeless) {
            if (tooLong) {
                targetSince = tick; // Or a dead peer would be given the last part again at each timeout.
            }
            useless.clear();
            askedForManifest.clear();
            timeoutTicks = Math.min(2 * timeoutTicks, LONGEST_TIMEOUT_TICKS);
        }
        return isHopeless;
    }
}
