package dev.quorate.sample.kv.workload;

import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KvResult;
import dev.quorate.sample.kv.KvResult.Applied;
import dev.quorate.sample.kv.KvResult.Done;
import dev.quorate.sample.kv.KvResult.Value;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.sample.kv.format.KvOperation.CompareAndSet;
import dev.quorate.sample.kv.format.KvOperation.Delete;
import dev.quorate.sample.kv.format.KvOperation.Put;
import java.util.Optional;

/**
 * An operation on one key, as its client saw it. Without a result it may have taken effect at any time since it was
 * invoked, or may never.
 *
 * @param operation a put, get, delete or compare-and-set
 * @param invokedNanos on the clock that all clients share
 * @param returnedNanos {@link #NEVER} without a result
 */
public record Call(
        int client, KvOperation operation, long invokedNanos, long returnedNanos, Optional<KvResult> result) {
    static final long NEVER = Long.MAX_VALUE;

    /** Whether the result is right if the key had this value. */
    boolean fits(Optional<Bytes> value) {
        return result.isEmpty() || result.get().equals(answer(value));
    }

    private KvResult answer(Optional<Bytes> value) {
        return switch (operation) {
            case Put _ -> new Done();
            case Delete _ -> new Applied(value.isPresent());
            case CompareAndSet cas -> new Applied(value.equals(cas.expected()));
            default -> new Value(value);
        };
    }

    /** The key's value after this operation. */
    Optional<Bytes> after(Optional<Bytes> value) {
        return switch (operation) {
            case Put put -> Optional.of(put.value());
            case Delete _ -> Optional.empty();
            case CompareAndSet cas when value.equals(cas.expected()) -> Optional.of(cas.update());
            default -> value;
        };
    }

    /** The only value that this call can tell from others, if it is one that does; otherwise empty. */
    Optional<Bytes> requiredValue() {
        if (operation instanceof CompareAndSet cas) {
            return cas.expected();
        }
        return result.isPresent() && result.get() instanceof Value seen ? seen.value() : Optional.empty();
    }

    /** Whether it certainly changed nothing. */
    boolean isRead() {
        return operation instanceof KvOperation.Get || result.equals(Optional.of(new Applied(false)));
    }
}
