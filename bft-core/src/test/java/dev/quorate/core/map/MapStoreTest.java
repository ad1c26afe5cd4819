package dev.quorate.core.map;

import static dev.quorate.core.map.RandomWrites.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MapStoreTest {
    private static final MapStore.Memory NO_CACHE = new MapStore.Memory(0, 1 << 20);
    private static final int ROOM = 64 << 10;

    /** A replica's map without the replica. */
    private static final class Side {
        final OpenEngine engine = new OpenEngine();
        final NavigableMap<SequenceNumber, MapRoot> checkpoints = new TreeMap<>();
        final RandomWrites writes;
        MapStore store;
        Tree tree;

        Side(long seed, int keys) throws StoreException {
            writes = new RandomWrites(seed, keys);
            store = MapStore.open(engine, NO_CACHE);
            tree = Tree.empty(store::load);
        }

        SequenceNumber at() {
            return checkpoints.lastKey();
        }

        MapRoot root() {
            return checkpoints.get(at());
        }

        Side checkpoint(int count, double shareOfDeletes) throws StoreException {
            tree = writes.write(tree, count, shareOfDeletes).put(Bytes.EMPTY, Bytes.EMPTY, writes.position());
            writes.model.put(Bytes.EMPTY, Bytes.EMPTY);
            checkpoints.put(
                    writes.position(),
                    store.writeCheckpoint(writes.position(), tree).orElseThrow());
            return this;
        }

        void reopen() throws StoreException {
            store = MapStore.open(engine, NO_CACHE);
        }

        void install(Side source) throws StoreException {
            tree = store.install(source.at(), Optional.of(source.root()));
        }

        /** Fetches the newest map of {@code source} for so many steps at most. Returns the nodes that it asked for. */
        List<NodeId> fetch(Side source, int steps) throws StoreException {
            List<NodeId> asked = new ArrayList<>();
            Map<NodeId, Bytes> arrived = new LinkedHashMap<>();
            for (int step = 0; step < steps; step++) {
                NodeImport.Progress progress = store.importNodes(source.at(), source.root(), step == 0, arrived, ROOM);
                if (progress.isWhole()) {
                    break;
                }
                arrived.clear();
                progress.wanted().forEach(id -> arrived.put(id, source.store.readForPeer(List.of(id))));
                asked.addAll(progress.wanted());
            }
            return asked;
        }

        List<NodeId> fetch(Side source) throws StoreException {
            return fetch(source, 100_000);
        }

        /** Reads every node of these maps. */
        List<NodeId> nodesOf(Collection<MapRoot> roots) {
            Set<NodeId> all = new TreeSet<>();
            for (MapRoot root : roots) {
                entries(Tree.of(root, id -> {
                    all.add(id);
                    return store.load(id);
                }));
            }
            return List.copyOf(all);
        }

        List<NodeId> nodes() {
            return nodesOf(List.of(root()));
        }
    }

    // --- checkpoints and garbage

    @Test
    void aCheckpointWritesOnlyThePathThatChangedAndARestartReadsOnlyTheRoots() throws StoreException {
        Side side = new Side(1, 5000).checkpoint(4000, 0);
        side.engine.puts = 0;
        side.checkpoint(0, 0);
        assertThat(side.engine.puts).as("three levels and the roots").isEqualTo(4);

        side.engine.reads = 0;
        side.reopen();
        side.install(side);
        assertThat(side.engine.reads).isEqualTo(1);
    }

    @Property(tries = 10, seed = "31")
    void theEngineHoldsExactlyTheNodesOfTheStatesThatAreKept(@ForAll long seed) throws StoreException {
        Side side = new Side(seed, Math.floorMod(seed, 2) == 0 ? 30 : 1500);
        Random random = side.writes.random;
        Optional<SequenceNumber> leased = Optional.empty();
        for (int round = 0; round < 30; round++) {
            if (random.nextBoolean()) {
                side.tree = side.writes.write(side.tree, 20, 0.3);
                side.store.spill(side.writes.position(), side.tree);
            }
            side.checkpoint(1 + random.nextInt(200), round / 10 == 1 ? 0.9 : 0.1);
            if (random.nextInt(4) == 0) {
                side.engine.losePower(random);
                side.reopen();
                side.install(side);
            }
            leased = random.nextInt(6) == 0 ? Optional.of(side.at()) : leased;
            if (random.nextBoolean()) {
                side.store.release(side.at(), leased.stream().toList());
                List<MapRoot> kept = new ArrayList<>(List.of(side.root()));
                leased.map(side.checkpoints::get).ifPresent(kept::add);
                assertThat(side.engine.nodes()).isEqualTo(side.nodesOf(kept));
            }
        }
        assertThat(entries(side.tree)).isEqualTo(entries(side.writes.model));
    }

    @Test
    void spillsDoNotPileUpWhileNoCheckpointIsReleased() throws StoreException {
        Side side = new Side(1, 500);
        for (int round = 0; round < 20; round++) {
            side.tree = side.writes.write(side.tree, 50, 0.2);
            side.store.spill(side.writes.position(), side.tree);
        }

        assertThat(side.engine.nodes())
                .isEqualTo(side.nodesOf(List.of(side.tree.seal(new HashMap<>()).orElseThrow())));
    }

    @Test
    void aFrozenTreeKeepsTheNodesThatLaterSpillsHaveWrittenAndReplaced() throws StoreException {
        Side side = new Side(1, 500);
        Tree frozen = side.writes.write(side.tree, 300, 0);
        List<StateMap.Entry> expected = entries(side.writes.model);
        side.store.onFrozen();
        side.tree = frozen;
        for (int round = 0; round < 3; round++) {
            side.tree = side.writes.write(side.tree, 20, 0.2);
            side.store.spill(side.writes.position(), side.tree);
        }

        SequenceNumber at = new SequenceNumber(1);
        assertThat(entries(side.store.install(at, side.store.writeCheckpoint(at, frozen))))
                .isEqualTo(expected);
    }

    @Test
    void theTreeThatTheServiceBuildsOnIsNeverReleased() throws StoreException {
        Side side = new Side(1, 500).checkpoint(300, 0);
        side.store.release(side.at().plus(100), List.of());

        assertThat(entries(side.tree)).isEqualTo(entries(side.writes.model));
    }

    /** Otherwise each waiting tree costs more the more trees wait, and a collector that has fallen behind never catches up. */
    @Test
    void treesThatWaitBehindAMassDeleteDeleteNoNodeTwice() throws StoreException {
        Side side = new Side(1, 100_000).checkpoint(2000, 0);
        for (int round = 0; round < 10; round++) {
            side.checkpoint(round == 3 ? 1800 : 20, round == 3 ? 1 : 0);
        }

        side.store.release(side.at(), List.of());

        assertThat(side.engine.nodes()).isEqualTo(side.nodes());
        assertThat(side.engine.idleDeletions).isZero();
    }

    @Test
    void treesThatWaitBehindOneThatWasHeldDeleteNoNodeTwice() throws StoreException {
        Side side = new Side(1, 2000).checkpoint(2000, 0);
        SequenceNumber held = side.at();
        for (int round = 0; round < 10; round++) {
            side.checkpoint(100, 0).store.release(side.at(), List.of(held));
        }
        for (int round = 0; round < 5; round++) {
            side.checkpoint(100, 0);
        }

        side.store.release(side.at(), List.of());

        assertThat(side.engine.nodes()).isEqualTo(side.nodes());
        assertThat(side.engine.idleDeletions).isZero();
    }

    @Test
    @Tag("long")
    void muchGarbageIsDeletedInPortionsAndBeforeAnImportTrustsTheEngine() throws StoreException {
        Side source = new Side(1, 100_000).checkpoint(30_000, 0);
        Side side = new Side(1, 100_000).checkpoint(30_000, 0);
        side.tree = Tree.empty(side.store::load);
        side.checkpoint(1, 0);
        side.reopen();
        side.install(side);
        int before = side.engine.nodes().size();

        side.store.release(side.at(), List.of());
        assertThat(side.engine.nodes().size()).isBetween(1000, before - 1000);

        side.reopen();
        side.fetch(source);
        side.install(source);
        assertThat(entries(side.tree)).isEqualTo(entries(source.writes.model));
    }

    @Test
    void aFullDiskFailsTheCheckpointAndLeavesTheLastOne() throws StoreException {
        Side side = new Side(1, 500).checkpoint(300, 0);
        List<StateMap.Entry> stored = entries(side.writes.model);
        side.engine.isFull = true;

        assertThatThrownBy(() -> side.checkpoint(10, 0)).hasMessage("the disk is full");
        assertThatThrownBy(side.store::check).hasMessage("the disk is full");

        side.engine.isFull = false;
        side.reopen();
        side.install(side);
        assertThat(entries(side.tree)).isEqualTo(stored);
    }

    // --- transfer

    @Test
    void anImportAsksOnlyForTheNodesThatDiffer() throws StoreException {
        Side source = new Side(1, 3000).checkpoint(2000, 0).checkpoint(30, 0.3);
        Side side = new Side(1, 3000).checkpoint(2000, 0);
        Set<NodeId> differing = new TreeSet<>(source.nodes());
        side.nodes().forEach(differing::remove);

        assertThat(side.fetch(source)).containsExactlyInAnyOrderElementsOf(differing);
        side.install(source);
        assertThat(entries(side.tree)).isEqualTo(entries(source.writes.model));
    }

    @Test
    void anImportResumesAfterTheProcessWasKilled() throws StoreException {
        Side source = new Side(1, 3000).checkpoint(2000, 0);
        Side side = new Side(2, 1);
        side.fetch(source, 12);
        List<NodeId> stored = side.engine.nodes();
        side.reopen();
        assertThatThrownBy(() -> side.install(source)).isInstanceOf(MapDamagedException.class);

        assertThat(side.fetch(source))
                .hasSize(source.nodes().size() - stored.size())
                .doesNotContainAnyElementsOf(stored);
        side.install(source);
        assertThat(side.engine.nodes()).isEqualTo(source.nodes());
    }

    @Property(tries = 10, seed = "31")
    void importsThatWereGivenUpLeaveNothingBehind(@ForAll long seed) throws StoreException {
        Side source = new Side(seed, 1500).checkpoint(1000, 0);
        Side side = new Side(seed % 2 == 0 ? seed : ~seed, 1500).checkpoint(1000, 0);
        Random random = new Random(seed);
        for (int round = 0; round < 6; round++) {
            side.fetch(source.checkpoint(100, 0.3), 1 + random.nextInt(6));
            side.store.release(source.at(), List.of());
            if (random.nextBoolean()) {
                side.engine.losePower(random);
                side.reopen();
            }
        }
        side.fetch(source.checkpoint(100, 0.3));
        side.install(source);
        side.store.release(source.at(), List.of());

        assertThat(side.engine.nodes()).isEqualTo(source.nodes());
    }

    @Test
    void aTransferThatIsSlowerThanTheWritesKeepsThreeTargetsAtMost() throws StoreException {
        Side source = new Side(1, 1500).checkpoint(3000, 0);
        Side side = new Side(2, 1);
        for (int round = 0; round < 20; round++) {
            side.fetch(source.checkpoint(1000, 0), 8);
        }

        assertThat(side.engine.nodes()).hasSizeBetween(100, 2 * source.nodes().size());
    }

    @Test
    void shortAttemptsDoNotCostWhatALongOneHasFetched() throws StoreException {
        Side source = new Side(1, 3000).checkpoint(3000, 0);
        Side side = new Side(2, 1);
        List<NodeId> fetched = side.fetch(source, 40);
        for (int round = 0; round < 6; round++) {
            side.fetch(source.checkpoint(20, 0), 2);
        }

        assertThat(fetched.size()).isBetween(200, source.nodes().size() - 100);
        assertThat(side.fetch(source).stream()
                        .filter(id -> !id.hasChildren())
                        .filter(fetched::contains)
                        .count())
                .isLessThan(40);
        side.install(source);
        assertThat(entries(side.tree)).isEqualTo(entries(source.writes.model));
    }

    @Test
    @Tag("long")
    void whatAnEmptiedMapHasLeftIsDeletedAtTheNextStart() throws StoreException {
        Side side = new Side(1, 100_000).checkpoint(30_000, 0);
        side.reopen();
        side.install(side);
        SequenceNumber emptied = side.at().next();
        side.store.writeCheckpoint(emptied, Tree.empty(side.store::load));
        side.store.release(emptied, List.of());
        assertThat(side.store.releasedTrees()).isEqualTo(1);

        side.reopen();
        side.store.install(emptied, Optional.empty());

        assertThat(side.engine.nodes()).isEmpty();
    }

    @Test
    void anImportThatExecutionOvertookLeavesNothingBehind() throws StoreException {
        Side source = new Side(1, 3000).checkpoint(2000, 0);
        Side side = new Side(1, 3000);
        side.fetch(source, 5);
        side.checkpoint(2000, 0).checkpoint(1, 0);
        side.store.release(side.at(), List.of());

        assertThat(side.engine.nodes()).isEqualTo(side.nodes());
    }

    // --- damage

    @Property(tries = 10, seed = "31")
    void scrubbingFindsADamagedNodeAndTheRepairFetchesOnlyThat(@ForAll long seed) throws StoreException {
        Side source = new Side(seed, 3000).checkpoint(2000, 0);
        Side side = new Side(seed, 3000).checkpoint(2000, 0);
        List<NodeId> nodes = side.nodes();
        NodeId damaged = nodes.get(new Random(seed).nextInt(nodes.size()));
        side.engine.damage(damaged);

        assertThatThrownBy(() -> {
                    while (side.store.statistics().scrubRounds() == 0) {
                        side.store.scrub();
                    }
                })
                .isInstanceOf(MapDamagedException.class)
                .hasMessage(damaged + " does not match its digest");
        assertThatThrownBy(() -> side.install(source)).isInstanceOf(MapDamagedException.class);

        assertThat(side.fetch(source)).containsExactly(damaged);
        side.install(source);
        assertThat(entries(side.tree)).isEqualTo(entries(source.writes.model));
        assertThat(side.engine.aside).isEmpty();
        assertThat(side.store.statistics().damages()).isEqualTo(1);
        assertThat(side.store.statistics().isDamaged()).isFalse();
    }

    @Test
    void twoReplicasThatAreDamagedInDifferentPlacesRepairEachOther() throws StoreException {
        Side one = new Side(1, 3000).checkpoint(2000, 0);
        Side other = new Side(1, 3000).checkpoint(2000, 0);
        List<NodeId> nodes = one.nodes();
        one.engine.damage(nodes.get(3));
        other.engine.damage(one.root().node());
        assertThat(one.store.readForPeer(nodes.subList(2, 5))).isEqualTo(Bytes.EMPTY);

        other.fetch(one, 2);
        one.fetch(other);
        other.fetch(one);

        for (Side side : List.of(one, other)) {
            side.install(side);
            assertThat(entries(side.tree)).isEqualTo(entries(side.writes.model));
        }
    }

    @Test
    void aNodeThatAPeerInventsIsNoDamage() throws StoreException {
        Side side = new Side(1, 30).checkpoint(20, 0);

        assertThat(side.store.readForPeer(List.of(NodeId.of(side.at(), Bytes.fromHex("01"), false))))
                .isEqualTo(Bytes.EMPTY);
        assertThat(side.store.isUsable()).isTrue();
    }

    @Test
    void aDamagedListOfRootsLosesTheMapButNoNode() throws StoreException {
        Side side = new Side(1, 300).checkpoint(200, 0);
        side.engine.records.put(Bytes.wrap(new byte[] {'r'}), Bytes.fromHex("01"));
        side.reopen();

        assertThatThrownBy(() -> side.install(side)).hasMessage("the list of roots does not match its digest");
        assertThat(side.fetch(side)).isEmpty();
        side.install(side);
        assertThat(entries(side.tree)).isEqualTo(entries(side.writes.model));
    }
}
