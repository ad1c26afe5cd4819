package dev.quorate.core.smr.checkpoint;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The checkpoint states that this replica holds for its peers: the stable one and those that may become stable (at most
 * a window's checkpoints, plus one), one more while a peer fetches it, and one for a backup. A lagging replica can catch up only if a
 * peer still has the stable state.
 *
 * <p>A peer leases a state by asking for its parts, and a faulty one might never stop asking. So peers that want
 * another state queue up, and while one is waiting, a lease lasts at most {@value #LONGEST_WAIT_TICKS} ticks. The peer
 * that has waited longest goes next. If nobody is waiting, even the slowest fetch keeps its lease. A lease also ends once
 * all its holders have asked for later states.
 *
 * <p>Bound: each other replica has one place in the queue, until it has not asked for {@value #LEASE_TICKS} ticks.
 */
public final class HeldStates {
    /** How long a state is kept after a peer has asked for a part of it. */
    static final int LEASE_TICKS = 20;
    /**
     * Long enough for a large state, since a peer that has to wait again fetches only what has changed in the meantime.
     */
    static final int LONGEST_WAIT_TICKS = 200;

    private final Window window;
    private final NavigableMap<SequenceNumber, StateImage> images = new TreeMap<>();
    /** The last of its states that is in the store. */
    private SequenceNumber stored = SequenceNumber.ZERO;
    /** The last stored state: its unchanged chunks need not be fetched. The service holds it anyway. Null at first. */
    private StateImage newest;
    /** The state that somebody is fetching; null if nobody is. */
    private SequenceNumber leased;

    private final Set<ReplicaId> holders = new TreeSet<>();

    /** The checkpoint of a backup; it may lie ahead. */
    private Optional<SequenceNumber> ofBackup = Optional.empty();

    private int leaseTicks;
    private boolean hasHeldMap;
    /** How long other peers have waited during this lease. */
    private int waitedTicks;
    /** The queue of peers that want another state, each with the ticks until its entry expires. */
    private final Map<ReplicaId, Integer> waiting = new LinkedHashMap<>();

    HeldStates(Window window) {
        this.window = window;
    }

    /** A state of this replica's own was written. */
    void add(SequenceNumber at, StateImage image) {
        images.put(at, image);
        stored(at, image);
        discard();
    }

    /** Recovers the states from before a restart; there is at least one. */
    void recover(NavigableMap<SequenceNumber, StateImage> states) {
        images.putAll(states);
        stored(states.lastKey(), states.lastEntry().getValue());
        discard();
    }

    /** Replaces all held states with this one. */
    void replaceAll(SequenceNumber at, StateImage image) {
        images.clear();
        images.put(at, image);
        stored(at, image); // Not installed yet, but nothing executes until it is.
    }

    private void stored(SequenceNumber at, StateImage image) {
        newest = image;
        hasHeldMap |= image.map().isPresent();
        stored = at.isAfter(stored) ? at : stored;
    }

    /** The last state of this replica that a restart finds; 0 if there is none. */
    public SequenceNumber stored() {
        return stored;
    }

    /** Whether one of its states has had a map. */
    boolean hasHeldMap() {
        return hasHeldMap;
    }

    /** The states that a peer or a backup is fetching. */
    public List<SequenceNumber> leased() {
        return Stream.concat(Stream.ofNullable(leased), ofBackup.stream()).toList();
    }

    /** Keeps the state at this checkpoint in place of the last one that was named, and beside the one that a peer has leased. */
    public void holdForBackup(Optional<SequenceNumber> at) {
        ofBackup = at;
        discard();
    }

    /** The state at a checkpoint, if it is held. */
    public Optional<StateImage> at(SequenceNumber at) {
        return Optional.ofNullable(images.get(at));
    }

    /** Those above the stable checkpoint; a copy. */
    NavigableMap<SequenceNumber, StateImage> aboveStable() {
        return new TreeMap<>(images.tailMap(window.low(), false));
    }

    /** All of them; a copy. */
    public NavigableMap<SequenceNumber, StateImage> all() {
        return new TreeMap<>(images);
    }

    /** Whether the state at a checkpoint is held. */
    public boolean has(SequenceNumber at) {
        return images.containsKey(at);
    }

    /** The root of the state at a checkpoint, if it is held. */
    Optional<Digest> rootAt(SequenceNumber at) {
        return at(at).map(image -> image.root(at));
    }

    /** The state at a checkpoint for a peer that fetches it: one is kept as long as parts of it are asked for. */
    public Optional<StateImage> lease(SequenceNumber at, ReplicaId peer) {
        if (leased != null && at.isAfter(leased) && holders.remove(peer) && holders.isEmpty()) {
            endLease();
        }
        if (images.containsKey(at)) {
            if (leased == null && isNext(peer)) {
                leased = at;
            }
            if (at.equals(leased)) {
                leaseTicks = LEASE_TICKS;
                holders.add(peer);
                waiting.remove(peer);
            } else {
                waiting.put(peer, LEASE_TICKS); // Even a peer that fetched the leased state and is behind again.
            }
        }
        return Optional.ofNullable(images.get(at));
    }

    boolean isLeased(SequenceNumber at) {
        return at.equals(leased);
    }

    private boolean isNext(ReplicaId peer) {
        return waiting.isEmpty() || waiting.keySet().iterator().next().equals(peer);
    }

    /** Adds the wanted chunks that this replica already has to {@code chunks}. */
    void keepOwnChunks(Set<Digest> wanted, Map<Digest, Bytes> chunks) {
        List<StateImage> own = new ArrayList<>(images.values());
        Optional.ofNullable(newest).ifPresent(own::add);
        for (StateImage image : own) {
            List<Digest> digests = image.digests();
            for (int i = 0; i < digests.size(); i++) {
                if (wanted.contains(digests.get(i))) {
                    chunks.putIfAbsent(digests.get(i), image.chunks().get(i));
                }
            }
        }
    }

    /** A status interval has passed. */
    void onTick() {
        waiting.replaceAll((peer, ticks) -> ticks - 1);
        waiting.values().removeIf(ticks -> ticks <= 0);
        if (leased == null) {
            return;
        }
        leaseTicks--;
        waitedTicks += waiting.isEmpty() ? 0 : 1;
        if (leaseTicks <= 0 || waitedTicks >= LONGEST_WAIT_TICKS) {
            endLease();
        }
    }

    private void endLease() {
        leased = null;
        holders.clear();
        waitedTicks = 0;
        discard();
    }

    /** The window may have moved. */
    void discard() {
        images.keySet().removeIf(at -> window.low().isAfter(at) && !leased().contains(at));
    }
}
