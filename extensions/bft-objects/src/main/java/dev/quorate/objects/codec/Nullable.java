package dev.quorate.objects.codec;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.random.RandomGenerator;

/** Whatever is not primitive may be null. A byte says so; it also gives every element of a collection a length. */
record Nullable<T>(Codec<T> codec) implements Codec<T> {
    /** One in so many hostile samples is null. */
    private static final int NULL_RARITY = 6;

    private static final int SAMPLE_ATTEMPTS = 24;

    @Override
    public void write(T value, CodedOutputStream out) throws IOException {
        out.writeBoolNoTag(value != null);
        if (value != null) {
            codec.write(value, out);
        }
    }

    @Override
    public T read(Source in) throws IOException {
        return in.in().readBool() ? codec.read(in) : null;
    }

    @Override
    public String shape() {
        return codec.shape();
    }

    @Override
    public boolean isConstant() {
        return codec.isConstant();
    }

    @Override
    public Fidelity fidelity() {
        return codec.fidelity();
    }

    /** A record may refuse its components. Later attempts draw from more values, and null is the last resort. */
    @Override
    public T sample(RandomGenerator random) {
        if (HostileRandom.strikes(random, NULL_RARITY)) {
            return null;
        }
        for (int attempt = 0; attempt < SAMPLE_ATTEMPTS; attempt++) {
            try {
                return codec.sample(attempt < SAMPLE_ATTEMPTS / 3 ? random : new HostileRandom(random.nextLong()));
            } catch (IllegalArgumentException e) {
                // Try other components.
            }
        }
        return null;
    }
}
