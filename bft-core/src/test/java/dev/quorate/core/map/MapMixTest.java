package dev.quorate.core.map;

import static dev.quorate.core.map.RandomWrites.entries;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Mixes what {@link MapStoreTest} tries apart: spills, replays, imports, leases, damage and power failures. */
class MapMixTest {
    private static final int LAST = 40;

    private record Write(Bytes key, Optional<Bytes> value) {}

    @Test
    void aReplicaHasTheSameRootsLosesNoNodeAndLeaksNone() throws Exception {
        for (int seed = 0; seed < Integer.getInteger("seeds", 6); seed++) {
            try {
                new Run(seed).play();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private static final class Run {
        final Random random;
        final MapStore.Memory memory;
        final MapStore peer = MapStore.inMemory();
        final List<List<Write>> batches = new ArrayList<>(List.of(List.of()));
        final List<Optional<MapRoot>> roots = new ArrayList<>(List.of(Optional.empty()));
        final OpenEngine engine = new OpenEngine();
        MapStore store;
        Tree tree;
        int executed;
        int stored;
        int leased;

        Run(int seed) throws Exception {
            random = new Random(seed);
            memory = new MapStore.Memory(seed % 2 == 0 ? 0 : 1 << 20, 1 << 20);
            RandomWrites keys = new RandomWrites(seed, new int[] {6, 100, 1500}[seed % 3]);
            Tree truth = Tree.empty(peer::load);
            for (int at = 1; at <= LAST; at++) {
                List<Write> batch = new ArrayList<>();
                if (random.nextInt(10) == 0) {
                    double share = random.nextBoolean() ? 1 : 0.9;
                    for (StateMap.Entry entry : entries(truth)) {
                        if (random.nextDouble() < share) {
                            batch.add(new Write(entry.key(), Optional.empty()));
                        }
                    }
                } else {
                    for (int i = random.nextInt(random.nextBoolean() ? 3 : 300); i > 0; i--) {
                        Bytes value = Bytes.wrap(new byte[new int[] {0, 700, 1025}[random.nextInt(3)]]);
                        batch.add(new Write(keys.key(), Optional.of(value).filter(any -> random.nextInt(5) > 0)));
                    }
                }
                for (Write write : batch) {
                    truth = apply(truth, write, at);
                }
                batches.add(batch);
                roots.add(peer.writeCheckpoint(at(at), truth));
            }
            restart();
        }

        void play() throws Exception {
            while (executed < LAST - 4) {
                switch (random.nextInt(11)) {
                    case 0 -> execute();
                    case 1, 2 -> {
                        execute();
                        int at = executed;
                        Tree frozen = tree;
                        store.onFrozen();
                        if (random.nextBoolean()) {
                            execute();
                        }
                        assertThat(store.writeCheckpoint(at(at), frozen)).isEqualTo(roots.get(at));
                        if (random.nextInt(5) == 0) {
                            restart(); // Between the engine and the image.
                        } else {
                            stored = at;
                        }
                    }
                    case 3 -> restart();
                    case 4, 7, 8 -> fetch(executed + 1 + random.nextInt(3), 1 + random.nextInt(6));
                    case 5 -> leased = stored;
                    case 6 -> damage();
                    default -> store.release(at(stored), List.of(at(leased)));
                }
                entries(tree);
                nodesOf(stored);
                nodesOf(leased);
            }
            while (executed < LAST) {
                execute();
            }
            assertThat(store.writeCheckpoint(at(LAST), tree)).isEqualTo(roots.get(LAST));
            store.release(at(LAST + 1), List.of());
            store.writeCheckpoint(at(LAST + 1), tree);
            for (int i = 0; i < 10; i++) {
                store.release(at(LAST + 1), List.of());
            }
            assertThat(engine.nodes()).isEqualTo(nodesOf(LAST));
        }

        void execute() throws Exception {
            executed++;
            for (Write write : batches.get(executed)) {
                tree = apply(tree, write, executed);
                if (random.nextInt(80) == 0) {
                    store.spill(at(executed), tree);
                }
            }
        }

        void restart() throws Exception {
            engine.losePower(random);
            store = MapStore.open(engine, memory);
            tree = store.install(at(stored), roots.get(stored));
            executed = stored;
            leased = 0;
        }

        void damage() throws Exception {
            List<NodeId> nodes = nodesOf(stored);
            if (!nodes.isEmpty() && random.nextInt(4) == 0) {
                NodeId id = nodes.get(random.nextInt(nodes.size()));
                engine.damage(id);
                assertThat(store.find(id)).isEmpty();
                fetch(stored, 100_000);
            }
        }

        void fetch(int target, int steps) throws Exception {
            Map<NodeId, Bytes> arrived = new LinkedHashMap<>();
            for (int step = 0; step < steps && roots.get(target).isPresent(); step++) {
                NodeImport.Progress progress =
                        store.importNodes(at(target), roots.get(target).get(), step == 0, arrived, 32 << 10);
                if (progress.isWhole()) {
                    tree = store.install(at(target), roots.get(target));
                    executed = stored = target;
                    leased = 0;
                    return;
                }
                arrived.clear();
                progress.wanted().forEach(id -> arrived.put(id, peer.readForPeer(List.of(id))));
            }
        }

        List<NodeId> nodesOf(int position) {
            Set<NodeId> all = new TreeSet<>();
            roots.get(position)
                    .ifPresent(root -> entries(Tree.of(root, id -> {
                        all.add(id);
                        return Node.parse(store.find(id).orElseThrow());
                    })));
            return List.copyOf(all);
        }
    }

    private static Tree apply(Tree tree, Write write, int at) {
        return write.value.isPresent()
                ? tree.put(write.key, write.value.get(), at(at))
                : tree.delete(write.key, at(at));
    }

    private static SequenceNumber at(int position) {
        return new SequenceNumber(position);
    }
}
