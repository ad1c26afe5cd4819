package dev.quorate.objects.codec;

import java.util.Comparator;
import java.util.stream.Stream;

/** What it takes to know that a stored value will be read back unchanged. From the least to the most. */
public enum Fidelity {
    /** Nothing, because reading runs no code that could change or refuse it. */
    EXACT,

    /** Reading it once. Constructors may refuse it, and its sets and maps may {@linkplain Codec.Source#onAltered alter} it. */
    IF_READ,

    /** Reading it, and writing the result again. */
    UNKNOWN;

    /** That of a value which also has these parts. */
    Fidelity with(Stream<? extends Codec<?>> parts) {
        return Stream.concat(Stream.of(this), parts.map(Codec::fidelity))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }
}
