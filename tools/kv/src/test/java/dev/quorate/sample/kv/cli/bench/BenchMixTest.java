package dev.quorate.sample.kv.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.format.KvOperation.Fill;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BenchMixTest {
    private static final int DRAWS = 100_000;

    private final Random random = new Random(1);

    @ParameterizedTest
    @CsvSource({"A, Get, 50", "B, Get, 95", "C, Get, 100", "E, Scan, 95"})
    void aWorkloadReadsItsShareAndPutsOtherwise(BenchMix mix, String read, int percent) {
        Map<String, Long> drawn = Stream.generate(() -> mix.draw(Fill.key(1), Bytes.EMPTY, random))
                .limit(DRAWS)
                .collect(Collectors.groupingBy(
                        operation -> operation.getClass().getSimpleName(), Collectors.counting()));

        assertThat(100.0 * drawn.get(read) / DRAWS).isCloseTo(percent, within(0.5));
        assertThat(drawn.get(read) + drawn.getOrDefault("Put", 0L)).isEqualTo(DRAWS);
    }

    /** Of 1000 entries, Zipf's law gives the first 12.9 %, the second 6.5 % and the tenth 1.3 %. */
    @Test
    void zipfianKeysFollowTheLawAndReachEveryEntry() {
        long[] counts = new long[1000];
        for (int i = 0; i < DRAWS; i++) {
            counts[(int) BenchKeys.ZIPFIAN.draw(counts.length, random)]++;
        }
        Arrays.sort(counts);

        assertThat(counts[0]).isPositive();
        assertThat(counts[999]).isCloseTo(12_900, withinPercentage(15));
        assertThat(counts[998]).isCloseTo(6_500, withinPercentage(10));
        assertThat(counts[990]).isCloseTo(1_300, withinPercentage(10));
    }

    /** Sizes of states and entries are mostly powers of two. Popular entries at the store's end would make most ranges short. */
    @ParameterizedTest
    @ValueSource(ints = {1000, 1024, 6400, 65_536})
    void popularEntriesAreScattered(int entries) {
        int[] tenths = new int[10];
        for (int i = 0; i < 2000; i++) {
            tenths[(int) (10 * BenchKeys.ZIPFIAN.draw(entries, random) / entries)]++;
        }

        assertThat(Arrays.stream(tenths).max().orElseThrow()).isLessThan(500);
    }
}
