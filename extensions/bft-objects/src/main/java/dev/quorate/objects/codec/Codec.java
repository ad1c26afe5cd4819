package dev.quorate.objects.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * Writes and reads the values of one declared type: equal values as equal bytes on every machine. {@link Codecs#of} makes
 * one. Stateless and thread-safe.
 *
 * @param <T> the type
 */
public interface Codec<T> extends Decoder<T> {
    /** Writes a value. Throws an {@link IllegalStateException} for one that could not be read back unchanged. */
    void write(T value, CodedOutputStream out) throws IOException;

    /** The type in words. Two types with the same shape have the same bytes. */
    String shape();

    /** Whether a value never changes once it is made. */
    boolean isConstant();

    /** A value for a simulation, drawn from a small set so that values repeat. */
    T sample(RandomGenerator random);

    /**
     * Where a value is read from.
     *
     * @param in the bytes
     * @param isForeign whether they come from a client, which may be hostile; else this cluster wrote them
     */
    record Source(CodedInputStream in, boolean isForeign) {}

    /** The bytes of a value. */
    default byte[] encode(T value) {
        return bytesOf(out -> write(value, out));
    }

    /** Writes any number of values. */
    @FunctionalInterface
    interface Writing {
        void writeTo(CodedOutputStream out) throws IOException;
    }

    /** The bytes that {@code writing} writes. */
    static byte[] bytesOf(Writing writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 256);
        try {
            writing.writeTo(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot fail", e);
        }
        return bytes.toByteArray();
    }

    /**
     * The value that a client sent. Each value has one encoding: others are refused, and so is whatever could not be written
     * again.
     *
     * @throws IllegalArgumentException if these bytes are not the encoding of a value
     */
    default T decode(byte[] bytes) {
        T value;
        try {
            CodedInputStream in = CodedInputStream.newInstance(bytes);
            value = read(new Source(in, true));
            if (in.isAtEnd() && Arrays.equals(encode(value), bytes)) {
                return value;
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(bytes.length + " bytes that are no " + shape(), e);
        }
        throw new IllegalArgumentException(bytes.length + " bytes that are not as " + shape() + " is written");
    }
}
