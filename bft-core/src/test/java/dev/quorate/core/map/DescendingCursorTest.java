package dev.quorate.core.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DescendingCursorTest {
    private static final int KEYS = 600;

    /** Long keys make a tree of several levels. */
    private static Bytes key(int number) {
        return Bytes.wrap(Arrays.copyOf(new byte[] {(byte) (number >> 8), (byte) number}, 500));
    }

    private static Tree withGaps(Random random) {
        Tree tree = Tree.empty(NodeSource.NONE);
        for (int i = 0; i < 2 * KEYS; i++) {
            Bytes key = key(random.nextInt(KEYS));
            tree = i % 3 == 2 ? tree.delete(key, SequenceNumber.ZERO) : tree.put(key, Bytes.EMPTY, SequenceNumber.ZERO);
        }
        return tree;
    }

    @Test
    void itGivesTheEntriesOfARangeInReverse() {
        Random random = new Random(1);
        StateMap map = Transaction.reading(withGaps(random), Budget.unlimited());
        for (int end = 0; end <= KEYS; end++) {
            Bytes from = key(Math.max(0, end + 5 - random.nextInt(40)));
            Optional<Bytes> to = end == KEYS ? Optional.empty() : Optional.of(key(end));
            Deque<StateMap.Entry> expected = new ArrayDeque<>();
            map.range(from, to).forEach(expected::push);
            List<StateMap.Entry> actual = new ArrayList<>();
            map.descending(from, to).forEach(actual::add);

            assertThat(actual).isEqualTo(List.copyOf(expected));
        }
    }

    @Test
    void aCallPaysOnlyForTheEntriesThatItTakes() {
        Budget budget = new Budget(Limits.defaults().with(Limit.MAX_CALL_READS, 2));
        Iterator<StateMap.Entry> entries = Transaction.reading(withGaps(new Random(1)), budget)
                .descending(Bytes.EMPTY, Optional.empty())
                .iterator();

        entries.next();

        assertThatThrownBy(entries::next).hasMessageContaining("reads more than 2 entries");
    }
}
