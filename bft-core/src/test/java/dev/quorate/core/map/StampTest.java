package dev.quorate.core.map;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.CallRules;
import dev.quorate.core.ClientId;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.ReadResult;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read would have given its result at every position from its stamp to that of its version (docs/internals/readers.md). */
class StampTest {
    private static final Bytes HIDDEN = key(5);

    /** Few, so that they come back. The large ones fill a leaf quickly, or lie outside of it. */
    private static final List<Bytes> VALUES = IntStream.of(0, Edit.MAX_INLINE_BYTES, Edit.MAX_INLINE_BYTES + 1)
            .mapToObj(length -> Bytes.wrap(new byte[length]))
            .toList();

    private sealed interface Read {
        Object of(StateMap state);

        Object expectedOf(NavigableMap<Bytes, Bytes> model);
    }

    private record Get(Bytes key) implements Read {
        @Override
        public Object of(StateMap state) {
            return state.get(key);
        }

        @Override
        public Object expectedOf(NavigableMap<Bytes, Bytes> model) {
            return Optional.ofNullable(model.get(key));
        }
    }

    private record Measure(boolean countsBytes) implements Read {
        @Override
        public Object of(StateMap state) {
            return countsBytes ? state.bytes() : state.size();
        }

        @Override
        public Object expectedOf(NavigableMap<Bytes, Bytes> model) {
            return model.entrySet().stream()
                    .mapToLong(entry -> countsBytes
                            ? entry.getKey().length() + entry.getValue().length()
                            : 1)
                    .sum();
        }
    }

    /** Takes up to {@code takes} entries, and then perhaps asks whether there is another. */
    private record Walk(Bytes from, Optional<Bytes> to, boolean descends, int takes, boolean peeks) implements Read {
        @Override
        public Object of(StateMap state) {
            return through(descends ? state.descending(from, to) : state.range(from, to));
        }

        @Override
        public Object expectedOf(NavigableMap<Bytes, Bytes> model) {
            List<StateMap.Entry> range = RandomWrites.entries(model.tailMap(from)).stream()
                    .filter(entry -> to.isEmpty() || entry.key().compareTo(to.get()) < 0)
                    .toList();
            return through(descends ? range.reversed() : range);
        }

        private List<Object> through(Iterable<StateMap.Entry> range) {
            Iterator<StateMap.Entry> entries = range.iterator();
            List<Object> seen = new ArrayList<>();
            while (seen.size() < takes && entries.hasNext()) {
                seen.add(entries.next());
            }
            if (peeks) {
                seen.add(entries.hasNext());
            }
            return seen;
        }
    }

    private record Answer(Object result, int stamp) {}

    /** A map, and its version at every position. */
    private static final class Replica {
        private final ServiceMap map = newMap();
        private final ServiceMap reader = newMap();
        private final List<MapVersion> versions = new ArrayList<>();

        Replica() {
            map.beginLending();
            versions.add(map.lend());
        }

        private static ServiceMap newMap() {
            ServiceMap map = new MapService() {
                @Override
                protected byte[] execute(Operation operation, StateMap state) {
                    throw new UnsupportedOperationException();
                }
            }.serviceMap();
            map.reserved()
                    .reserve(
                            HIDDEN,
                            whole -> whole.get(HIDDEN)
                                    .map(value -> new Totals(1, HIDDEN.length() + value.length()))
                                    .orElse(Totals.NONE));
            return map;
        }

        /** Executes a batch. A call that throws an {@link ArithmeticException} is rolled back. */
        void execute(List<Consumer<StateMap>> calls) throws Exception {
            SequenceNumber at = new SequenceNumber(versions.size());
            map.afterOperation(at);
            for (Consumer<StateMap> call : calls) {
                try {
                    map.transact(Operation.of(new ClientId(0), at, Bytes.EMPTY, CallRules.newest()), state -> {
                        ReservedKeys.reveal(() -> call.accept(state));
                        return new byte[0];
                    });
                } catch (ArithmeticException _) {
                    // The batch goes on.
                }
            }
            map.afterBatch(at);
            versions.add(map.lend());
        }

        Answer read(int position, Function<StateMap, Object> read) throws Exception {
            List<Object> result = new ArrayList<>();
            ReadResult stamped = reader.readIn(versions.get(position).beginRead(() -> false), () -> {
                result.add(read.apply(reader.visibleView()));
                return new ReadResult(new byte[0], reader.finishStamp());
            });
            return new Answer(
                    result.getFirst(), (int) stamped.lastChanged().orElseThrow().value());
        }
    }

    private final Replica replica = new Replica();

    private static Bytes key(int number) {
        return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    private static Consumer<StateMap> put(int key) {
        return state -> state.put(key(key), Bytes.EMPTY);
    }

    private static Consumer<StateMap> delete(int key) {
        return state -> state.delete(key(key));
    }

    /** With few keys, the map is often empty. With many, it has several leaves. */
    @ParameterizedTest
    @ValueSource(ints = {2, 12, 60})
    void aReadHasHadItsResultSinceItsStamp(int keys) throws Exception {
        Random random = new Random(keys);
        Replica twin = new Replica();
        NavigableMap<Bytes, Bytes> model = new TreeMap<>();
        List<NavigableMap<Bytes, Bytes>> history = new ArrayList<>(List.of(new TreeMap<>()));
        for (int position = 1; position <= 100; position++) {
            List<Consumer<StateMap>> calls = new ArrayList<>();
            for (int left = random.nextInt(4); left > 0; left--) {
                calls.add(randomCall(random, keys, model));
            }
            history.add(new TreeMap<>(model));
            replica.execute(calls);
            twin.execute(calls);
        }

        for (int reads = 0; reads < 1000; reads++) {
            Read read = randomRead(random, keys);
            int position = random.nextInt(history.size());
            Answer answer = replica.read(position, read::of);

            assertThat(answer.stamp()).isBetween(0, position);
            assertThat(IntStream.rangeClosed(answer.stamp(), position))
                    .as("%s at %d has the stamp %d", read, position, answer.stamp())
                    .allMatch(then -> read.expectedOf(history.get(then)).equals(answer.result()));
            assertThat(twin.read(position, read::of)).isEqualTo(answer);
        }
    }

    /** Also applies the call to the model, unless it fails or is hidden. */
    private static Consumer<StateMap> randomCall(Random random, int keys, NavigableMap<Bytes, Bytes> model) {
        Bytes key = key(random.nextInt(keys));
        Bytes value = random.nextInt(3) == 0 ? null : VALUES.get(random.nextInt(VALUES.size()));
        Consumer<StateMap> write = value == null ? state -> state.delete(key) : state -> state.put(key, value);
        if (random.nextInt(6) == 0) {
            return write.andThen(_ -> {
                throw new ArithmeticException();
            });
        } else if (!key.equals(HIDDEN)) {
            model.compute(key, (_, _) -> value);
        }
        return write;
    }

    /** A range may be empty or inverted. */
    private static Read randomRead(Random random, int keys) {
        Bytes key = key(random.nextInt(keys));
        return switch (random.nextInt(10)) {
            case 0 -> new Get(key);
            case 1 -> new Measure(random.nextBoolean());
            default ->
                new Walk(
                        key,
                        Optional.of(key(random.nextInt(keys + 1))).filter(_ -> random.nextInt(3) > 0),
                        random.nextBoolean(),
                        random.nextInt(5) == 0 ? keys : random.nextInt(3),
                        random.nextBoolean());
        };
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writesBeyondWhereAWalkHasStoppedLeaveItsStampAlone(boolean descends) throws Exception {
        int near = descends ? 14 : 10;
        int far = descends ? 10 : 14;
        replica.execute(List.of(put(near), put(12), put(far)));
        replica.execute(List.of(put(far)));
        replica.execute(List.of(delete(far)));
        Read read = new Walk(key(10), Optional.empty(), descends, 1, true);

        for (int position = 1; position <= 3; position++) {
            assertThat(replica.read(position, read::of).stamp()).isEqualTo(1);
        }
    }

    @Test
    void aWriteThatIsTooMuchToRememberRaisesAllStamps() throws Exception {
        Consumer<StateMap> mebibyteOfKeys = state -> {
            for (int bytes = 0; bytes < 1 << 20; bytes += StateMap.MAX_KEY_BYTES) {
                state.put(Bytes.wrap(new byte[StateMap.MAX_KEY_BYTES]), Bytes.EMPTY);
            }
        };
        replica.execute(List.of(put(1)));
        replica.execute(List.of(mebibyteOfKeys, mebibyteOfKeys, mebibyteOfKeys, mebibyteOfKeys, delete(1)));
        Read read = new Get(key(1));

        assertThat(replica.read(1, read::of)).isEqualTo(new Answer(Optional.of(Bytes.EMPTY), 1));
        assertThat(replica.read(2, read::of)).isEqualTo(new Answer(Optional.empty(), 2));
    }

    @Test
    void batchesWithoutWritesLeaveTheStampOfTheSizeAlone() throws Exception {
        replica.execute(List.of(put(1)));
        replica.execute(List.of());

        assertThat(replica.read(2, StateMap::size)).isEqualTo(replica.read(1, StateMap::size));
    }
}
