package dev.quorate.core.map;

import static dev.quorate.core.map.RandomWrites.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.Versions;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service whose map spills all the time, in an engine that loses whatever nobody pins. */
class PinsTest {
    private static final CallRules NO_BUDGET = new CallRules(Versions.newestLevel(), Limits.defaults());
    private static final Bytes VALUE = Bytes.wrap(new byte[100]);

    private final OpenEngine engine = new OpenEngine();
    private final ServiceMap map = new MapService() {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            throw new UnsupportedOperationException();
        }
    }.serviceMap();

    private MapStore store;
    private SequenceNumber at = SequenceNumber.ZERO;

    private void open(long unwrittenBytes) throws StoreException {
        store = MapStore.open(engine, new MapStore.Memory(0, unwrittenBytes));
        map.attach(store);
    }

    private void call(CallRules rules, Consumer<StateMap> body) throws Exception {
        at = at.next();
        map.afterOperation(at);
        try {
            map.transact(Operation.of(new ClientId(0), at, Bytes.EMPTY, rules), state -> {
                body.accept(state);
                return new byte[0];
            });
        } finally {
            map.afterOperation(at);
        }
    }

    private void fill(int keys) throws Exception {
        call(NO_BUDGET, state -> IntStream.range(0, keys).forEach(key -> state.put(key(key), VALUE)));
    }

    private MapRoot checkpoint() throws StoreException {
        MapRoot root = store.writeCheckpoint(at, map.freezeTree()).orElseThrow();
        store.release(at, List.of());
        return root;
    }

    private static Bytes key(long number) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }

    private static Iterable<StateMap.Entry> all(StateMap state) {
        return state.range(Bytes.EMPTY, Optional.empty());
    }

    private long engineBytes() {
        return engine.records.values().stream().mapToLong(Bytes::length).sum();
    }

    private List<NodeId> nodesOf(MapRoot root) {
        Set<NodeId> nodes = new TreeSet<>();
        entries(Tree.of(root, id -> {
            nodes.add(id);
            return store.load(id);
        }));
        return List.copyOf(nodes);
    }

    @Test
    void aMigrationThatBuildsAnIndexNeedsRoomForTheOldAndTheNewEntries() throws Exception {
        open(32 << 10);
        fill(3000);
        checkpoint();
        Random random = new Random(1);
        at = at.next();
        map.afterOperation(at);

        map.migrate(state -> all(state).forEach(entry -> state.put(key(random.nextLong()), entry.value())));

        assertThat(engineBytes()).isLessThan(2 * map.view().bytes());
        MapRoot migrated = checkpoint();
        assertThat(engine.nodes()).isEqualTo(nodesOf(migrated));
    }

    @Test
    void aPinDoesNotHoldASpillThatACheckpointHasReplacedBefore() throws Exception {
        open(32 << 10);
        fill(1);
        Pins pins = new Pins();
        pins.onSpillBegun();
        pins.onSpillWritten(new Roots.Root(at, checkpoint().node()));
        Pins.Pin earlier = pins.open();
        pins.onCheckpoint(pins.open());
        Pins.Pin later = pins.open();
        assertThat(pins.needed()).hasSize(1);

        earlier.close();
        assertThat(pins.needed()).isEmpty();
        later.close();
    }

    @Test
    void aCallWithoutABudgetSpillsAsItWrites() throws Exception {
        open(32 << 10);

        call(NO_BUDGET, state -> {
            IntStream.range(0, 1000).forEach(key -> state.put(key(key), VALUE));
            assertThat(engineBytes()).isGreaterThan(state.bytes() - (33 << 10));
        });
    }

    @Test
    void aCallWithABudgetDoesNotBecauseItsCountWouldDependOnTheHeap() throws Exception {
        open(0);

        call(CallRules.newest(), state -> {
            IntStream.range(0, 100).forEach(key -> state.put(key(key), VALUE));
            assertThat(engine.nodes()).isEmpty();
        });
    }

    @Test
    void aMapThatHasShrunkAsksForOneCheckpoint() throws Exception {
        open(Long.MAX_VALUE);
        Bytes large = Bytes.wrap(new byte[1 << 20]);
        for (int i = 0; i < 18; i++) {
            call(NO_BUDGET, state -> state.put(key(state.size()), large));
        }
        checkpoint();

        call(NO_BUDGET, state -> state.delete(key(0)));
        assertThat(store.hasShrunk()).isFalse();
        call(NO_BUDGET, state -> IntStream.range(1, 17).forEach(key -> state.delete(key(key))));
        assertThat(store.hasShrunk()).isTrue();
        checkpoint();
        assertThat(store.hasShrunk()).isFalse();
    }

    @Test
    void aMapThatHasShrunkSinceItsLastSpillAsksForOneCheckpoint() throws Exception {
        open(1 << 20);
        Bytes large = Bytes.wrap(new byte[1 << 20]);
        for (int i = 0; i < 18; i++) {
            call(NO_BUDGET, state -> state.put(key(state.size()), large));
        }
        assertThat(store.hasShrunk()).isFalse();

        call(NO_BUDGET, state -> IntStream.range(1, 18).forEach(key -> state.delete(key(key))));

        assertThat(store.hasShrunk()).isTrue();
        checkpoint();
        assertThat(store.hasShrunk()).isFalse();
        assertThat(engineBytes()).isLessThan(2 << 20);
    }

    @Test
    void aFrozenTreeKeepsTheNodesThatARollbackHasStored() throws Exception {
        open(4 << 10);
        fill(1);
        SequenceNumber frozenAt = at;
        Tree frozen = map.freezeTree();
        Consumer<StateMap> overwrite = state -> state.put(key(0), Bytes.wrap(new byte[8 << 10]));

        assertThatThrownBy(() -> call(NO_BUDGET, overwrite.andThen(state -> {
                    throw new ArithmeticException();
                })))
                .isInstanceOf(ArithmeticException.class);
        call(NO_BUDGET, overwrite);
        store.scrub();

        MapRoot root = store.writeCheckpoint(frozenAt, frozen).orElseThrow();
        assertThat(Tree.of(root, store::load).get(key(0))).contains(VALUE);
    }

    @Test
    void aSpillStaysThoughATransferOfTheSameTreeWasGivenUp() throws Exception {
        open(0);
        beginToFetch(1);
        fill(1);

        for (int later = 2; later <= 4; later++) {
            beginToFetch(later);
        }

        assertThat(map.view().get(key(0))).contains(VALUE);
    }

    /** The map that {@code fill(1)} leaves at this position. */
    private void beginToFetch(long position) throws StoreException {
        SequenceNumber target = new SequenceNumber(position);
        MapRoot root = MapStore.inMemory()
                .writeCheckpoint(target, Tree.empty(NodeSource.NONE).put(key(0), VALUE, target))
                .orElseThrow();
        store.importNodes(target, root, true, Map.of(), 1 << 20);
    }

    @Property(tries = 12, seed = "46")
    void rangesViewsFailuresAndFrozenTreesKeepTheirNodesAndNothingElseStays(@ForAll long seed) throws Exception {
        new PinsTest().play(new RandomWrites(seed, 150));
    }

    private void play(RandomWrites writes) throws Exception {
        Random random = writes.random;
        open(random.nextInt(20_000));
        for (int round = 0; round < 8; round++) {
            attempt(writes, random.nextBoolean());
            SequenceNumber frozenAt = at;
            List<StateMap.Entry> expected = entries(writes.model);
            Tree frozen = map.freezeTree();
            for (int later = random.nextInt(3); later > 0; later--) {
                attempt(writes, false);
            }
            Optional<MapRoot> root = store.writeCheckpoint(frozenAt, frozen);
            store.release(frozenAt, List.of());
            assertThat(root.map(found -> entries(Tree.of(found, store::load))).orElse(List.of()))
                    .isEqualTo(expected);
        }
        fill(1);
        MapRoot last = checkpoint();
        assertThat(engine.nodes()).isEqualTo(nodesOf(last));
    }

    /** One call or migration, which may fail at its end. */
    private void attempt(RandomWrites writes, boolean isMigration) throws Exception {
        NavigableMap<Bytes, Bytes> before = new TreeMap<>(writes.model);
        boolean fails = writes.random.nextInt(3) == 0;
        Consumer<StateMap> body = state -> {
            writeAndLookBack(writes, state, isMigration);
            if (fails) {
                throw new ArithmeticException();
            }
        };
        try {
            if (isMigration) {
                at = at.next();
                map.afterOperation(at);
                map.migrate(body::accept);
            } else {
                call(NO_BUDGET, body);
            }
        } catch (ArithmeticException e) {
            writes.model.clear();
            writes.model.putAll(before);
        }
        store.scrub();
        assertThat(entries(all(map.view()).iterator())).isEqualTo(entries(writes.model));
    }

    private void writeAndLookBack(RandomWrites writes, StateMap state, boolean hasViews) {
        Random random = writes.random;
        List<Map.Entry<Supplier<Iterator<StateMap.Entry>>, List<StateMap.Entry>>> past = new ArrayList<>();
        for (int step = random.nextInt(120); step > 0; step--) {
            Bytes key = writes.key();
            if (random.nextInt(4) == 0) {
                writes.model.remove(key);
                state.delete(key);
            } else {
                Bytes value = Bytes.wrap(new byte[random.nextInt(1300)]);
                writes.model.put(key, value);
                state.put(key, value);
            }
            if (random.nextInt(30) == 0) {
                StateMap view = hasViews && random.nextBoolean() ? map.view() : null;
                Iterator<StateMap.Entry> begun = view == null ? all(state).iterator() : null;
                past.add(Map.entry(() -> view == null ? begun : all(view).iterator(), entries(writes.model)));
            }
        }
        past.forEach(then -> assertThat(entries(then.getKey().get())).isEqualTo(then.getValue()));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 4 << 10, Long.MAX_VALUE})
    void readersKeepTheirVersionsThroughSpillsAndCheckpointsAndNothingAfterwards(long unwrittenBytes) throws Exception {
        open(unwrittenBytes);
        map.beginLending();
        Random random = new Random(unwrittenBytes);
        Map<MapVersion, List<StateMap.Entry>> read = new LinkedHashMap<>();
        for (int step = 0; step < 300; step++) {
            Bytes value = key(step);
            call(NO_BUDGET, state -> random.longs(20, 0, 2000).forEach(key -> state.put(key(key), value)));
            if (random.nextInt(5) == 0) {
                checkpoint();
                // Each version holds two checkpoints and two spills at most.
                assertThat(engineBytes())
                        .isLessThan((1 + 4L * read.size()) * 2 * map.view().bytes() + 4096);
            }
            if (read.isEmpty() || (read.size() < 3 && random.nextInt(10) == 0)) {
                MapVersion version = map.lend();
                read.put(version, entries(version.tree));
            } else if (random.nextInt(15) == 0) {
                MapVersion oldest = read.keySet().iterator().next();
                assertThat(entries(oldest.tree)).isEqualTo(read.remove(oldest));
                oldest.close();
            }
        }
        read.keySet().forEach(MapVersion::close);
        fill(1);
        MapRoot last = checkpoint();
        assertThat(engine.nodes()).isEqualTo(nodesOf(last));
    }

    @Test
    void aReaderWhoseStateHasBeenReplacedFindsNoDamage() throws Exception {
        open(0);
        map.beginLending();
        fill(1000);
        checkpoint();
        MapVersion old = map.lend();
        call(NO_BUDGET, state -> IntStream.range(0, 1000).forEach(key -> state.put(key(key), key(key))));
        MapRoot later = checkpoint();
        assertThat(old.isVoid()).isFalse();
        var _ = store.install(at, Optional.of(later));
        store.release(at, List.of());

        assertThatThrownBy(() -> entries(old.tree)).isInstanceOf(UncheckedIOException.class);
        assertThat(old.isVoid()).isTrue();
        assertThat(store.isUsable()).isTrue();
    }
}
