package dev.quorate.core.map;

import dev.quorate.core.MapStatistics;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.MemoryEngine;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The versions of a replica's map in its engine: writes, fetches, checks and deletes them. docs/internals/state.md explains the design.
 *
 * <p>Thread-safe. Whatever changes the engine holds this object's lock, for a bounded amount of work. Reads take no lock. A
 * {@link StoreException} means that the engine has failed, and a {@link MapDamagedException} that the replica has to fetch a state.
 */
public final class MapStore implements Closeable {
    /**
     * How much heap a map may use.
     *
     * @param cacheBytes for stored nodes
     * @param unwrittenBytes for changes; beyond this, they are spilled. As much again may wait for a spill, and for a checkpoint
     */
    public record Memory(long cacheBytes, long unwrittenBytes) {
        /** The rest of a replica needs most of this. So the map's share of a larger heap grows, up to twice its share of this one. */
        private static final long SMALLEST_HEAP_BYTES = 512 << 20;

        /** A spill is one write. An engine copies that into one buffer, which may lie outside the heap and cannot exceed 2 GiB. */
        private static final long MAX_UNWRITTEN_BYTES = 256 << 20;

        /** A share of this process's heap. */
        public static Memory ofHeap() {
            return of(Runtime.getRuntime().maxMemory());
        }

        static Memory of(long heapBytes) {
            long cacheBytes = (heapBytes + Math.max(0, heapBytes - SMALLEST_HEAP_BYTES)) / 8;
            return new Memory(cacheBytes, Math.min(cacheBytes * 3 / 8, MAX_UNWRITTEN_BYTES));
        }
    }

    /** A tree from which the service has gone on. Until it is written, its pin keeps the nodes that it has from earlier writes. */
    private record Spill(SequenceNumber at, Tree tree, Pins.Pin pin) {}

    /** How many nodes a round of collection may delete, beyond twice the number written since the last round. */
    private static final int COLLECTED_NODES = 8192;

    /** A map that has lost this much since its last checkpoint asks for the next one, which frees that room. */
    private static final long SHRUNK_BYTES = 16 << 20;

    /** About what an entry takes beside its key and value. */
    private static final int ENTRY_OVERHEAD_BYTES = 8;

    private final StateEngine engine;
    private final Memory memory;
    private final NodeTable nodes;
    private final Roots roots = new Roots();
    private final Health health = new Health();
    private final Scrubber scrubber = new Scrubber();
    private final AtomicLong fetchedBytes = new AtomicLong();
    private final AtomicLong servedBytes = new AtomicLong();
    private final AtomicLong salvagedBytes = new AtomicLong();

    /** The last checkpoint that was written or installed. The service's tree may use the nodes of every tree from there on. */
    private SequenceNumber baseAt = SequenceNumber.ZERO;

    private volatile Optional<MapRoot> base = Optional.empty();
    private volatile Pins pins = new Pins();

    /** Holds the tree that the service has handed out for a checkpoint; null if there is none. */
    private volatile Pins.Pin frozen;

    /** Null unless a spill has begun, and is not written yet. */
    private volatile Spill pendingSpill;

    private volatile Optional<Runnable> spillRequest = Optional.empty();

    /** The {@linkplain #weight weight} of the service's tree after its last operation. */
    private volatile long liveWeight;

    /** That of the last spill. */
    private volatile long spilledWeight;

    private volatile int releasedTrees;
    private long nodesWritten;

    /** Null unless a tree is being fetched. */
    private NodeImport running;

    private MapStore(StateEngine engine, Memory memory) {
        this.engine = engine;
        this.memory = memory;
        nodes = new NodeTable(engine, memory.cacheBytes());
    }

    /** Reads only the list of roots. Damage shows when a state is installed. */
    public static MapStore open(StateEngine engine, Memory memory) throws StoreException {
        MapStore store = new MapStore(engine, memory);
        store.attempt(() -> store.roots.read(engine));
        return store;
    }

    /** A store that keeps nothing beyond the process. It never spills, which would free nothing. */
    public static MapStore inMemory() {
        return new MapStore(new MemoryEngine(), new Memory(Memory.ofHeap().cacheBytes(), Long.MAX_VALUE));
    }

    Memory memory() {
        return memory;
    }

    /** Throws if a read or write on any thread has found a fault. */
    public void check() throws StoreException {
        health.check();
    }

    /** Whether {@link #check} would return. */
    public boolean isUsable() {
        return health.isUsable();
    }

    // --- the service's tree

    /** The source of the service's tree. */
    Node load(NodeId id) {
        return load(id, null);
    }

    /** @param reader holds the tree, unless it is the service's. Once another state is installed, a missing node is no damage */
    Node load(NodeId id, Pins.Pin reader) {
        try {
            return nodes.load(id);
        } catch (StoreException e) {
            if (reader == null || keeps(reader)) {
                health.noteUnlessLost(e);
            }
            throw new UncheckedIOException(e);
        } catch (RuntimeException | AssertionError e) {
            throw health.noteUnexpected(e);
        }
    }

    /** Keeps the nodes of the service's present tree. */
    Pins.Pin pin() {
        return pins.open();
    }

    /** The same for readers, which may take any time. */
    Pins.Pin pinForReaders(SequenceNumber at) {
        return pins.openForReaders(at);
    }

    /** False once another state has been installed. */
    boolean keeps(Pins.Pin pin) {
        return pin.isOf(pins);
    }

    /** The service has handed out its tree for a checkpoint, and {@link #writeCheckpoint} will follow. */
    void onFrozen() {
        frozen = pin();
    }

    /** The service's tree after an operation. */
    void onExecuted(Tree tree) {
        liveWeight = weight(tree.size(), tree.bytes());
    }

    /** Whether the last checkpoint, or a spill since then, keeps much that the service has deleted since. */
    public boolean hasShrunk() {
        return Math.max(baseWeight(), pins.isLastInUse() ? spilledWeight : 0) - liveWeight >= SHRUNK_BYTES;
    }

    private long baseWeight() {
        return base.map(root -> weight(root.size(), root.bytes())).orElse(0L);
    }

    private static long weight(long entries, long bytes) {
        return bytes + ENTRY_OVERHEAD_BYTES * entries;
    }

    /** Makes the map at a checkpoint durable, by writing the nodes that have changed. Returns empty for an empty map. */
    public synchronized Optional<MapRoot> writeCheckpoint(SequenceNumber at, Tree tree) throws StoreException {
        finishSpill(); // This checkpoint may take the place of the one whose nodes the spill uses.
        base = write(tree, true, id -> roots.put(new Roots.Root(at, id), Roots.Status.WHOLE));
        baseAt = at;
        pins.onCheckpoint(Objects.requireNonNullElseGet(frozen, this::pin));
        frozen = null;
        return base;
    }

    /** From now on, each spill runs {@code request}, which has another thread call {@link #finishSpill}. */
    public void spillThrough(Runnable request) {
        spillRequest = Optional.of(request);
    }

    /**
     * Has the changed nodes written between checkpoints, to free the heap. The service goes on from this tree, as soon as the spill
     * before is written. If nobody has begun to write that one, the service's thread does it instead of waiting.
     */
    void spill(SequenceNumber at, Tree tree) throws StoreException {
        awaitSpill();
        Pins.Pin pin = pin();
        pins.onSpillBegun();
        spilledWeight = weight(tree.size(), tree.bytes());
        pendingSpill = new Spill(at, tree, pin);
        if (spillRequest.isPresent()) {
            spillRequest.get().run();
        } else {
            finishSpill();
        }
    }

    /** Takes the lock only if there is a spill, because a checkpoint may hold it for long. */
    void awaitSpill() throws StoreException {
        if (pendingSpill != null) {
            finishSpill();
        }
    }

    /** Writes the spill that has begun, unless another thread has done that. */
    public synchronized void finishSpill() throws StoreException {
        Spill spill = pendingSpill;
        if (spill == null) {
            return;
        }
        try (Pins.Pin _ = spill.pin()) {
            write(spill.tree(), false, id -> roots.putSpilled(new Roots.Root(spill.at(), id)))
                    .ifPresent(root -> pins.onSpillWritten(new Roots.Root(spill.at(), root.node())));
        } finally {
            pendingSpill = null;
        }
        if (running == null) {
            attempt(this::collect);
        }
    }

    /** @param listRoot changes the roots, which are written together with the nodes */
    private Optional<MapRoot> write(Tree tree, boolean sync, Consumer<NodeId> listRoot) throws StoreException {
        health.check();
        Map<Link, Bytes> changed = new LinkedHashMap<>();
        Optional<MapRoot> root = tree.seal(changed);
        if (root.isPresent()) {
            List<StateEngine.Change> changes = new ArrayList<>(changed.size() + 1);
            changed.forEach((link, content) -> changes.add(NodeTable.putWhole(link.id(), content)));
            listRoot.accept(root.get().node());
            changes.add(roots.change());
            attempt(() -> engine.write(changes, sync));
            health.check();
            changed.forEach((link, content) -> {
                nodes.remember(link.id(), Node.parse(content));
                link.onStored();
            });
            nodesWritten += changed.size();
        }
        return root;
    }

    /** The tree of a checkpoint that was written or fetched. The service continues from it. */
    synchronized Tree install(SequenceNumber at, Optional<MapRoot> root) throws StoreException {
        if (root.isEmpty()) {
            setAsideIfCorrupt();
        } else if (health.isCorrupt()
                || !roots.isWhole(new Roots.Root(at, root.get().node()))) {
            health.lose("the map at " + at + " is missing");
            health.check();
        }
        attempt(engine::dropSalvage);
        pins = new Pins(); // First, so that no reader of the old tree reports new damage.
        health.onInstalled();
        health.check();
        baseAt = at;
        base = root;
        frozen = null;
        pendingSpill = null;
        running = null;
        liveWeight = baseWeight();
        if (root.isEmpty()) {
            attempt(this::collectAll); // Only a state with a map is scrubbed, so nothing else might collect what an
            // emptied one has left.
            health.check();
        }
        return root.map(found -> Tree.of(found, this::load)).orElseGet(() -> Tree.empty(this::load));
    }

    // --- garbage

    /** Releases the checkpoints and imports below {@code from}, except those that are leased or read, and begins to delete them. Ends an import. */
    public synchronized void release(SequenceNumber from, List<SequenceNumber> leased) throws StoreException {
        if (!health.isUsable()) {
            return;
        }
        running = null;
        SequenceNumber lowest = from.isAfter(baseAt) ? baseAt : from;
        List<SequenceNumber> read = pins.checkpointsNeeded(roots.with(Roots.Status.WHOLE).stream()
                .map(Roots.Root::at)
                .collect(Collectors.toCollection(TreeSet::new)));
        attempt(() -> {
            release(roots.with(Roots.Status.WHOLE, Roots.Status.PARTIAL).stream()
                    .filter(root ->
                            lowest.isAfter(root.at()) && !leased.contains(root.at()) && !read.contains(root.at()))
                    .toList());
            collect();
        });
    }

    private void release(List<Roots.Root> trees) throws StoreException {
        if (!trees.isEmpty()) {
            trees.forEach(root -> roots.put(root, Roots.Status.RELEASED));
            engine.write(List.of(roots.change()), false);
        }
    }

    /** Releases the spills that nobody pins, and deletes a portion of the garbage. Returns whether none is left. Not during an import. */
    private boolean collect() throws StoreException {
        List<Roots.Root> unpinned = new ArrayList<>(roots.with(Roots.Status.SPILLED));
        unpinned.removeAll(pins.needed());
        release(unpinned);
        long budget = COLLECTED_NODES + 2 * nodesWritten;
        nodesWritten = 0;
        new Collector(engine, nodes, roots, budget).run();
        releasedTrees = roots.with(Roots.Status.RELEASED).size();
        return releasedTrees == 0;
    }

    private void collectAll() throws StoreException {
        boolean isDone = false;
        while (!isDone) {
            isDone = collect();
        }
    }

    /** Checks the engine's files and a portion of the last checkpoint's map, and deletes a portion of the garbage. Ends an import. */
    public synchronized void scrub() throws StoreException {
        health.check();
        running = null;
        attempt(() -> {
            engine.inspect();
            collect();
            base.ifPresent(root -> scrubber.step(root, this::readAgain));
        });
        health.check();
    }

    private Node readAgain(NodeId id) {
        try {
            return Node.parse(nodes.require(id));
        } catch (StoreException e) {
            throw new UncheckedIOException(e);
        }
    }

    // --- state transfer

    /**
     * One step towards having the tree of a stable checkpoint: see {@link NodeImport#step}. If the engine is corrupt, it is set aside
     * and the import starts over.
     *
     * @param isFirst whether earlier steps are void, so that their wanted nodes will not arrive
     */
    public synchronized NodeImport.Progress importNodes(
            SequenceNumber at, MapRoot target, boolean isFirst, Map<NodeId, Bytes> arrived, long room)
            throws StoreException {
        running = isFirst ? null : running;
        setAsideIfCorrupt();
        try {
            return importStep(new Roots.Root(at, target.node()), arrived, room);
        } catch (StoreException e) {
            health.note(e);
            health.checkEngine();
            return NodeImport.Progress.BUSY;
        }
    }

    private NodeImport.Progress importStep(Roots.Root target, Map<NodeId, Bytes> arrived, long room)
            throws StoreException {
        List<StateEngine.Change> changes = new ArrayList<>();
        if (running == null) {
            releaseAbandoned(target);
            // A half-deleted tree has whole nodes without their children, which would deceive the import.
            if (!collect()) {
                return NodeImport.Progress.BUSY;
            }
            running = new NodeImport(nodes, target.id());
            roots.put(target, Roots.Status.PARTIAL);
            changes.add(roots.change());
        }
        NodeImport.Progress progress = running.step(arrived, room, changes);
        if (progress.isWhole()) {
            roots.put(target, Roots.Status.WHOLE);
            changes.add(roots.change());
        }
        engine.write(changes, progress.isWhole());
        fetchedBytes.addAndGet(
                arrived.values().stream().mapToLong(Bytes::length).sum());
        salvagedBytes.addAndGet(running.takeSalvagedBytes());
        running = progress.isWhole() ? null : running;
        return progress;
    }

    /** Of the imports that were given up, two spare the next one most: the last, and the one that got furthest. */
    private void releaseAbandoned(Roots.Root target) throws StoreException {
        List<Roots.Root> abandoned = new ArrayList<>(roots.with(Roots.Status.PARTIAL));
        abandoned.remove(target);
        Roots.Root furthest = null;
        Bytes reached = Bytes.EMPTY;
        for (Roots.Root root : abandoned) {
            Bytes key = NodeImport.firstMissingKey(nodes, root.id());
            if (key.compareTo(reached) >= 0) {
                furthest = root;
                reached = key;
            }
        }
        if (furthest != null) {
            abandoned.removeAll(List.of(furthest, abandoned.getLast()));
            release(abandoned);
        }
    }

    private void setAsideIfCorrupt() throws StoreException {
        health.checkEngine();
        if (health.isCorrupt()) {
            engine.setAside();
            nodes.forgetAll();
            roots.read(engine);
            running = null;
            health.onSetAside();
        }
    }

    /** These nodes one after the other, for a peer; empty if one is not here. */
    public Bytes readForPeer(List<NodeId> ids) {
        ByteArrayOutputStream all =
                new ByteArrayOutputStream(ids.stream().mapToInt(NodeId::length).sum());
        for (NodeId id : ids) {
            Optional<Bytes> content = find(id);
            if (content.isEmpty()) {
                return Bytes.EMPTY;
            }
            all.writeBytes(content.get().unsafeArray());
        }
        servedBytes.addAndGet(all.size());
        return Bytes.wrap(all.toByteArray());
    }

    /**
     * A node for somebody else; empty if it is not here. Its tree may have been released, so that is no damage. A replica under
     * repair still serves what it can: others may be damaged elsewhere.
     */
    public Optional<Bytes> find(NodeId id) {
        try {
            return nodes.whole(id).or(() -> nodes.salvage(id));
        } catch (StoreException e) {
            health.note(e);
            return Optional.empty();
        } catch (RuntimeException | AssertionError e) {
            throw health.noteUnexpected(e);
        }
    }

    // --- the rest

    @FunctionalInterface
    private interface EngineWork {
        void run() throws StoreException;
    }

    /** Notes damage, and throws any other failure. */
    private void attempt(EngineWork work) throws StoreException {
        try {
            work.run();
        } catch (StoreException e) {
            health.note(e);
        } catch (UncheckedIOException e) {
            if (!(e.getCause() instanceof StoreException cause)) {
                throw health.noteUnexpected(e);
            }
            health.note(cause);
        } catch (RuntimeException | AssertionError e) {
            throw health.noteUnexpected(e);
        }
        health.checkEngine();
    }

    public MapStatistics statistics() {
        Optional<MapRoot> root = base;
        return new MapStatistics(
                root.map(MapRoot::size).orElse(0L),
                root.map(MapRoot::bytes).orElse(0L),
                fetchedBytes.get(),
                servedBytes.get(),
                salvagedBytes.get(),
                scrubber.bytes(),
                scrubber.rounds(),
                health.damages(),
                !health.isUsable());
    }

    /** Whether the engine holds any version of the map, even a released one. */
    public synchronized boolean hasTrees() {
        return !roots.with(Roots.Status.values()).isEmpty();
    }

    /** How many released trees waited for the collector after its last round. */
    public int releasedTrees() {
        return releasedTrees;
    }

    /** Waits for the write in progress, and closes the engine. */
    @Override
    public synchronized void close() throws StoreException {
        health.note(new StoreException(StoreException.Reason.CLOSED, "the store of the map is closed"));
        engine.close();
    }
}
