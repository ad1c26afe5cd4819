package dev.quorate.objects.codec;

import java.io.OutputStream;
import java.util.Arrays;

/** A growing array of bytes. Unlike {@code ByteArrayOutputStream}, it takes no lock, and returns a full array without a copy. */
final class Sink extends OutputStream {
    private byte[] bytes;
    private int size;

    Sink(int capacity) {
        bytes = new byte[capacity];
    }

    int size() {
        return size;
    }

    @Override
    public void write(int one) {
        makeRoom(1);
        bytes[size++] = (byte) one;
    }

    @Override
    public void write(byte[] some, int offset, int length) {
        makeRoom(length);
        System.arraycopy(some, offset, bytes, size, length);
        size += length;
    }

    /** Big-endian. */
    void writeLong(long value) {
        makeRoom(Long.BYTES);
        for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            bytes[size++] = (byte) (value >> shift);
        }
    }

    private void makeRoom(int length) {
        if (length > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, length), 2 * size));
        }
    }

    /** Call this last. */
    byte[] finish() {
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }
}
