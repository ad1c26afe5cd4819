package dev.quorate.sample.kv.format;

import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvResult;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An operation on the store. Keys and values are arbitrary bytes, and keys are in unsigned lexicographic order.
 *
 * <p>The constructors throw {@link IllegalArgumentException} if an operation exceeds {@link KvLimits}.
 */
public sealed interface KvOperation {
    /** Sets the value of a key, whether or not it had one. Result: {@link KvResult.Done}. */
    record Put(Bytes key, Bytes value) implements KvOperation {
        public Put {
            requireAtMost(KvLimits.MAX_KEY_BYTES, key, "the key");
            requireAtMost(KvLimits.MAX_VALUE_BYTES, value, "the value");
        }
    }

    /** Reads the value of a key. Result: {@link KvResult.Value}. */
    record Get(Bytes key) implements KvOperation {
        public Get {
            requireAtMost(KvLimits.MAX_KEY_BYTES, key, "the key");
        }
    }

    /** Removes a key. Result: {@link KvResult.Applied}, which says whether it was present. */
    record Delete(Bytes key) implements KvOperation {
        public Delete {
            requireAtMost(KvLimits.MAX_KEY_BYTES, key, "the key");
        }
    }

    /**
     * Sets the value of a key if its value is the expected one. Result: {@link KvResult.Applied}.
     *
     * @param expected empty if the key must be absent
     */
    record CompareAndSet(Bytes key, Optional<Bytes> expected, Bytes update) implements KvOperation {
        public CompareAndSet {
            requireAtMost(KvLimits.MAX_KEY_BYTES, key, "the key");
            expected.ifPresent(value -> requireAtMost(KvLimits.MAX_VALUE_BYTES, value, "the expected value"));
            requireAtMost(KvLimits.MAX_VALUE_BYTES, update, "the new value");
        }
    }

    /**
     * Lists entries in key order. Result: {@link KvResult.Page}.
     *
     * @param from the first key, inclusive; empty for the beginning
     * @param to the end, exclusive; absent for the end of the store
     * @param limit from 1 to {@link KvLimits#MAX_SCAN_ENTRIES}
     */
    record Scan(Bytes from, Optional<Bytes> to, int limit) implements KvOperation {
        /** One byte more than a key has, so that the position right after the longest key can be named. */
        static final int MAX_BOUND_BYTES = KvLimits.MAX_KEY_BYTES + 1;

        public Scan {
            requireAtMost(MAX_BOUND_BYTES, from, "the first key");
            to.ifPresent(bound -> requireAtMost(MAX_BOUND_BYTES, bound, "the end"));
            requireInRange(1, KvLimits.MAX_SCAN_ENTRIES, limit, "the limit of a scan");
        }
    }

    /** Counts the entries. Result: {@link KvResult.Count}. */
    record Size() implements KvOperation {}

    /**
     * Does nothing, to measure the cost of replication itself. Result: {@link KvResult.Padding}.
     *
     * @param padding ignored bytes that enlarge the request
     * @param resultBytes the size of the result
     */
    record Noop(Bytes padding, int resultBytes) implements KvOperation {
        public Noop {
            requireAtMost(KvLimits.MAX_VALUE_BYTES, padding, "the request");
            requireInRange(0, KvLimits.MAX_VALUE_BYTES, resultBytes, "the size of the reply");
        }
    }

    /**
     * Puts generated entries, to build a large store for benchmarks. The result is {@link KvResult.Done}, or a refusal unless the
     * store {@linkplain KeyValueStore#permittingFill permits this}, and has space for all of them as new entries.
     *
     * @param first the number of the first entry: see {@link #key}
     * @param count from 1 to {@link #maxCount}
     */
    record Fill(long first, int count, int valueBytes) implements KvOperation {
        private static final int MAX_COUNT = 4096;
        private static final int MAX_BYTES = 1 << 20;

        public Fill {
            requireInRange(0, KvLimits.MAX_VALUE_BYTES, valueBytes, "the size of a value");
            requireInRange(1, maxCount(valueBytes), count, "the number of entries");
            if (first < 0 || first > Long.MAX_VALUE - count) {
                throw new IllegalArgumentException("the number of the first entry is out of range: " + first);
            }
        }

        /** Returns the maximum number of entries that one operation may put with values of this size. */
        public static int maxCount(int valueBytes) {
            return Math.min(MAX_COUNT, MAX_BYTES / Math.max(1, valueBytes));
        }

        /** Returns the key of an entry: its number in 8 bytes, big-endian. */
        public static Bytes key(long number) {
            return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
        }

        /** The value of an entry: the output of SplitMix64, which no engine can compress. */
        public Bytes value(long number) {
            ByteBuffer value = ByteBuffer.allocate(valueBytes + Long.BYTES);
            for (long step = number * KvLimits.MAX_VALUE_BYTES; value.position() < valueBytes; ) {
                long mixed = ++step * 0x9e3779b97f4a7c15L;
                mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
                mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
                value.putLong(mixed ^ (mixed >>> 31));
            }
            return Bytes.wrap(value.array(), 0, valueBytes);
        }
    }

    /**
     * Moves some entries of a store in the legacy form to the map: see {@link KeyValueStore}. Result: a {@link KvResult.Count} of the
     * entries that are left, which is 0 once the store has migrated. Send it only when all replicas run a release that knows it.
     */
    record Migrate() implements KvOperation {}

    private static void requireAtMost(int maxBytes, Bytes bytes, String what) {
        if (bytes.length() > maxBytes) {
            throw new IllegalArgumentException(
                    what + " has " + bytes.length() + " bytes, but at most " + maxBytes + " are allowed");
        }
    }

    private static void requireInRange(int min, int max, int value, String what) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(what + " is " + value + ", but has to be from " + min + " to " + max);
        }
    }
}
