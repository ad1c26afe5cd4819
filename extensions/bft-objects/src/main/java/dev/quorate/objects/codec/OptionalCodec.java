package dev.quorate.objects.codec;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** An {@code Optional}: its content, or null. */
record OptionalCodec(Codec<Object> content) implements Codec<Optional<Object>> {
    static final String NAME = "Optional";

    @Override
    public void write(Optional<Object> value, CodedOutputStream out) throws IOException {
        content.write(value.orElse(null), out);
    }

    @Override
    public Optional<Object> read(Source in) throws IOException {
        return Optional.ofNullable(content.read(in));
    }

    @Override
    public String shape() {
        return NAME + "<" + content.shape() + ">";
    }

    @Override
    public boolean isConstant() {
        return content.isConstant();
    }

    @Override
    public Fidelity fidelity() {
        return content.fidelity();
    }

    @Override
    public Optional<Object> sample(RandomGenerator random) {
        return random.nextBoolean() ? Optional.ofNullable(content.sample(random)) : Optional.empty();
    }
}
