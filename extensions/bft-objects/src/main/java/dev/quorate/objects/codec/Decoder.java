package dev.quorate.objects.codec;

import java.io.IOException;
import java.util.List;

/** Reads values: a {@link Codec}, or what {@link Evolution} makes for the values of another version. */
@FunctionalInterface
public interface Decoder<T> {
    /** Reads a value. Takes no more memory than a small multiple of what is left to read. */
    T read(Codec.Source in) throws IOException;

    /** Reads one value with each decoder. */
    static Object[] readAll(List<? extends Decoder<?>> decoders, Codec.Source in) throws IOException {
        Object[] values = new Object[decoders.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = decoders.get(i).read(in);
        }
        return values;
    }
}
