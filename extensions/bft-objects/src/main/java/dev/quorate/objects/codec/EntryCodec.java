package dev.quorate.objects.codec;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** An entry of a map. */
record EntryCodec<K, V>(Codec<K> key, Codec<V> value) implements Codec<Map.Entry<K, V>> {
    @Override
    public void write(Map.Entry<K, V> entry, CodedOutputStream out) throws IOException {
        key.write(entry.getKey(), out);
        value.write(entry.getValue(), out);
    }

    @Override
    public Map.Entry<K, V> read(Source in) throws IOException {
        K first = key.read(in);
        return Container.OfMap.entry(first, value.read(in));
    }

    @Override
    public String shape() {
        return key.shape() + ", " + value.shape();
    }

    @Override
    public boolean isConstant() {
        return key.isConstant() && value.isConstant();
    }

    @Override
    public Fidelity fidelity() {
        return Fidelity.EXACT.with(Stream.of(key, value));
    }

    @Override
    public Map.Entry<K, V> sample(RandomGenerator random) {
        K first = key.sample(random);
        return Container.OfMap.entry(first, value.sample(random));
    }
}
