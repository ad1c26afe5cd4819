package dev.quorate.objects.codec;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** A codec that is put together from its parts; its values never change, except those of {@code byte[]}. */
record Basic<T>(
        String shape,
        boolean isConstant,
        Writer<T> writer,
        Reader<T> reader,
        Function<RandomGenerator, ? extends T> sampler)
        implements Codec<T> {
    interface Writer<T> {
        void write(T value, CodedOutputStream out) throws IOException;
    }

    interface Reader<T> {
        T read(Source in) throws IOException;
    }

    @Override
    public void write(T value, CodedOutputStream out) throws IOException {
        writer.write(value, out);
    }

    @Override
    public T read(Source in) throws IOException {
        return reader.read(in);
    }

    @Override
    public T sample(RandomGenerator random) {
        return sampler.apply(random);
    }

    @Override
    public Fidelity fidelity() {
        return Fidelity.EXACT;
    }
}
