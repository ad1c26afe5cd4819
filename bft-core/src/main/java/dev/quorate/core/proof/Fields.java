package dev.quorate.core.proof;

import dev.quorate.crypto.Bytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The parts of proofs and receipts. A <em>field</em> is a length (4, big-endian) and that many bytes. A <em>list</em> is a count (4) and that many elements. */
final class Fields {
    private Fields() {}

    static ByteBuffer put(ByteBuffer out, Bytes field) {
        return out.putInt(field.length()).put(field.unsafeBuffer());
    }

    /** Throws an {@link IllegalArgumentException} if there are more than {@code max} elements. */
    static <T> List<T> list(ByteBuffer in, int max, String what, Function<ByteBuffer, T> element) {
        int count = in.getInt();
        if (count < 0 || count > max) {
            throw new IllegalArgumentException("it has more than " + max + " " + what);
        }
        List<T> elements = new ArrayList<>();
        while (elements.size() < count) {
            elements.add(element.apply(in));
        }
        return elements;
    }

    static Bytes field(ByteBuffer in) {
        return slice(in, in.getInt());
    }

    /** Unlike {@link Bytes#read}, this copies nothing: the result shares the buffer's array. */
    static Bytes slice(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        Bytes taken = Bytes.wrap(in.array(), in.arrayOffset() + in.position(), length);
        in.position(in.position() + length);
        return taken;
    }
}
