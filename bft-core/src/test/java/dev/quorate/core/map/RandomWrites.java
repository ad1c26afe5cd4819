package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/** Seeded writes to a tree and to a {@link TreeMap}, with phases of growth and of decline, and keys and values of all sizes. */
final class RandomWrites {
    final NavigableMap<Bytes, Bytes> model = new TreeMap<>();
    final Random random;
    private final int keys;
    private long position;

    RandomWrites(long seed, int keys) {
        random = new Random(seed);
        this.keys = keys;
    }

    SequenceNumber position() {
        return new SequenceNumber(position);
    }

    Bytes key() {
        int number = random.nextInt(keys);
        int length = number % 97 == 0 ? StateMap.MAX_KEY_BYTES : 4 + number % 9;
        return number == 0
                ? Bytes.EMPTY
                : Bytes.wrap(
                        ByteBuffer.allocate(length).putInt(number * 0x9e3779b1).array());
    }

    private Bytes value() {
        int[] lengths = {0, 1, 200, 700, Edit.MAX_INLINE_BYTES, Edit.MAX_INLINE_BYTES + 1, 5000};
        byte[] value = new byte[lengths[random.nextInt(lengths.length)]];
        Arrays.fill(value, (byte) random.nextInt(2)); // Few values, so that they come back.
        return Bytes.wrap(value);
    }

    /** Writes at the next position. */
    Tree write(Tree before, int count, double shareOfDeletes) {
        position++;
        Tree tree = before;
        for (int i = 0; i < count; i++) {
            Bytes key = key();
            if (random.nextDouble() < shareOfDeletes) {
                Bytes present = random.nextInt(8) == 0 ? null : model.ceilingKey(key);
                key = present == null ? key : present;
                model.remove(key);
                tree = tree.delete(key, position());
            } else {
                Bytes value = value();
                model.put(key, value);
                tree = tree.put(key, value, position());
            }
        }
        return tree;
    }

    static List<StateMap.Entry> entries(Tree tree) {
        return entries(tree.range(Bytes.EMPTY, Optional.empty()));
    }

    static List<StateMap.Entry> entries(Iterator<StateMap.Entry> range) {
        List<StateMap.Entry> all = new ArrayList<>();
        range.forEachRemaining(all::add);
        return all;
    }

    static List<StateMap.Entry> entries(Map<Bytes, Bytes> map) {
        return map.entrySet().stream()
                .map(entry -> new StateMap.Entry(entry.getKey(), entry.getValue()))
                .toList();
    }
}
