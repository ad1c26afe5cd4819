package dev.quorate.core.smr.policy.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fetches from three sources, with f = 1. A source answers probes only when a test says so. */
class FetchesTest {
    private static final int LARGE = 256 << 10;
    private static final int FLOOR = 100_000;
    private static final List<ReplicaId> ALL = List.of(new ReplicaId(0), new ReplicaId(1), new ReplicaId(2));

    private record Asked(int peer, int item) {}

    private final Deque<Asked> asked = new ArrayDeque<>();
    private long now;
    private int primary = -1;
    private int disconnected = -1;
    private int probes;
    private final InTransit inTransit = new InTransit(() -> now, 50);
    private final Sources sources = new Sources(
            ALL, 2, FLOOR, inTransit, peer -> peer.value() != disconnected, peer -> peer.value() == primary);
    private final Fetches<Integer> fetches = new Fetches<>(
            sources, 16, Long.MAX_VALUE, peer -> false, (peer, item) -> asked.add(new Asked(peer.value(), item)));

    private void want(int count, int bytes) {
        IntStream.range(0, count).forEach(item -> fetches.want(item, bytes, ALL));
        fetches.ask();
    }

    private void gives(int peer, int item) {
        fetches.onAnswer(ALL.get(peer), item, LARGE);
        fetches.remove(item);
        fetches.ask();
    }

    private void ticks(int count, int... answeringProbes) {
        for (int i = 0; i < count; i++) {
            now++;
            fetches.onTick();
            fetches.ask();
            inTransit.probe((peer, name) -> probes++);
            IntStream.of(answeringProbes).forEach(peer -> inTransit.onAnswer(ALL.get(peer), now));
        }
    }

    /** The requests since the last call, as "peer:item". */
    private List<String> take() {
        List<String> taken = asked.stream().map(it -> it.peer + ":" + it.item).toList();
        asked.clear();
        return taken;
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 10, 15})
    void onAThinLinkEachItemIsAskedOnceAndTheQueueStaysShort(int ticksForEach) {
        want(50, LARGE);
        for (int i = 0; i < 50; i++) {
            ticks(ticksForEach);
            assertThat(asked).hasSizeBetween(1, 6);
            Asked next = asked.remove();
            gives(next.peer, next.item);
        }
        assertThat(fetches.wanted()).isEmpty();
        assertThat(asked).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 4})
    void x4OnAWideLinkTheWindowGrowsToItsLimitWhateverTheDelay(int roundTripTicks) {
        want(1000, LARGE);
        for (int round = 0; round < 8; round++) {
            ticks(roundTripTicks);
            for (int left = asked.size(); left > 0; left--) {
                Asked next = asked.remove();
                gives(next.peer, next.item);
            }
        }
        assertThat(asked).hasSize(48);
    }

    @Test
    void itemsOfUnknownSizeCountLikeTheLastAnswer() {
        want(100, Fetches.UNKNOWN_SIZE);
        assertThat(take()).hasSize(24);
        gives(0, 0);
        assertThat(take()).isEmpty();
    }

    @Test
    void t5LostItemsAreAskedOfEachSourceInTurn() {
        want(1, LARGE);
        ticks(8, 0, 1, 2);
        assertThat(take()).containsExactly("0:0", "1:0", "2:0", "0:0", "1:0");
    }

    @Test
    void aSourceThatRefusesRestsUntilTheNextTick() {
        want(3, LARGE);
        take();
        fetches.onAnswer(ALL.get(0), 0, 0);
        fetches.ask();
        assertThat(take()).isEmpty();
        ticks(1);
        assertThat(take()).containsExactly("0:0");
    }

    @Test
    void theItemsOfADisconnectedSourceGoToOthers() {
        want(1, LARGE);
        disconnected = 0;
        ticks(1);
        assertThat(take()).containsExactly("0:0", "1:0");
    }

    @Test
    void t5ASlowSourceGetsOnlyTheTimeThatAnIdleOneNeeds() {
        fetches.want(9, LARGE, ALL);
        fetches.ask();
        ticks(4);
        gives(0, 9);
        want(3, LARGE);
        gives(1, 1);
        gives(2, 2);
        take();
        ticks(2);
        assertThat(take()).isEmpty();
        ticks(1);
        assertThat(take()).containsExactly("1:0");
        ticks(80);
        assertThat(take()).as("one of two is correct").isEmpty();
        ticks(1);
        assertThat(take()).containsExactly("2:0");
    }

    @Test
    void withoutAMeasurementAnItemGetsTwiceItsTimeOnTheThinnestLink() {
        want(1, 10 * FLOOR);
        ticks(20);
        assertThat(take()).containsExactly("0:0");
        ticks(1);
        assertThat(take()).containsExactly("1:0");
    }

    @Test
    void thePrimaryIsAskedOnlyIfTooFewOthersDeliver() {
        primary = 0;
        want(9, LARGE);
        ticks(10);
        assertThat(take()).containsExactly("1:0", "2:1");
        ticks(1);
        assertThat(take()).containsExactly("0:2");
    }

    @Test
    void aPrimaryWithAQueueIsSparedForOneSourceOfSimilarSpeed() {
        primary = 0;
        disconnected = 2;
        want(9, LARGE);
        ticks(4);
        gives(1, 0);
        gives(0, 1);

        assertThat(take()).containsExactly("1:0", "0:1", "1:2");
    }

    @Test
    void probesEndOnceNothingIsWanted() {
        want(1, LARGE);
        gives(1, 0);
        ticks(100);
        int sent = probes;
        ticks(100);
        assertThat(probes).isPositive().isEqualTo(sent);
    }

    @Test
    void oneSilentSourceDoesNotInflateTheRoundTripButTwoDo() {
        sources.measureRoundTrip(true);
        ticks(5, 1, 2);
        assertThat(sources.measureRoundTrip(true)).isZero();
        ticks(5, 2);
        assertThat(sources.measureRoundTrip(true)).isEqualTo(4);
    }

    /** Only source 2 has an item, and the others stay wanted, like batches that only an abandoned view has named. */
    @ParameterizedTest
    @CsvSource({"3, 0, false", "4, 3, false", "9, 0, true", "9, 8, true"})
    void t5ItemsThatNobodyHasDoNotStarveAnother(int count, int held, boolean oneHangs) {
        want(count, LARGE);

        ticks(4 * count, oneHangs ? new int[] {1, 2} : new int[] {0, 1, 2});

        assertThat(take()).contains("2:" + held);
    }

    /** Earlier releases let small messages overtake large ones, so every answer seems lost on a thin link. */
    @Test
    void aThinLinkCarriesFewCopiesAlthoughProbesOvertakeAnswers() {
        want(50, LARGE);

        for (int i = 0; i < 75 && !fetches.wanted().isEmpty(); i++) {
            ticks(3, 0, 1, 2);
            Asked next = asked.remove();
            gives(next.peer, next.item);
        }

        assertThat(fetches.wanted()).isEmpty();
    }
}
