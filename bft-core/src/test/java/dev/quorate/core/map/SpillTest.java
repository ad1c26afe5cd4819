package dev.quorate.core.map;

import static dev.quorate.core.map.RandomWrites.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.storage.MemoryEngine;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** A map whose spills are written late, beside a twin that never spills. */
class SpillTest {
    private static final CallRules NO_BUDGET = new CallRules(Versions.newestLevel(), Limits.defaults());
    private static final CallRules TIGHT =
            new CallRules(Versions.newestLevel(), Limits.defaults().with(Limit.MAX_CALL_NODE_BYTES, 20_000));
    private static final Bytes VALUE = Bytes.wrap(new byte[100]);

    private record Checkpoint(SequenceNumber at, Optional<MapRoot> root) {}

    private record Frozen(Checkpoint expected, Tree tree) {}

    private final OpenEngine engine = new OpenEngine();
    private final ServiceMap twin = mapOn(MapStore.inMemory());
    private final SequencedMap<MapVersion, List<StateMap.Entry>> versions = new LinkedHashMap<>();
    private ServiceMap map;
    private MapStore store;
    private SequenceNumber at = SequenceNumber.ZERO;
    private Checkpoint written = new Checkpoint(at, Optional.empty());

    /** Null unless a checkpoint waits to be written. */
    private Frozen frozen;

    private static ServiceMap mapOn(MapStore store) {
        ServiceMap map = new MapService() {
            @Override
            protected byte[] execute(Operation operation, StateMap state) {
                throw new UnsupportedOperationException();
            }
        }.serviceMap();
        map.attach(store);
        map.beginLending();
        return map;
    }

    private void open(StateEngine on, long unwrittenBytes) throws StoreException {
        store = MapStore.open(on, new MapStore.Memory(0, unwrittenBytes));
        store.spillThrough(() -> {});
        map = mapOn(store);
    }

    private static Bytes key(long number) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    private static Iterator<StateMap.Entry> all(StateMap state) {
        return state.range(Bytes.EMPTY, Optional.empty()).iterator();
    }

    /** Returns the verdict. Without rules, it is a migration. */
    private String run(ServiceMap on, Optional<CallRules> rules, Consumer<StateMap> body) throws Exception {
        on.afterOperation(at);
        try {
            if (rules.isEmpty()) {
                on.migrate(body::accept);
            } else {
                on.transact(Operation.of(new ClientId(0), at, Bytes.EMPTY, rules.get()), state -> {
                    body.accept(state);
                    return new byte[0];
                });
            }
            return "done";
        } catch (ArithmeticException | OperationRefusedException e) {
            return e.toString();
        } finally {
            on.afterOperation(at);
        }
    }

    private void call(Consumer<StateMap> body) throws Exception {
        at = at.next();
        run(twin, Optional.of(NO_BUDGET), body);
        run(map, Optional.of(NO_BUDGET), body);
    }

    private void fill(int keys) throws Exception {
        call(state -> IntStream.range(0, keys).forEach(key -> state.put(key(key), VALUE)));
    }

    private Frozen freeze() throws StoreException {
        return new Frozen(new Checkpoint(at, twin.store().writeCheckpoint(at, twin.freezeTree())), map.freezeTree());
    }

    private Checkpoint write(Frozen checkpoint) throws StoreException {
        Checkpoint expected = checkpoint.expected();
        assertThat(store.writeCheckpoint(expected.at(), checkpoint.tree())).isEqualTo(expected.root());
        return expected;
    }

    private void install(Checkpoint checkpoint) throws IOException {
        at = checkpoint.at();
        frozen = null;
        versions.clear();
        for (ServiceMap each : List.of(map, twin)) {
            each.install(at, checkpoint.root(), new SnapshotReader(InputStream.nullInputStream()));
        }
    }

    /** Returns the nodes of a last checkpoint, after everything else is released. */
    private List<NodeId> finish() throws Exception {
        versions.keySet().forEach(MapVersion::close);
        fill(1);
        MapRoot root = write(freeze()).root().orElseThrow();
        store.release(at, List.of());
        Set<NodeId> nodes = new TreeSet<>();
        assertThat(entries(Tree.of(root, id -> {
                    nodes.add(id);
                    return store.load(id);
                })))
                .isEqualTo(entries(all(twin.view())));
        assertThat(store.statistics().damages()).isZero();
        return List.copyOf(nodes);
    }

    @Property(tries = 15, seed = "47")
    void aLateSpillChangesNoRootAndNoVerdictAndNeitherLosesNorLeaksANode(@ForAll long seed) throws Exception {
        new SpillTest().play(new Random(seed));
    }

    private void play(Random random) throws Exception {
        open(engine, random.nextInt(20_000));
        for (int step = 0; step < 60; step++) {
            attempt(random);
            switch (random.nextInt(16)) {
                case 0, 1, 2 -> frozen = frozen == null ? freeze() : frozen;
                case 3, 4 -> versions.put(map.lend(), entries(all(twin.view())));
                case 5 -> install(written);
                case 6 -> {
                    engine.losePower(random);
                    open(engine, random.nextInt(20_000));
                    install(written);
                }
                default -> meanwhile(random);
            }
        }
        if (frozen != null) {
            write(frozen);
        }
        List<NodeId> needed = finish();
        assertThat(engine.nodes()).isEqualTo(needed);
    }

    /** One call or migration, which may fail at its end. */
    private void attempt(Random random) throws Exception {
        at = at.next();
        Optional<CallRules> rules = List.of(Optional.of(NO_BUDGET), Optional.of(TIGHT), Optional.<CallRules>empty())
                .get(random.nextInt(3));
        long seed = random.nextLong();
        List<Object> expected = new ArrayList<>();
        List<Object> seen = new ArrayList<>();
        expected.add(run(twin, rules, state -> work(seed, state, expected, () -> {})));
        seen.add(run(map, rules, state -> work(seed, state, seen, () -> meanwhile(random))));
        assertThat(seen).isEqualTo(expected);
    }

    private static void work(long seed, StateMap state, List<Object> seen, Runnable meanwhile) {
        RandomWrites writes = new RandomWrites(seed, 150);
        Random random = writes.random;
        List<Iterator<StateMap.Entry>> ranges = new ArrayList<>();
        for (int step = random.nextInt(30); step > 0; step--) {
            Bytes key = writes.key();
            seen.add(state.get(key));
            meanwhile.run();
            if (random.nextInt(4) == 0) {
                state.delete(key);
            } else {
                state.put(key, Bytes.wrap(new byte[random.nextInt(1300)]));
            }
            if (random.nextInt(20) == 0) {
                ranges.add(all(state));
            }
        }
        ranges.forEach(range -> seen.add(entries(range)));
        if (random.nextInt(4) == 0) {
            throw new ArithmeticException();
        }
    }

    /** What other threads may do at any moment. */
    private void meanwhile(Random random) {
        try {
            switch (random.nextInt(60)) {
                case 0, 1, 2 -> store.finishSpill();
                case 3, 4 -> store.scrub();
                case 5, 6, 7 -> store.release(written.at(), List.of());
                case 8, 9 -> {
                    written = frozen == null ? written : write(frozen);
                    frozen = null;
                }
                case 10 ->
                    Optional.ofNullable(versions.pollFirstEntry()).ifPresent(read -> {
                        assertThat(entries(read.getKey().tree)).isEqualTo(read.getValue());
                        read.getKey().close();
                    });
                default -> {}
            }
        } catch (StoreException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aSpillKeepsTheCheckpointOnWhichItBuildsUntilItIsWritten() throws Exception {
        open(engine, 4 << 10);
        fill(1000);
        write(freeze());
        call(state -> state.put(key(0), Bytes.wrap(new byte[8 << 10])));
        call(state -> state.put(key(999), Bytes.EMPTY));

        List<NodeId> needed = finish();
        store.finishSpill();
        store.scrub();

        assertThat(engine.nodes()).isEqualTo(needed);
        assertThat(store.isUsable()).isTrue();
    }

    @Test
    void theHeapHoldsOnlyTwoSpillsThoughNobodyElseWritesThem() throws Exception {
        int unwrittenBytes = 64 << 10;
        open(engine, unwrittenBytes);
        fill(5000);
        Random random = new Random(1);

        for (int step = 0; step < 200; step++) {
            Bytes key = key(random.nextInt(5000));
            call(state -> state.put(key, VALUE));
            try (MapVersion version = map.lend()) {
                Map<Link, Bytes> unwritten = new HashMap<>();
                var _ = version.tree.seal(unwritten);
                assertThat(unwritten.values().stream().mapToInt(Bytes::length).sum())
                        .isLessThan(2 * (unwrittenBytes + 2 * Edit.MAX_LEAF_BYTES));
            }
        }
    }

    @Test
    void aSpillThatMeetsAFullDiskStopsTheService() throws Exception {
        open(engine, 0);
        fill(1);
        engine.isFull = true;

        assertThatThrownBy(store::finishSpill).hasMessage("the disk is full");
        assertThatThrownBy(() -> map.afterOperation(at)).hasMessage("the disk is full");
    }

    @Test
    void aSpillOfADamagedMapDoesNotReachTheNewEngine() throws Exception {
        open(engine, 0);
        fill(1);
        MapRoot root = write(freeze()).root().orElseThrow();
        call(state -> state.put(key(1), VALUE));
        engine.damage(root.node());
        assertThat(store.find(root.node())).isEmpty();
        var _ = store.importNodes(at, root, true, Map.of(), 1 << 20);

        assertThatThrownBy(store::finishSpill).isInstanceOf(MapDamagedException.class);
        assertThat(engine.nodes()).isEmpty();
    }

    @Test
    void aSecondThreadWritesSpillsAndCheckpointsWhileTheServiceGoesOn() throws Exception {
        open(new MemoryEngine(), 8 << 10);
        List<Future<?>> jobs = new ArrayList<>();
        try (ExecutorService lane = Executors.newSingleThreadExecutor()) {
            Consumer<Callable<?>> submit = job -> jobs.add(lane.submit(job));
            store.spillThrough(() -> submit.accept(() -> {
                store.finishSpill();
                return null;
            }));
            Future<?> last = lane.submit(() -> {});
            for (int step = 0; step < 150; step++) {
                long seed = step;
                call(state -> work(seed, state, new ArrayList<>(), () -> {}));
                if (step % 10 == 0) {
                    last.get();
                    Frozen checkpoint = freeze();
                    submit.accept(() -> {
                        store.release(write(checkpoint).at(), List.of());
                        store.scrub();
                        return null;
                    });
                    last = jobs.getLast();
                }
            }
        }
        for (Future<?> job : jobs) {
            job.get();
        }
        store.spillThrough(() -> {});
        finish();
    }
}
