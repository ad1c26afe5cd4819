package dev.quorate.sample.kv;

import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.sample.kv.format.KvOperation;
import java.util.List;
import java.util.Optional;

/** The result of a {@link KvOperation}. */
public sealed interface KvResult {
    /** The operation succeeded, and has no return value. */
    record Done() implements KvResult {}

    /** Whether the operation changed something. */
    record Applied(boolean applied) implements KvResult {}

    /** The value of a key, if it has one. */
    record Value(Optional<Bytes> value) implements KvResult {}

    record Count(long count) implements KvResult {}

    /**
     * Entries in key order.
     *
     * @param more whether the range continues after the last entry
     */
    record Page(List<Entry> entries, boolean more) implements KvResult {
        public Page {
            entries = List.copyOf(entries);
        }
    }

    /** A key and its value. */
    record Entry(Bytes key, Bytes value) {}

    record Padding(Bytes padding) implements KvResult {}

    /** The operation was refused, and had no effect. */
    record Refused(Reason reason) implements KvResult {}

    /** The reason for a refusal, with its wire code. */
    enum Reason {
        /** The bytes are not an operation, or exceed {@link KvLimits}. */
        INVALID_OPERATION(1),
        /** The store would exceed its quota, {@link KvLimits#DEFAULT_STORE_BYTES} by default. */
        STORE_FULL(2);

        private final int code;

        Reason(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }
    }
}
