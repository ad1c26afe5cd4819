package dev.quorate.core.smr.checkpoint;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.state.Manifest;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Gets the state at a stable checkpoint from the other replicas, part by part and from all of them at once (Castro and
 * Liskov 2002, section 5.3); {@link StateSource} serves it.
 *
 * <p>Every part is checked when it arrives: the manifest against the checkpoint's root, a chunk against the manifest.
 * (If the manifest has pages, its top comes first, then the pages like chunks, and then the chunks.) All peers are
 * asked for the manifest, so that a silent one delays nothing and all of them keep the state; the chunks are shared out
 * among them. A peer that sends a wrong part is not asked any more during this transfer; one that answers nothing for a
 * status interval has its parts given to others. A peer that answers only a few requests must not stall the transfer,
 * because the others keep the state only while they are asked for parts. So once every missing chunk has been
 * requested, overdue ones are also requested from other peers. If the others move on, so that nobody has the target any
 * more, the transfer goes on with the next stable checkpoint and keeps the chunks that are the same there. If at most
 * {@code f} peers still serve the target after {@value HeldStates#LONGEST_WAIT_TICKS} ticks, all are asked again, for the
 * newest one: those few may be faulty, and trickle parts for ever. If no peer answers, the timeout grows.
 *
 * <p>If the state has a map, its root comes with the manifest, and {@link MapFetch} adds parts with the nodes that are missing.
 *
 * <p>When the epoch ends, the chunks are {@linkplain Carryover carried over}, and the next epoch's transfer fetches only the rest.
 *
 * <p>Bound: {@value #PARTS_FOR_EACH_PEER} parts are requested from each peer at a time. A part is requested from at
 * most one more peer per timeout, so that slow links do not carry everything many times.
 */
public final class StateTransfer {
    static final int PARTS_FOR_EACH_PEER = 16;
    /** Below the time for which peers keep a state that somebody is fetching. */
    private static final long LONGEST_PATIENCE_TICKS = 16;
    /** The first part: see {@link StateImage#part}. */
    static final int MANIFEST = 0;

    private final ReplicaId self;
    private final int n;
    private final int weakQuorum;
    private final Sealer sealer;
    private final Checkpoints checkpoints;
    private final Execution execution;
    private final Effects effects;

    /** The peers that were asked for a part and have not answered, and when the last of them was asked. */
    private static final class Inquiry {
        private final Set<ReplicaId> of = new TreeSet<>();
        private long since;
    }

    private StableCertificate target;
    /** The tick at which it became the target. */
    private long targetSince;

    /** The manifest, or its top as long as pages are missing; null if neither is there. */
    private Bytes manifest;
    /** What {@link #manifest} names. */
    private List<Digest> digests = List.of();
    /** The part number of the first of these digests. */
    private int firstPart;
    /** The root of the target's map, once the manifest or its top is there. */
    private Optional<MapRoot> mapRoot = Optional.empty();

    /** Present once the whole manifest of a state with a map is there. */
    private Optional<MapFetch> map = Optional.empty();

    private long mapFetches;

    /** The peers that have been asked for the missing manifest. */
    private final Set<ReplicaId> askedForManifest = new TreeSet<>();
    /** The part numbers of the chunks not yet requested; only the first of identical chunks. */
    private final NavigableSet<Integer> missing = new TreeSet<>();
    /** The chunks of this transfer and of earlier, unfinished ones. */
    private final NavigableMap<Digest, Bytes> chunks = new TreeMap<>();
    /** The parts that were asked for and are not there. */
    private final NavigableMap<Integer, Inquiry> asked = new TreeMap<>();
    /** The tick since which each peer has been silent. */
    private final Map<ReplicaId, Long> silentSince = new TreeMap<>();

    private long tick;
    private long patienceTicks;

    private final Set<ReplicaId> liars = new TreeSet<>();
    /** Peers that lack the target or did not answer. All are tried again when no other peer is left. */
    private final Set<ReplicaId> useless = new TreeSet<>();

    /** The state that the service is getting; null if it is not. Kept here: the others may move on meanwhile. */
    private StateImage installing;

    private SequenceNumber installingAt;

    /** @param weakQuorum {@code f+1} */
    public StateTransfer(
            ReplicaId self,
            int n,
            int weakQuorum,
            Sealer sealer,
            Checkpoints checkpoints,
            Execution execution,
            Effects effects) {
        this.self = self;
        this.n = n;
        this.weakQuorum = weakQuorum;
        this.sealer = sealer;
        this.checkpoints = checkpoints;
        this.execution = execution;
        this.effects = effects;
    }

    /** Whether a state is being fetched or installed. */
    public boolean isRunning() {
        return target != null || installing != null;
    }

    /** The chunks of the unfinished transfer, for the next epoch. */
    public SortedMap<Digest, Bytes> fetched() {
        return Collections.unmodifiableSortedMap(chunks);
    }

    /** Takes over the chunks that were fetched in the last epoch. */
    public void inherit(Carryover carryover) {
        chunks.putAll(carryover.chunks());
    }

    /** After a restart: gives the service the newest stored state, and makes the stored states available to peers. */
    public void recover(NavigableMap<SequenceNumber, StateImage> states) {
        if (!states.isEmpty()) {
            checkpoints.recover(states);
            install(states.lastKey(), states.lastEntry().getValue());
        }
    }

    /** Switches the transfer to the state at {@code stable}, unless a state is already being installed. */
    public void start(StableCertificate stable) {
        if (installing != null || (target != null && target.sequenceNumber().equals(stable.sequenceNumber()))) {
            return;
        }
        if (target == null) {
            liars.clear();
            patienceTicks = 1;
            effects.report(new Notice.StateTransferStarted(stable.sequenceNumber()));
        }
        target = stable;
        targetSince = tick;
        forgetParts();
        useless.clear();
        ask();
    }

    private void forgetParts() {
        manifest = null;
        digests = List.of();
        map = Optional.empty();
        missing.clear();
        askedForManifest.clear();
        asked.clear();
    }

    /** Requests the missing parts from peers that may have them. */
    private void ask() {
        List<ReplicaId> peers = new ArrayList<>();
        for (int i = 1; i < n; i++) {
            ReplicaId peer = new ReplicaId((self.value() + i) % n);
            if (!liars.contains(peer) && !useless.contains(peer)) {
                peers.add(peer);
            }
        }
        if (manifest == null) {
            peers.stream().filter(askedForManifest::add).forEach(peer -> ask(peer, MANIFEST, true));
        } else {
            shareOut(peers);
        }
    }

    /** Assigns chunks round-robin to the peers that are not busy. */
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
        if (tick - inquiry.since > patienceTicks) {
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
        FetchState fetch = new FetchState(self, target.sequenceNumber(), part, nodesOf(part));
        effects.add(new Effect.Send(peer, sealer.seal(fetch)));
    }

    private List<NodeId> nodesOf(int part) {
        return map.map(fetch -> fetch.nodesOf(part)).orElse(List.of());
    }

    /** Releases the parts requested from {@code peer}, so that other peers are asked for them. */
    private void takeBack(ReplicaId peer) {
        asked.entrySet().removeIf(entry -> {
            Set<ReplicaId> of = entry.getValue().of;
            return of.remove(peer) && of.isEmpty() && missing.add(entry.getKey());
        });
    }

    public void onPart(Verified<StatePart> received) {
        StatePart part = received.message();
        ReplicaId peer = part.replica();
        boolean late = part.part() == MANIFEST && manifest != null;
        // A late answer from a peer asked earlier is just as good. A peer that has lied once is ignored.
        boolean expected = target != null
                && installing == null
                && part.sequenceNumber().equals(target.sequenceNumber())
                && !liars.contains(peer)
                && part.nodes().equals(nodesOf(part.part()))
                && (late ? askedForManifest.contains(peer) : isWanted(part.part()));
        if (!expected) {
            effects.reject(RejectionReason.UNEXPECTED, received);
            return;
        }
        silentSince.put(peer, tick);
        if (part.part() == MANIFEST) {
            askedForManifest.remove(peer);
        }
        if (part.content().isEmpty()) {
            useless.add(peer);
            takeBack(peer);
        } else if (late) {
            return; // Somebody else was faster.
        } else if (accept(part)) {
            asked.remove(part.part());
            missing.remove(part.part());
        } else {
            effects.reject(RejectionReason.WRONG_DIGEST, received);
            liars.add(peer);
            useless.remove(peer);
            takeBack(peer);
        }
        proceed();
    }

    /** The engine has stored nodes of the map, and names more that it lacks. */
    public void onImported(Event.NodesImported imported) {
        if (map.isPresent() && map.get().number() == imported.fetch()) {
            missing.addAll(map.get().onStep(imported.progress()));
            proceed();
        }
    }

    /** Installs the state if it is complete, and else asks for more. */
    private void proceed() {
        if (endIfNotNeeded()) {
            return;
        }
        if (isComplete() && hasPages()) {
            putTogether();
        }
        if (map.map(MapFetch::isWhole).orElse(true) && isComplete()) {
            install();
            return;
        }
        // The same peers are asked again only at the next tick: otherwise each refusal would cause many requests.
        if (hasNewer()) {
            giveUpIfHopeless();
        }
        ask();
    }

    private boolean isWanted(int part) {
        return part == MANIFEST || asked.containsKey(part) || missing.contains(part);
    }

    private boolean accept(StatePart part) {
        if (!part.nodes().isEmpty()) {
            return map.orElseThrow().accept(part.part(), part.content());
        } else if (part.part() != MANIFEST) {
            Digest digest = Digest.sha256(part.content());
            if (!digest.equals(digests.get(part.part() - firstPart))) {
                return false;
            }
            chunks.put(digest, part.content());
            return true;
        }
        Bytes top = Manifest.withoutMap(part.content());
        Optional<List<Digest>> pages = Manifest.pageDigests(top);
        Optional<List<Digest>> named = pages.or(() -> Manifest.chunkDigests(top));
        if (!Manifest.root(target.sequenceNumber(), part.content()).equals(target.root()) || named.isEmpty()) {
            return false;
        }
        mapRoot = Manifest.mapOf(part.content());
        want(top, named.get(), MANIFEST + 1);
        return true;
    }

    /** Queues the parts that {@code by} names and this replica lacks. */
    private void want(Bytes by, List<Digest> named, int first) {
        manifest = by;
        digests = named;
        firstPart = first;
        Set<Digest> wanted = new TreeSet<>(digests);
        if (!hasPages()) {
            chunks.keySet().retainAll(wanted);
            map = mapRoot.map(
                    root -> new MapFetch(++mapFetches, target.sequenceNumber(), root, first + named.size(), effects));
        }
        checkpoints.states().keepOwnChunks(wanted, chunks);
        wanted.removeAll(chunks.keySet());
        for (int i = 0; i < digests.size(); i++) {
            if (wanted.remove(digests.get(i))) {
                missing.add(first + i);
            }
        }
    }

    /** Whether only the top of the manifest is there. */
    private boolean hasPages() {
        return Manifest.pageDigests(manifest).isPresent();
    }

    /** Whether all parts named by the manifest, or by its top, have arrived. */
    private boolean isComplete() {
        return manifest != null && missing.isEmpty() && asked.isEmpty();
    }

    /** All pages of the manifest are there: the chunks are next. */
    private void putTogether() {
        int length =
                digests.stream().mapToInt(page -> chunks.get(page).length()).sum();
        ByteBuffer whole = ByteBuffer.allocate(length);
        digests.forEach(page -> whole.put(chunks.get(page).unsafeArray()));
        Bytes pages = Bytes.wrap(whole.array());
        want(pages, Manifest.chunkDigests(pages).orElseThrow(), firstPart + digests.size());
    }

    private void install() {
        StateImage image = StateImage.of(
                        manifest, digests.stream().map(chunks::get).toList())
                .with(mapRoot);
        chunks.clear();
        checkpoints.adopt(target, image);
        install(target.sequenceNumber(), image);
    }

    private void install(SequenceNumber at, StateImage image) {
        installing = image;
        installingAt = at;
        execution.beginInstall();
        effects.add(new Effect.InstallState(at, image));
    }

    /** Ends the transfer if the replica has got there without it: its state never goes back, unless it is wrong. */
    private boolean endIfNotNeeded() {
        boolean needed = execution.scheduled().compareTo(target.sequenceNumber()) < 0 || checkpoints.hasDiverged();
        if (!needed) {
            effects.report(new Notice.StateTransferFinished(target.sequenceNumber()));
            end();
        }
        return !needed;
    }

    private void end() {
        installing = null;
        target = null;
        forgetParts();
    }

    /** The service has the state: the replica goes on from there. Returns whether a divergence was repaired. */
    public boolean onInstalled() {
        execution.install(installingAt, installing);
        boolean fetched = target != null;
        if (fetched) {
            effects.report(new Notice.StateTransferFinished(installingAt));
        }
        end();
        return fetched && checkpoints.adopted();
    }

    /** The map is damaged. Nothing more executes until the stable state is fetched, of which the engine keeps what is sound. */
    public void onDamaged(String reason) {
        checkpoints.onDamaged(reason);
        execution.abandon();
    }

    /** The state that the service was given has a damaged map. */
    public void onNotInstalled(String reason) {
        end();
        onDamaged(reason);
    }

    /** A status interval has passed: unanswered requests go to other peers. */
    public void onTick() {
        tick++;
        if (!isRunning()) {
            chunks.clear(); // Those of a transfer that has become unnecessary.
        }
        if (target == null || installing != null || endIfNotNeeded()) {
            return;
        }
        // Peers marked useless earlier stay marked: otherwise two silent ones would be asked in turn for ever.
        Set<ReplicaId> waitedFor = new TreeSet<>();
        asked.values().forEach(inquiry -> waitedFor.addAll(inquiry.of));
        if (manifest == null) {
            waitedFor.addAll(askedForManifest);
        }
        for (ReplicaId peer : waitedFor) {
            if (tick - silentSince.get(peer) > patienceTicks) {
                useless.add(peer);
                askedForManifest.remove(peer);
                takeBack(peer);
            }
        }
        giveUpIfHopeless();
        ask();
    }

    /** Switches to the newest stable checkpoint, or retries the silent peers; either way with a longer timeout. */
    private void giveUpIfHopeless() {
        int left = n - 1 - useless.size() - liars.size();
        boolean tooLong = tick - targetSince >= HeldStates.LONGEST_WAIT_TICKS;
        if (left == 0 || (left < weakQuorum && tooLong)) {
            if (tooLong) {
                targetSince = tick; // Or a dead peer would be given the last part again at each timeout.
            }
            useless.clear();
            askedForManifest.clear();
            patienceTicks = Math.min(2 * patienceTicks, LONGEST_PATIENCE_TICKS);
            if (hasNewer()) {
                start(checkpoints.certificate());
            }
        }
    }

    private boolean hasNewer() {
        return checkpoints.certificate().sequenceNumber().isAfter(target.sequenceNumber());
    }
}
