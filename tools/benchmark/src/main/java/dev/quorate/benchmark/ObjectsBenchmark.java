package dev.quorate.benchmark;

import dev.quorate.objects.LocalClient;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.StoredMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** A call that changes one entry of an object's map, with no cluster and no disk. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 10, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
@State(Scope.Thread)
public class ObjectsBenchmark {
    private static final int FILLED_AT_ONCE = 100;
    /** A prime, so that the calls visit all keys out of their order. */
    private static final int STRIDE = 7919;

    @Param({"100", "10000", "100000"})
    public int entries;

    @Param({"plain", "stored"})
    public String field;

    private Counts counts;
    private int key;

    /** Counts by key. */
    public interface Counts {
        /** Adds one to each of {@code keys} counts. */
        void add(int firstKey, int keys);
    }

    private static final class Plain implements Counts {
        private final Map<Integer, Long> counts = new TreeMap<>();

        @Override
        public void add(int firstKey, int keys) {
            for (int i = 0; i < keys; i++) {
                counts.merge(firstKey + i, 1L, Long::sum);
            }
        }
    }

    private static final class Stored implements Counts {
        private final StoredMap<Integer, Long> counts = new StoredMap<>();

        @Override
        public void add(int firstKey, int keys) {
            for (int i = 0; i < keys; i++) {
                counts.merge(firstKey + i, 1L, Long::sum);
            }
        }
    }

    @Setup
    public void fill() {
        Supplier<Counts> object = field.equals("plain") ? Plain::new : Stored::new;
        counts = ObjectClient.of(Counts.class, LocalClient.of(ObjectService.of(Counts.class, object)));
        for (int first = 0; first < entries; first += FILLED_AT_ONCE) {
            counts.add(first, FILLED_AT_ONCE);
        }
    }

    @Benchmark
    public void call() {
        key = (key + STRIDE) % entries;
        counts.add(key, 1);
    }
}
