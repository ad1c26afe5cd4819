package dev.quorate.objects.codec;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.StringJoiner;
import java.util.random.RandomGenerator;

/** A sealed interface: which of its permitted types, by number, and its value. */
final class SealedCodec<T> implements Codec<T> {
    private final String name;
    private final List<Class<?>> types;
    private final List<Codec<Object>> codecs;

    SealedCodec(String name, List<Class<?>> types, List<Codec<Object>> codecs) {
        this.name = name;
        this.types = List.copyOf(types);
        this.codecs = List.copyOf(codecs);
    }

    String name() {
        return name;
    }

    List<Codec<Object>> codecs() {
        return codecs;
    }

    @Override
    public void write(T value, CodedOutputStream out) throws IOException {
        for (int i = 0; i < types.size(); i++) {
            if (types.get(i).isInstance(value)) {
                out.writeUInt32NoTag(i);
                codecs.get(i).write(value, out);
                return;
            }
        }
        throw Version.tooEarly(Names.of(value.getClass()));
    }

    @Override
    @SuppressWarnings("unchecked") // Every permitted type is a T.
    public T read(Source in) throws IOException {
        return (T) codecs.get(in.in().readUInt32()).read(in);
    }

    @Override
    public String shape() {
        StringJoiner words = new StringJoiner(" | ", name + "{", "}");
        codecs.forEach(codec -> words.add(codec.shape()));
        return words.toString();
    }

    @Override
    public boolean isConstant() {
        return codecs.stream().allMatch(Codec::isConstant);
    }

    @Override
    public Fidelity fidelity() {
        return Fidelity.EXACT.with(codecs.stream());
    }

    @Override
    @SuppressWarnings("unchecked") // Every permitted type is a T.
    public T sample(RandomGenerator random) {
        return (T) codecs.get(random.nextInt(codecs.size())).sample(random);
    }
}
