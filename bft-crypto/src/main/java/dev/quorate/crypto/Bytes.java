package dev.quorate.crypto;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An immutable byte string with value equality. Thread-safe.
 *
 * <p>It may be a slice of a longer array, such as the operation in a received frame: then it takes up no memory of its own, and
 * keeps the whole array in memory. {@link #compact()} releases the rest.
 *
 * <p>The backing array never leaves this class by reference except through {@link #unsafeArray()} and {@link #unsafeBuffer()},
 * which exist for the hot paths of this project (hashing, signing, writing to a socket) and must only be read.
 */
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private final byte[] array;
    private final int offset;
    private final int length;
    private int hash;

    private Bytes(byte[] array) {
        this(array, 0, array.length);
    }

    private Bytes(byte[] array, int offset, int length) {
        this.array = array;
        this.offset = offset;
        this.length = length;
    }

    /** Copies {@code bytes}, which must not be null. */
    public static Bytes copyOf(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes.clone());
    }

    /** Wraps {@code bytes} without copying: the caller must not change the array afterwards. */
    public static Bytes wrap(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : new Bytes(bytes);
    }

    /** Wraps {@code length} bytes from {@code offset} on, without copying: the caller must not change them afterwards. */
    public static Bytes wrap(byte[] bytes, int offset, int length) {
        if (offset < 0 || length < 0 || length > bytes.length - offset) {
            throw new IndexOutOfBoundsException(length + " bytes at " + offset + " of " + bytes.length);
        }
        return length == 0 ? EMPTY : new Bytes(bytes, offset, length);
    }

    /**
     * Copies the next {@code length} bytes of a buffer, and moves its position past them. The length may come from hostile input: it is
     * checked before any memory is allocated.
     *
     * @throws BufferUnderflowException if the length is negative, or the buffer has fewer bytes left
     */
    public static Bytes read(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return wrap(bytes);
    }

    /** Returns the bytes of a hexadecimal string; throws {@link IllegalArgumentException} if it is not one. */
    public static Bytes fromHex(String hex) {
        return wrap(HexFormat.of().parseHex(hex));
    }

    /** Returns the number of bytes. */
    public int length() {
        return length;
    }

    public boolean isEmpty() {
        return length == 0;
    }

    public byte at(int index) {
        return array[offset + index];
    }

    /** Returns the first {@code count} bytes, which share this value's memory. */
    public Bytes first(int count) {
        return wrap(array, offset + Objects.checkFromIndexSize(0, count, length), count);
    }

    /** Returns the last {@code count} bytes, which share this value's memory. */
    public Bytes last(int count) {
        return wrap(array, offset + length - count, count);
    }

    /** Returns these bytes backed by an array of their own, or this instance if they already are. */
    public Bytes compact() {
        return isWhole() ? this : new Bytes(toArray());
    }

    private boolean isWhole() {
        return length == array.length;
    }

    /** Returns a copy that the caller may modify. */
    public byte[] toArray() {
        return Arrays.copyOfRange(array, offset, offset + length);
    }

    /**
     * Returns an array of exactly these bytes, which is the backing array unless this value is a slice. Never modify it or pass
     * it to code outside the project.
     */
    public byte[] unsafeArray() {
        return isWhole() ? array : toArray();
    }

    /** Returns a buffer that wraps these bytes without copying. The rules of {@link #unsafeArray()} apply. */
    public ByteBuffer unsafeBuffer() {
        return ByteBuffer.wrap(array, offset, length);
    }

    /** Takes a part of an array. */
    @FunctionalInterface
    public interface SliceFunction<T extends @Nullable Object> {
        T apply(byte[] array, int offset, int length);
    }

    /**
     * Hands these bytes to a library that takes a part of an array. The rules of {@link #unsafeArray()} apply. For internal use only.
     */
    public <T extends @Nullable Object> T unsafeApply(SliceFunction<T> function) {
        return function.apply(array, offset, length);
    }

    /**
     * Returns whether these bytes begin with {@code prefix}.
     *
     * @since 3.0
     */
    public boolean startsWith(Bytes prefix) {
        return length >= prefix.length
                && Arrays.equals(
                        array,
                        offset,
                        offset + prefix.length,
                        prefix.array,
                        prefix.offset,
                        prefix.offset + prefix.length);
    }

    void addTo(MessageDigest hash) {
        hash.update(array, offset, length);
    }

    public String toHex() {
        return HexFormat.of().formatHex(array, offset, offset + length);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bytes that
                && Arrays.equals(array, offset, offset + length, that.array, that.offset, that.offset + that.length);
    }

    @Override
    public int hashCode() {
        int known = hash; // Read once: without a lock, a second read may still return 0.
        if (known == 0) {
            known = 1;
            for (int i = offset; i < offset + length; i++) {
                known = 31 * known + array[i];
            }
            hash = known;
        }
        return known;
    }

    /** Compares the bytes lexicographically, as unsigned values. */
    @Override
    public int compareTo(Bytes that) {
        return Arrays.compareUnsigned(
                array, offset, offset + length, that.array, that.offset, that.offset + that.length);
    }

    /** Returns the length and the first bytes in hexadecimal, for display, not for parsing. */
    @Override
    public String toString() {
        int shown = Math.min(length, 8);
        String hex = HexFormat.of().formatHex(array, offset, offset + shown);
        return length + " bytes" + (shown == 0 ? "" : " " + hex + (shown < length ? "…" : ""));
    }
}
