package dev.quorate.objects.codec;

import com.google.protobuf.CodedOutputStream;
import dev.quorate.objects.codec.Container.Order;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * A collection or a map inside of a value: how many elements, and each of them.
 *
 * <p>It is read as one that iterates in the same order. Where the order has no meaning, as in a {@code HashMap} that is
 * declared as a {@code Map}, the elements are written in the order of their bytes.
 */
final class ContainerCodec<C, E> implements Codec<C> {
    private static final int MAX_SAMPLE = 3;

    private final String name;
    private final Container<C, E> container;
    private final Codec<E> element;
    private final Supplier<? extends C> sorted;
    private final Supplier<? extends C> listed;

    /**
     * @param sorted makes an empty one that keeps the natural order
     * @param listed makes an empty one that keeps the order of arrival; the same as {@code sorted} if the declared type is sorted
     */
    ContainerCodec(
            String name,
            Container<C, E> container,
            Codec<E> element,
            Supplier<? extends C> sorted,
            Supplier<? extends C> listed) {
        this.name = name;
        this.container = container;
        this.element = element;
        this.sorted = sorted;
        this.listed = listed;
    }

    @Override
    public void write(C value, CodedOutputStream out) throws IOException {
        Order order = Order.of(value);
        if (order == Order.COMPARATOR) {
            throw new IllegalStateException(
                    "a " + value.getClass().getSimpleName() + " inside of a value is sorted by a"
                            + " comparator, which cannot be written: let its elements implement Comparable instead");
        }
        out.writeBoolNoTag(order == Order.NATURAL);
        out.writeUInt32NoTag(container.elements(value).size());
        if (order == Order.NONE) {
            List<byte[]> elements = container.elements(value).stream()
                    .map(element::encode)
                    .sorted(Arrays::compareUnsigned)
                    .toList();
            for (byte[] bytes : elements) {
                out.writeRawBytes(bytes);
            }
        } else {
            for (E each : container.elements(value)) {
                element.write(each, out);
            }
        }
    }

    String name() {
        return name;
    }

    Codec<E> element() {
        return element;
    }

    @Override
    public C read(Source in) throws IOException {
        return read(in, element);
    }

    C read(Source in, Decoder<E> elements) throws IOException {
        C value = in.in().readBool() ? sorted.get() : listed.get();
        for (int left = in.in().readUInt32(); left > 0; left--) {
            container.add(value, elements.read(in)); // Each takes at least a byte of what there is.
        }
        return value;
    }

    @Override
    public String shape() {
        return name + "<" + element.shape() + ">";
    }

    @Override
    public boolean isConstant() {
        return false;
    }

    @Override
    public C sample(RandomGenerator random) {
        C value = listed.get();
        for (int left = random.nextInt(MAX_SAMPLE); left > 0; left--) {
            container.add(value, element.sample(random));
        }
        return value;
    }
}
