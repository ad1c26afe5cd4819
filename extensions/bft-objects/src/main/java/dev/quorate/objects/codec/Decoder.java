package dev.quorate.objects.codec;

import java.io.IOException;

/** Reads values: a {@link Codec}, or what {@link Evolution} makes for the values of another version. */
@FunctionalInterface
public interface Decoder<T> {
    /** Reads a value. Takes no more memory than a small multiple of what is left to read. */
    T read(Codec.Source in) throws IOException;
}
