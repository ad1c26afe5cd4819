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
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * The versions of a replica's map in its engine: writes, fetches, checks and deletes them. docs/state.md explains the design.
 *
 * <p>Thread-safe. Whatever changes the engine holds this object's lock, for a bounded amount of work. Reads take no lock. A
 * {@link StoreException} means that the engine has failed, and a {@link MapDamagedException} that the replica has to fetch a state.
 */
public final class MapStore implements Closeable {
    /**
     * How much heap a map may use.
     *
     * @param cacheBytes for stored nodes
     * @param unwrittenBytes for changes; beyond this, they are written before the next checkpoint
     */
    public record Memory(long cacheBytes, long unwrittenBytes) {
        /** A share of this process's heap. */
        public static Memory ofHeap() {
            long heap = Runtime.getRuntime().maxMemory();
            return new Memory(Math.min(heap / 8, 128 << 20), Math.min(heap / 16, 32 << 20));
        }
    }

    /** How many nodes a round of collection may delete, beyond twice the number written since the last round. */
    private static final int COLLECTED_NODES = 8192;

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
    private volatile boolean hasFrozenTree;
    private volatile boolean isMigrating;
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

    /** A store that keeps nothing beyond the process. */
    public static MapStore inMemory() {
        return new MapStore(new MemoryEngine(), Memory.ofHeap());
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
        try {
            return nodes.load(id);
        } catch (StoreException e) {
            health.noteUnlessLost(e);
            throw new UncheckedIOException(e);
        }
    }

    /** The service has handed out its tree for a checkpoint, and {@link #writeCheckpoint} will follow. */
    void onFrozen() {
        hasFrozenTree = true;
    }

    void setMigrating(boolean migrating) {
        isMigrating = migrating;
    }

    /** Makes the map at a checkpoint durable, by writing the nodes that have changed. Returns empty for an empty map. */
    public synchronized Optional<MapRoot> writeCheckpoint(SequenceNumber at, Tree tree) throws StoreException {
        base = write(tree, true, id -> roots.put(new Roots.Root(at, id), Roots.Status.WHOLE));
        baseAt = at;
        hasFrozenTree = false;
        return base;
    }

    /**
     * Writes the changed nodes between checkpoints, to free the heap. The service needs no earlier spill from then on. But a frozen
     * tree may use the nodes of any of them, and so may a partial one, or a loop of a migration.
     */
    synchronized void spill(SequenceNumber at, Tree tree) throws StoreException {
        write(tree, false, id -> {
            if (!hasFrozenTree
                    && !isMigrating
                    && roots.with(Roots.Status.PARTIAL).isEmpty()) {
                roots.with(Roots.Status.SPILLED).forEach(earlier -> roots.put(earlier, Roots.Status.RELEASED));
            }
            roots.putSpilled(new Roots.Root(at, id));
        });
        attempt(this::collect);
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
                nodes.remember(link.id(), content);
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
        health.onInstalled();
        health.check();
        baseAt = at;
        base = root;
        hasFrozenTree = false;
        return root.map(found -> Tree.of(found, this::load)).orElseGet(() -> Tree.empty(this::load));
    }

    // --- garbage

    /** Releases the trees below {@code from}, except those at {@code leased}, and begins to delete them. */
    public synchronized void release(SequenceNumber from, List<SequenceNumber> leased) throws StoreException {
        SequenceNumber lowest = from.isAfter(baseAt) ? baseAt : from;
        List<Roots.Root> partial = roots.with(Roots.Status.PARTIAL);
        // A partial tree may use nodes of any other, and cannot be searched for them.
        if (!health.isUsable() || partial.stream().anyMatch(root -> !lowest.isAfter(root.at()))) {
            return;
        }
        running = null; // Frees the memory of an import that was given up.
        List<Roots.Root> released = new ArrayList<>(partial);
        for (Roots.Root root : roots.with(Roots.Status.WHOLE, Roots.Status.SPILLED)) {
            if (lowest.isAfter(root.at()) && !leased.contains(root.at())) {
                released.add(root);
            }
        }
        if (!released.isEmpty()) {
            released.forEach(root -> roots.put(root, Roots.Status.RELEASED));
            attempt(() -> engine.write(List.of(roots.change()), false));
        }
        attempt(this::collect);
    }

    /** Returns whether no garbage is left. */
    private boolean collect() throws StoreException {
        long budget = COLLECTED_NODES + 2 * nodesWritten;
        nodesWritten = 0;
        return new Collector(engine, nodes, roots, budget).run();
    }

    /** Checks a portion of the last checkpoint's map against its digests, and deletes a portion of the garbage. */
    public synchronized void scrub() throws StoreException {
        health.check();
        attempt(() -> {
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
        return progress;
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
                throw e;
            }
            health.note(cause);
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

    /** Waits for the write under way, and closes the engine. */
    @Override
    public synchronized void close() throws StoreException {
        health.note(new StoreException(StoreException.Reason.CLOSED, "the store of the map is closed"));
        engine.close();
    }
}
