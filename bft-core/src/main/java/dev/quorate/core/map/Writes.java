package dev.quorate.core.map;

import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What calls and timers have written, for comparison with a replay. It omits the library's bookkeeping, such as the journal, whose
 * chain would make every call after a changed one differ. Stores depend on how the digest is computed.
 *
 * @param dropped if the service has dropped a write that releases up to 1.0 kept: which one, and what to do
 */
public record Writes(Digest digest, Optional<String> dropped) {
    /** Those of no call. */
    public static final Writes NONE = new Writes(Digest.sha256(), Optional.empty());

    /** Adds what a transaction leaves behind, in whichever order it has written that. */
    Writes with(List<Change> transaction, Predicate<Bytes> isOmitted) {
        if (transaction.size() == 1) {
            Change only = transaction.getFirst();
            return isOmitted.test(only.key()) ? this : with(only.key(), only.value());
        }
        SortedMap<Bytes, Optional<Bytes>> last = new TreeMap<>();
        for (Change change : transaction) {
            if (!isOmitted.test(change.key())) {
                last.put(change.key(), change.value());
            }
        }
        Writes all = this;
        for (Map.Entry<Bytes, Optional<Bytes>> write : last.entrySet()) {
            all = all.with(write.getKey(), write.getValue());
        }
        return all;
    }

    /** @param value empty for a deletion */
    Writes with(Bytes key, Optional<Bytes> value) {
        byte[] lengths = ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(key.length())
                .putInt(value.map(Bytes::length).orElse(-1))
                .array();
        return new Writes(
                Digest.sha256(
                        hash(),
                        lengths,
                        key.unsafeArray(),
                        value.orElse(Bytes.EMPTY).unsafeArray()),
                dropped);
    }

    /** The first bytes of the digest, as a part of {@link CallWrites}. */
    long shortDigest() {
        return digest.equals(NONE.digest)
                ? Result.NO_WRITES
                : ByteBuffer.wrap(hash()).getLong();
    }

    Writes dropping(String write) {
        return new Writes(digest, dropped.or(() -> Optional.of(write)));
    }

    /** Adds those of further calls. The digest changes even if they wrote nothing. */
    public Writes followedBy(Writes later) {
        return new Writes(Digest.sha256(hash(), later.hash()), dropped.isPresent() ? dropped : later.dropped);
    }

    private byte[] hash() {
        return digest.toBytes().unsafeArray();
    }
}
