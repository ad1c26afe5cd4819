package dev.quorate.objects.codec;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.function.Function;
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

    /** What it takes to know that a value will be read back unchanged, if its containers are read as {@link Frozen} ones. */
    default Fidelity fidelity() {
        return Fidelity.UNKNOWN;
    }

    /** A value for a simulation, drawn from a small set so that values repeat. */
    T sample(RandomGenerator random);

    /**
     * Where a value is read from.
     *
     * @param in the bytes
     * @param isForeign whether they come from a client, which may be hostile; else this cluster wrote them
     * @param isLimited whether values are refused that take more than linear time to read or to use
     * @param isAtClient whether a client reads them. Unlike a replica, it may decide by the hash codes in its process
     * @param defaults pays for the components that the bytes lack
     * @param onAltered runs if a set or a map of this cluster's has merged its keys, or has sorted them anew
     */
    record Source(
            CodedInputStream in,
            boolean isForeign,
            boolean isLimited,
            boolean isAtClient,
            DefaultsBudget defaults,
            Runnable onAltered) {
        public Source(
                CodedInputStream in,
                boolean isForeign,
                boolean isLimited,
                boolean isAtClient,
                DefaultsBudget defaults) {
            this(in, isForeign, isLimited, isAtClient, defaults, () -> {});
        }

        /** For a value that has just been written. */
        public Source(CodedInputStream in, Runnable onAltered) {
            this(in, false, false, false, DefaultsBudget.UNLIMITED, onAltered);
        }

        public Source(CodedInputStream in, boolean isForeign, boolean isLimited) {
            this(in, isForeign, isLimited, false, DefaultsBudget.UNLIMITED);
        }

        public Source(CodedInputStream in, boolean isForeign) {
            this(in, isForeign, false);
        }

        /** For a client that reads what another one has stored. */
        public static Source ofOtherClient(CodedInputStream in) {
            return new Source(in, true, false, true, DefaultsBudget.UNLIMITED);
        }
    }

    /** The bytes of a value. */
    default byte[] encode(T value) {
        return bytesOf(out -> write(value, out));
    }

    /** What a value is after it has been written and read. */
    default T readBack(T value) {
        try {
            return read(new Source(CodedInputStream.newInstance(encode(value)), false));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes any number of values. */
    @FunctionalInterface
    interface Writing {
        void writeTo(CodedOutputStream out) throws IOException;
    }

    /** The bytes that {@code writing} writes. */
    static byte[] bytesOf(Writing writing) {
        return bytesOf(writing, Integer.MAX_VALUE - 1);
    }

    /**
     * The bytes that {@code writing} writes, but cut off after one byte more than {@code most}, so that a value that is too long
     * takes no more memory.
     */
    static byte[] bytesOf(Writing writing, int most) {
        Sink bytes = new Sink(0);
        CodedOutputStream out = CodedOutputStream.newInstance(
                new OutputStream() {
                    @Override
                    public void write(int one) throws IOException {
                        write(new byte[] {(byte) one}, 0, 1);
                    }

                    @Override
                    public void write(byte[] some, int offset, int length) throws IOException {
                        bytes.write(some, offset, Math.min(length, most + 1 - bytes.size()));
                        if (bytes.size() > most) {
                            throw new IOException("too long");
                        }
                    }
                },
                256);
        try {
            writing.writeTo(out);
            out.flush();
        } catch (IOException e) {
            // It is too long, as its length shows.
        }
        return bytes.finish();
    }

    /**
     * The value that a client sent. Each value has one encoding: others are refused, and so is whatever could not be written
     * again.
     *
     * @throws IllegalArgumentException if these bytes are not the encoding of a value
     */
    default T decode(byte[] bytes) {
        return decode(bytes, in -> new Source(in, true));
    }

    /** Decodes a value from another kind of source. */
    default T decode(byte[] bytes, Function<CodedInputStream, Source> source) {
        T value;
        try {
            CodedInputStream in = CodedInputStream.newInstance(bytes);
            value = read(source.apply(in));
            if (in.isAtEnd() && Arrays.equals(encode(value), bytes)) {
                return value;
            }
        } catch (IOException | RuntimeException e) {
            throw new IllegalArgumentException(bytes.length + " bytes that are no " + shape(), e);
        }
        throw new IllegalArgumentException(bytes.length + " bytes that are not as " + shape() + " is written");
    }
}
