package dev.quorate.objects.codec;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.random.RandomGenerator;

/** A codec that writes the same bytes as another one, and reads them in a way of its own. */
interface Wrapper<T> extends Codec<T> {
    Codec<T> codec();

    @Override
    default void write(T value, CodedOutputStream out) throws IOException {
        codec().write(value, out);
    }

    @Override
    default String shape() {
        return codec().shape();
    }

    @Override
    default boolean isConstant() {
        return codec().isConstant();
    }

    @Override
    default T sample(RandomGenerator random) {
        return codec().sample(random);
    }
}
