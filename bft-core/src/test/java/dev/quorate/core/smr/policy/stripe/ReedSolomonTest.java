package dev.quorate.core.smr.policy.stripe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class ReedSolomonTest {
    @Property(tries = 100, seed = "1")
    void anySufficientSubsetRestoresTheContent(
            @ForAll @IntRange(min = 1, max = ClusterConfig.MAX_REPLICAS - 1) int count,
            @ForAll @IntRange(min = 1, max = 1000) int length,
            @ForAll Random random) {
        int needed = 1 + random.nextInt(count);
        byte[] content = new byte[length];
        random.nextBytes(content);
        List<Bytes> stripes = ReedSolomon.encode(Bytes.copyOf(content), needed, count);
        SortedMap<Integer, byte[]> subset = new TreeMap<>();
        random.ints(0, count)
                .distinct()
                .limit(needed)
                .forEach(index -> subset.put(index, stripes.get(index).toArray()));

        assertThat(ReedSolomon.decode(subset, length).toArray()).isEqualTo(content);
    }

    /** The values at 0 to 5 of 51 + c3 x + 9e x^2, ff + 02 x + 80 x^2, cd + 37 x + e1 x^2, computed independently. */
    @Example
    void theCodeIsThatOfLevel5() {
        assertThat(ReedSolomon.encode(Bytes.fromHex("51ffcd0c7d1b88c1"), 3, 6))
                .map(Bytes::toHex)
                .containsExactly("51ffcd", "0c7d1b", "88c100", "d543d6", "6f1fa7", "329d71");
    }
}
