package dev.quorate.core.map;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NodeCacheTest {
    private static final Node LEAF = Node.of(Node.LEAF, Bytes.EMPTY, Bytes.wrap(new byte[789]));
    private static final int CAPACITY = 1000;

    /** The leaf weighs 1000 bytes. */
    private final NodeCache cache = new NodeCache(CAPACITY * 1000L);

    private static NodeId id(int number) {
        return NodeId.of(
                SequenceNumber.ZERO,
                Bytes.wrap(ByteBuffer.allocate(4).putInt(number).array()),
                false);
    }

    /** Returns whether the cache had the node. */
    private boolean load(int number) {
        boolean isHit = cache.get(id(number)) != null;
        if (!isHit) {
            cache.put(id(number), LEAF);
        }
        return isHit;
    }

    private long hits(int from, int to) {
        return IntStream.range(from, to).filter(this::load).count();
    }

    @Test
    void nodesThatFitAreAllKept() {
        hits(0, CAPACITY);
        assertThat(hits(0, CAPACITY)).isEqualTo(CAPACITY);
    }

    @Test
    void fewOneTimeNodesAreAdmittedEvenIfEachCallAlsoReadsAHotOne() {
        for (int number = 1; number < 8000; number++) {
            load(0);
            load(number);
            assertThat(load(number)).as("a put after a get").isTrue();
        }
        assertThat(IntStream.range(7200, 8000)
                        .filter(number -> cache.get(id(number)) != null)
                        .count())
                .isBetween(50L, 120L);
    }

    @Test
    void aNewWorkingSetIsAdmittedAfterAScan() {
        hits(1000, 9000);
        for (int pass = 0; pass < 3; pass++) {
            hits(0, 800);
        }
        assertThat(hits(0, 800)).as("sampling alone would have admitted 150").isGreaterThan(750);
    }

    @Test
    void zipfianKeysHitAtLeastAsOftenAsInAPlainLruCache() {
        Random random = new Random(1);
        Set<Integer> lru = new LinkedHashSet<>();
        int lead = 0;
        for (int i = 0; i < 50_000; i++) {
            int number = (int) Math.pow(500_000, random.nextDouble());
            lead += (load(number) ? 1 : 0) - (lru.remove(number) ? 1 : 0);
            lru.add(number);
            if (lru.size() > CAPACITY) {
                lru.remove(lru.iterator().next());
            }
        }
        assertThat(lead).isNotNegative();
    }

    @Test
    void aRemovedNodeIsGoneHoweverRecentItWas() {
        load(1);
        cache.remove(id(1));
        assertThat(load(1)).isFalse();
        cache.clear();
        assertThat(load(1)).isFalse();
    }

    @Test
    void theCacheGrowsWithTheHeap() {
        assertThat(MapStore.Memory.of(512L << 20)).isEqualTo(new MapStore.Memory(64 << 20, 24 << 20));
        assertThat(MapStore.Memory.of(2L << 30)).isEqualTo(new MapStore.Memory(448 << 20, 168 << 20));
    }

    @Test
    void aSpillFitsIntoOneWriteOnAnyHeap() {
        assertThat(MapStore.Memory.of(64L << 30).unwrittenBytes()).isEqualTo(256 << 20);
    }

    @Test
    void leavesUseTheRoomThatInnerNodesLeaveAndGiveItBack() throws StoreException {
        NodeTable table = new NodeTable(new OpenEngine(), CAPACITY * 1000L);
        IntStream.range(0, CAPACITY).forEach(number -> table.remember(id(number), LEAF));
        assertThat(cachedLeaves(table)).isEqualTo(CAPACITY);

        for (int number = 0; number < CAPACITY; number++) {
            table.remember(NodeId.of(new SequenceNumber(number), Bytes.EMPTY, true), LEAF);
        }
        assertThat(cachedLeaves(table)).as("and a few recent ones").isBetween(CAPACITY / 8, CAPACITY / 5);
    }

    private static int cachedLeaves(NodeTable table) throws StoreException {
        int cached = 0;
        for (int number = 0; number < CAPACITY; number++) {
            cached += table.peek(id(number)).isPresent() ? 1 : 0;
        }
        return cached;
    }
}
