package dev.quorate.simulator.node.service;

import dev.quorate.core.Operation;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.kernel.Randomness;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Entries that make a map several levels deep with few bytes: most values are so long that a leaf holds only a few. What an
 * operation writes depends on what it reads, so a wrong read changes the state's digest.
 */
record Ballast(int keys, int largestValueBytes) {
    static final byte PREFIX = 'b';

    /** Around the length from which a value is a node of its own. */
    private static final List<Integer> VALUE_BYTES = List.of(0, 20, 900, 1_000, 1_024, 1_024, 1_025, 2_000);

    /** The share of the operations that delete a whole range, so that the tree shrinks. */
    private static final double RANGE_DELETES = 0.03;

    private static final int MAX_WRITES = 2;

    /** Fills the map if it has no ballast, and otherwise changes some of that. */
    void change(Operation operation, StateMap state) {
        if (keys == 0) {
            return;
        }
        Randomness random = new Randomness(operation.sequenceNumber().value() * 31 + state.bytes());
        if (!state.range(key(0), Optional.of(key(keys))).iterator().hasNext()) {
            for (int number = 0; number < keys; number++) {
                put(number, random.nextLong(), state, random);
            }
        } else if (random.chance(RANGE_DELETES)) {
            int from = random.chance(0.4) ? 0 : random.below(keys);
            state.range(key(from), Optional.of(key(keys))).forEach(entry -> state.delete(entry.key()));
        } else {
            for (int writes = random.between(0, MAX_WRITES); writes > 0; writes--) {
                write(state, random);
            }
        }
    }

    /** Changes each value, in a loop over the map as it was. */
    void migrate(StateMap state) {
        for (StateMap.Entry entry : state.range(key(0), Optional.of(key(keys)))) {
            byte[] value = entry.value().toArray();
            for (int i = 0; i < value.length; i += Long.BYTES) {
                value[i]++;
            }
            state.put(entry.key(), Bytes.wrap(value));
        }
    }

    private void write(StateMap state, Randomness random) {
        long read = state.get(key(random.below(keys)))
                .filter(value -> value.length() >= Long.BYTES)
                .map(value -> value.unsafeBuffer().getLong())
                .orElse(0L);
        if (random.chance(0.2)) {
            state.delete(key(random.below(keys)));
        } else {
            put(random.below(keys), read + random.below(2), state, random);
        }
    }

    private void put(int number, long content, StateMap state, Randomness random) {
        int length = number == 0 ? largestValueBytes : Math.min(largestValueBytes, random.pick(VALUE_BYTES));
        byte[] value =
                Arrays.copyOf(ByteBuffer.allocate(Long.BYTES).putLong(content).array(), length);
        state.put(key(number), Bytes.wrap(value));
    }

    static Bytes key(int number) {
        return Bytes.wrap(ByteBuffer.allocate(1 + Integer.BYTES)
                .put(PREFIX)
                .putInt(number)
                .array());
    }
}
