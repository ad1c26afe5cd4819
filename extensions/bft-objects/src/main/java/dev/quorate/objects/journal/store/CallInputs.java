package dev.quorate.objects.journal.store;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * What a chained entry records so that its call can be replayed, and its receipt confirmed: see docs/internals/journal-format.md.
 *
 * @param salt keeps a reader from confirming a guess at a withheld entry
 * @param randomSeed that of {@link Operation#random}
 * @param isOverruled whether a recovery has refused the call, so that it never ran
 * @param isRetried whether this is a timer that stays set if its handler fails
 * @param receipt the {@link #receiptDigest}, if the client asked for a receipt
 */
public record CallInputs(
        Bytes salt,
        long randomSeed,
        int index,
        boolean isOverruled,
        boolean isRetried,
        Optional<Digest> receipt,
        Bytes prediction) {
    static final int SALT_BYTES = 16;
    static final int FIXED_BYTES = SALT_BYTES + Long.BYTES + Integer.BYTES + 1;

    private static final int OVERRULED = 1;
    private static final int HAS_RECEIPT = 2;
    private static final int RETRIED = 4;

    /** Covers a call and its result as they were sent, whereas the entry shows them in the service's own types. */
    public static Digest receiptDigest(Bytes call, byte[] result) {
        return Digest.sha256(Digest.sha256(call).toArray(), result);
    }

    Bytes encode() {
        ByteBuffer out =
                ByteBuffer.allocate(FIXED_BYTES + (receipt.isPresent() ? Digest.LENGTH : 0) + prediction.length());
        out.put(salt.unsafeBuffer()).putLong(randomSeed).putInt(index);
        out.put((byte)
                ((isOverruled ? OVERRULED : 0) | (receipt.isPresent() ? HAS_RECEIPT : 0) | (isRetried ? RETRIED : 0)));
        receipt.ifPresent(digest -> out.put(digest.toArray()));
        return Bytes.wrap(out.put(prediction.unsafeBuffer()).array());
    }

    /** For the {@linkplain StoredEntry#inputs inputs} of a chained entry. */
    public static CallInputs decode(Bytes bytes) {
        ByteBuffer in = bytes.unsafeBuffer();
        int flags = bytes.at(FIXED_BYTES - 1);
        return new CallInputs(
                Bytes.read(in, SALT_BYTES),
                in.getLong(),
                in.getInt(),
                (in.get() & OVERRULED) != 0,
                (flags & RETRIED) != 0,
                (flags & HAS_RECEIPT) == 0 ? Optional.empty() : Optional.of(Chain.readDigest(in)),
                Bytes.read(in, in.remaining()));
    }
}
