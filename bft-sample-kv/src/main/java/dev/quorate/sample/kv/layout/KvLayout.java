package dev.quorate.sample.kv.layout;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * How the store lays out its entries in the {@link StateMap}. A client needs this to read proofs.
 *
 * <p>A key in the map is the byte 1 and then the user's key. Its value is the position at which it was written (8 bytes,
 * big-endian) and then the user's value. The only other keys are {@link #LAST_REMOVAL}, and those under {@link #OUTCOMES}.
 */
public final class KvLayout {
    /**
     * The key whose value has the position of the last removal, and no user's value. The map has this key only once it holds all
     * entries: in a store that has not migrated, a key may exist although the map lacks it.
     */
    public static final Bytes LAST_REMOVAL = Bytes.fromHex("00");

    /** What the keys begin with under which {@link dev.quorate.core.KeyedCalls} keeps outcomes. They come before all entries. */
    public static final Bytes OUTCOMES = Bytes.fromHex("0001");

    /** How much longer an entry is in the map than the user's key and value. */
    public static final int EXTRA_BYTES = 1 + Long.BYTES;

    private static final byte ENTRY = 1;

    private KvLayout() {}

    /** The map's key for a user's key. The order is the same, and a range without an end needs none in the map either. */
    public static Bytes key(Bytes userKey) {
        return Bytes.wrap(ByteBuffer.allocate(1 + userKey.length())
                .put(ENTRY)
                .put(userKey.unsafeBuffer())
                .array());
    }

    /** The map's value for a user's value. */
    public static Bytes value(SequenceNumber writtenAt, Bytes userValue) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES + userValue.length())
                .putLong(writtenAt.value())
                .put(userValue.unsafeBuffer())
                .array());
    }

    /** The user's key in a key of the map; empty if it is not the key of a user's entry. */
    public static Optional<Bytes> userKey(Bytes key) {
        return key.isEmpty() || key.at(0) != ENTRY ? Optional.empty() : Optional.of(key.last(key.length() - 1));
    }

    /** The user's value in a value of the map. Throws {@link IllegalArgumentException} if it is too short to be one. */
    public static Bytes userValue(Bytes value) {
        return requirePosition(value).last(value.length() - Long.BYTES);
    }

    /** The position in a value of the map. Throws {@link IllegalArgumentException} if it has none. */
    public static SequenceNumber writtenAt(Bytes value) {
        return new SequenceNumber(requirePosition(value).unsafeBuffer().getLong());
    }

    private static Bytes requirePosition(Bytes value) {
        if (value.length() < Long.BYTES) {
            throw new IllegalArgumentException(
                    "a value of " + value.length() + " bytes is not from the key-value store");
        }
        return value;
    }
}
