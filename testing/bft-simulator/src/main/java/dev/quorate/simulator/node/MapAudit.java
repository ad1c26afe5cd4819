package dev.quorate.simulator.node;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.map.Node;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.map.NodeSource;
import dev.quorate.core.map.Tree;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.Durability;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Judgements;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import dev.quorate.simulator.observation.Words;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Checks the engine of one correct replica: {@code whole-maps}, and the part of {@code durable-first} that concerns maps. It reads
 * the records themselves, and relies on nothing that the replica has noted about them.
 *
 * <p>To bound garbage, let {@code k} be the number of checkpoints per window. Take the newest {@code k+4} states that a replica
 * has stored since its last state transfer, up to its stable checkpoint. At the end, every node older than all of them must
 * belong to one of them, to a later tree, or to a tree that a peer has leased meanwhile. Replicas with fewer states or an
 * unfinished transfer are exempt. So are damaged disks, because a lost node hides its children from the collector.
 */
final class MapAudit implements Checker {
    /** A node's key is this byte and its {@link NodeId}. */
    private static final byte WHOLE = 'n';

    /** How many more states than a window holds may lie between the oldest map in the engine and the stable checkpoint. */
    private static final int SPARE_STATES = 3;

    private final SimReplica replica;
    private final SimEngine engine;

    /** The maps of all states that the replica has stored. */
    private final NavigableMap<SequenceNumber, Optional<MapRoot>> states = new TreeMap<>();

    /** Whether it installs a state that it has stored before, as at an epoch's beginning. It needs no older one meanwhile. */
    private boolean isReinstalling;

    /** For each state that a peer has leased, the bound of the last release that spared it. */
    private final Map<SequenceNumber, SequenceNumber> spared = new TreeMap<>();

    /** The maps of states that a repair or a restart has given up. A lease spares every tree of its position. */
    private final Set<Map.Entry<MapRoot, SequenceNumber>> replaced = new LinkedHashSet<>();

    /** The last state that it has fetched. It releases nothing while it fetches. */
    private SequenceNumber fetched = SequenceNumber.ZERO;

    private boolean isFetching;
    private boolean mayBeDamaged;

    /** The engine's writes when {@link #isNewestWhole} was computed; -1 if the states have changed since. */
    private long judgedAt = -1;

    private boolean isNewestWhole;

    MapAudit(SimReplica replica, SimEngine engine) {
        this.replica = replica;
        this.engine = engine;
    }

    /** From now on nodes may be missing, and their subtrees may stay as garbage. */
    void excuseDamage() {
        mayBeDamaged = true;
    }

    /** The replica stores a state. An engine never loses a write without all later ones, so the root answers for the map. */
    Optional<Violation> keeps(SequenceNumber at, StateImage image) {
        states.put(at, image.map());
        isReinstalling = false;
        judgedAt = -1;
        return image.map()
                .map(root -> keyOf(root.node()))
                .filter(key -> !mayBeDamaged && replica.durability() != Durability.MEMORY)
                .filter(key -> engine.isUnsynced(key) || engine.peek(key).isEmpty())
                .map(
                        key -> Invariant.DURABLE_FIRST.violated(
                                replica.id() + " stores the state at " + at
                                        + " before its map is durable. If the power failed now, it would vouch for a state that it has lost."));
    }

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (observation instanceof Observation.Began began && began.replica().equals(replica.id())) {
            began(began.memory());
        } else if (observation instanceof Observation.Applied applied
                && applied.replica().equals(replica.id())) {
            return applies(applied.effect()).map(what -> violation("At " + Words.at(applied.atNanos()), what));
        }
        return Optional.empty();
    }

    private void began(Event.Recovered memory) {
        isFetching = false;
        if (memory.hasLostStore()) {
            replace(states);
        } else {
            replace(states.tailMap(memory.at(), false));
            memory.states().forEach((at, image) -> states.put(at, image.map()));
        }
        judgedAt = -1;
    }

    private void replace(Map<SequenceNumber, Optional<MapRoot>> givenUp) {
        givenUp.forEach((at, map) -> map.ifPresent(root -> replaced.add(Map.entry(root, at))));
        givenUp.clear();
    }

    private Optional<String> applies(Effect effect) {
        if (effect instanceof Effect.ReleaseMaps release) {
            release.leased().forEach(at -> spared.put(at, release.from()));
        } else if (effect instanceof Effect.Report report && report.notice() instanceof Notice.StateTransferStarted) {
            isFetching = true;
        } else if (effect instanceof Effect.Report report
                && report.notice() instanceof Notice.StateTransferFinished done) {
            isFetching = false;
            fetched = done.stable();
        } else if (effect instanceof Effect.InstallState install) {
            isReinstalling = states.containsKey(install.sequenceNumber());
            // After a repair, the replica no longer holds its later states.
            replace(states.tailMap(install.sequenceNumber(), true));
            judgedAt = -1;
        } else if (mayBeDamaged) {
            return Optional.empty();
        } else if (effect instanceof Effect.Report report && report.notice() instanceof Notice.StateDamaged damaged) {
            return Optional.of("finds its map damaged, though nothing was done to its disk: " + damaged.reason());
        } else if (effect instanceof Effect.Send send
                && send.message().message() instanceof StatePart part
                && part.nodes().isEmpty()
                && !part.content().isEmpty()) {
            return flawOf(part.sequenceNumber()).map(flaw -> "offers a peer " + flaw);
        }
        return Optional.empty();
    }

    /** Whether the state from which the replica would restart has all its nodes. */
    boolean isNewestWhole() {
        if (judgedAt != engine.writes()) {
            judgedAt = engine.writes();
            isNewestWhole = states.isEmpty()
                    || states.lastEntry().getValue().isEmpty()
                    || (!engine.isCorrupt() && flawOf(states.lastKey()).isEmpty());
        }
        return isNewestWhole;
    }

    @Override
    public void report(Judgements judgements) {
        if (mayBeDamaged) {
            judgements.exempt(Exemption.DAMAGED_MAP);
        } else if (!states.isEmpty()) {
            judgements.judged(Invariant.WHOLE_MAPS);
        }
    }

    @Override
    public Optional<Violation> finish() {
        if (mayBeDamaged || states.isEmpty() || replica.status().isEmpty()) {
            return Optional.empty();
        }
        SequenceNumber stable = replica.status().orElseThrow().stable();
        // While bound to a decision, a replica reports the epoch's beginning as stable without holding it.
        SequenceNumber needed = replica.epoch()
                .flatMap(EpochRun::decidedEnd)
                .orElse(stable.isAfter(states.lastKey()) && !isReinstalling ? states.lastKey() : stable);
        return states.tailMap(needed, true).keySet().stream()
                .flatMap(at -> flawOf(at).stream())
                .map(flaw -> "holds " + flaw)
                .findFirst()
                .or(() -> oldestAllowed(stable).flatMap(this::garbageBelow))
                .map(what -> violation("At the end", what));
    }

    /** The oldest state whose map may still be in the engine without a lease; empty if the replica has stored too few, or still fetches. */
    private Optional<SequenceNumber> oldestAllowed(SequenceNumber stable) {
        Limits limits = replica.config().orElseThrow().limits();
        return states.headMap(stable, true).descendingKeySet().stream()
                .filter(at -> !isFetching && !fetched.isAfter(at))
                .skip(limits.get(Limit.WINDOW) / limits.get(Limit.CHECKPOINT_INTERVAL) + SPARE_STATES)
                .findFirst();
    }

    private Optional<String> garbageBelow(SequenceNumber oldest) {
        List<Bytes> nodes = engine.keys().stream()
                .filter(key -> key.length() == 1 + NodeId.BYTES)
                .toList();
        Set<Bytes> needed = new HashSet<>();
        Predicate<SequenceNumber> mayStay = at -> !oldest.isAfter(at) || !oldest.isAfter(spared.getOrDefault(at, at));
        BiConsumer<MapRoot, SequenceNumber> visit = (root, at) -> {
            if (mayStay.test(at)) {
                walk(root.node(), needed::add);
            }
        };
        states.forEach((at, map) -> map.ifPresent(root -> visit.accept(root, at)));
        replaced.forEach(map -> visit.accept(map.getKey(), map.getValue()));
        for (Bytes key : nodes) {
            // These include the roots of trees that were written between checkpoints.
            if (mayStay.test(new SequenceNumber(positionOf(key))) && hasChildren(key) && !needed.contains(key)) {
                walk(NodeId.split(key.last(NodeId.BYTES)).get(0), needed::add);
            }
        }
        List<Long> garbage = nodes.stream()
                .filter(key -> !needed.contains(key))
                .map(MapAudit::positionOf)
                .filter(position -> !mayStay.test(new SequenceNumber(position)))
                .toList();
        return garbage.isEmpty()
                ? Optional.empty()
                : Optional.of("has " + garbage.size() + " nodes that no state from " + oldest
                        + " on needs, of the positions " + Words.some(garbage));
    }

    private Optional<String> flawOf(SequenceNumber at) {
        return states.getOrDefault(at, Optional.empty())
                .flatMap(root -> walk(root.node(), key -> {}))
                .map(flaw -> "the state at " + at + ", whose " + flaw);
    }

    /** Visits the keys of a subtree's nodes, up to the first that is missing or wrong. Returns what is wrong with that one. */
    private Optional<String> walk(NodeId top, Consumer<Bytes> visitor) {
        NodeSource source = id -> {
            visitor.accept(keyOf(id));
            return Node.parse(engine.peek(keyOf(id))
                    .filter(id::matches)
                    .orElseThrow(() -> new NoSuchElementException(id + " is missing or wrong")));
        };
        try {
            Tree.of(new MapRoot(top, 0, 0), source)
                    .range(Bytes.EMPTY, Optional.empty())
                    .forEachRemaining(entry -> {});
            return Optional.empty();
        } catch (NoSuchElementException e) {
            return Optional.of(e.getMessage());
        }
    }

    private static long positionOf(Bytes key) {
        return ByteBuffer.wrap(key.toArray()).getLong(1);
    }

    private static boolean hasChildren(Bytes key) {
        return key.at(1 + Long.BYTES) < 0;
    }

    private static Bytes keyOf(NodeId id) {
        return Bytes.wrap(ByteBuffer.allocate(1 + NodeId.BYTES)
                .put(WHOLE)
                .put(NodeId.join(List.of(id)).toArray())
                .array());
    }

    private Violation violation(String when, String what) {
        return Invariant.WHOLE_MAPS.violated(when + " " + replica.id() + " " + what + ".");
    }
}
