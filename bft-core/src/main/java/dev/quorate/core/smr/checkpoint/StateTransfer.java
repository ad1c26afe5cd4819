package dev.quorate.core.smr.checkpoint;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.policy.link.Sources;
import dev.quorate.core.smr.state.Manifest;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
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
 * If the manifest has pages, its top comes first, then the pages like chunks, and then the chunks. {@link PartRequests} decides whom
 * to ask. If the others move on, so that too few have the target, the transfer switches to the newest stable checkpoint or to
 * {@linkplain Offers an offer}, and keeps the chunks that are the same there.
 *
 * <p>If the state has a map, its root comes with the manifest, and {@link MapFetch} adds parts with the nodes that are missing.
 *
 * <p>When the epoch ends, the chunks are {@linkplain Carryover carried over}, and the next epoch's transfer fetches only the rest.
 */
public final class StateTransfer {
    private final ReplicaId self;
    private final Sealer sealer;
    private final Checkpoints checkpoints;
    private final Execution execution;
    private final Effects effects;
    private final PartRequests requests;

    private Offers offers = new Offers();
    private StableCertificate target;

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

    /** The chunks of this transfer and of earlier, unfinished ones. */
    private final NavigableMap<Digest, Bytes> chunks = new TreeMap<>();

    /** The state that the service is getting; null if it is not. Kept here: the others may move on meanwhile. */
    private StateImage installing;

    private SequenceNumber installingAt;

    public StateTransfer(
            ReplicaId self,
            Sources peers,
            Sealer sealer,
            Checkpoints checkpoints,
            Execution execution,
            Effects effects) {
        this.self = self;
        this.requests = new PartRequests(peers, () -> offers.anchor(), this::send);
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

    /**
     * After a restart: gives the service the newest stored state, and makes the stored states available to peers. A state of an
     * earlier epoch only spares chunks: no batch follows it any more, and it may be of another version of the service.
     */
    public void recover(NavigableMap<SequenceNumber, StateImage> states) {
        if (!states.isEmpty()) {
            checkpoints.recover(states);
            if (!execution.isBeforeEpoch(states.lastKey())) {
                install(states.lastKey(), states.lastEntry().getValue());
            }
        }
    }

    /** Switches the transfer to the state at {@code stable}, unless a state is already being installed. */
    public void start(StableCertificate stable) {
        if (installing != null || (target != null && target.sequenceNumber().equals(stable.sequenceNumber()))) {
            return;
        }
        if (target == null) {
            offers = new Offers();
            effects.report(new Notice.StateTransferStarted(stable.sequenceNumber()));
        }
        target = stable;
        forgetManifest();
        requests.onNewTarget(stable.sequenceNumber());
    }

    private void forgetManifest() {
        manifest = null;
        digests = List.of();
        map = Optional.empty();
    }

    private void send(ReplicaId peer, int part) {
        FetchState fetch = new FetchState(self, target.sequenceNumber(), part, nodesOf(part));
        effects.add(new Effect.Send(peer, sealer.seal(fetch)));
    }

    private List<NodeId> nodesOf(int part) {
        return map.map(fetch -> fetch.nodesOf(part)).orElse(List.of());
    }

    /** A peer has sent a certificate, which may be an offer. */
    public void onStable(Stable stable) {
        offers.onStable(stable);
    }

    public void onPart(Verified<StatePart> received) {
        StatePart part = received.message();
        if (part.content().isEmpty()) {
            offers.onRefusal(part.replica());
        }
        boolean isMissing = requests.expects(part);
        boolean isOfOtherNodes = isMissing && !part.nodes().equals(nodesOf(part.part()));
        boolean wasAsked = !isOfOtherNodes && requests.onAnswer(part);
        if (isOfOtherNodes || !(isMissing || wasAsked)) {
            effects.reject(RejectionReason.UNEXPECTED, received);
            return;
        }
        if (isMissing && !part.content().isEmpty()) {
            verify(received);
        }
        if (target != null && installing == null) {
            proceed();
        }
    }

    private void verify(Verified<StatePart> received) {
        StatePart part = received.message();
        if (accept(part)) {
            requests.onVerified(part.part());
        } else {
            effects.reject(RejectionReason.WRONG_DIGEST, received);
            requests.onLie(part.replica());
        }
    }

    /** The engine has stored nodes of the map, and names more that it lacks. */
    public void onImported(Event.NodesImported imported) {
        if (map.isPresent() && map.get().number() == imported.fetch()) {
            for (int part : map.get().onStep(imported.progress())) {
                requests.add(
                        part, nodesOf(part).stream().mapToInt(NodeId::length).sum());
            }
            proceed();
        }
    }

    /** Installs the state if it is complete, and else asks for more. */
    private void proceed() {
        if (endIfNotNeeded()) {
            return;
        }
        if (requests.isDone() && hasPages()) {
            putTogether();
        }
        if (map.map(MapFetch::isWhole).orElse(true) && requests.isDone()) {
            install();
            return;
        }
        // The same peers are asked again only at the next tick: otherwise each refusal would cause many requests.
        if (hasNewer()) {
            giveUpIfHopeless();
        }
        requests.ask();
    }

    private boolean accept(StatePart part) {
        if (!part.nodes().isEmpty()) {
            return map.orElseThrow().accept(part.part(), part.content());
        } else if (part.part() != PartRequests.MANIFEST) {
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
        want(top, named.get(), PartRequests.MANIFEST + 1);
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
        int bytes = Manifest.meanPartBytes(by);
        for (int i = 0; i < digests.size(); i++) {
            if (wanted.remove(digests.get(i))) {
                requests.add(first + i, bytes);
            }
        }
    }

    /** Whether only the top of the manifest is there. */
    private boolean hasPages() {
        return Manifest.pageDigests(manifest).isPresent();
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
        execution.beginInstall(at, image);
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
        requests.end();
        installing = null;
        target = null;
        forgetManifest();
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

    /** A status interval has passed: lost and overdue requests go to other peers. */
    public void onTick() {
        requests.onTick();
        offers.onTick();
        if (!isRunning()) {
            chunks.clear(); // Those of a transfer that has become unnecessary.
        }
        if (target == null || installing != null || endIfNotNeeded()) {
            return;
        }
        requests.renewLeasesIfDue();
        giveUpIfHopeless();
        requests.ask();
    }

    /** Switches to a later checkpoint, or else asks all peers again. */
    private void giveUpIfHopeless() {
        if (!requests.isHopeless()) {
            return;
        }
        if (hasNewer()) {
            start(offers.switchFrom(target.sequenceNumber()).orElseGet(checkpoints::certificate));
        } else {
            requests.startOver();
        }
    }

    private boolean hasNewer() {
        return checkpoints.certificate().sequenceNumber().isAfter(target.sequenceNumber());
    }
}
