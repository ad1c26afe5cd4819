package dev.quorate.objects.codec;

import com.google.protobuf.CodedOutputStream;
import dev.quorate.core.Versions;
import dev.quorate.core.map.ServiceScope;
import dev.quorate.objects.codec.Container.Order;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * A collection or a map inside of a value: how many elements, and each of them.
 *
 * <p>It is read as one that iterates in the same order. Where the order has no meaning, as in a {@code HashMap} that is
 * declared as a {@code Map}, the elements are written in the order of their bytes. A comparator cannot be written, so it is
 * {@linkplain Order#exactly refused}. Below level 9, it is dropped if the declared type is not a sorted one.
 */
final class ContainerCodec<C, E> implements Codec<C> {
    private static final int MAX_SAMPLE = 3;

    private final String name;
    private final boolean isSequenced;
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
            Class<?> declared,
            Container<C, E> container,
            Codec<E> element,
            Supplier<? extends C> sorted,
            Supplier<? extends C> listed) {
        this.name = name;
        this.isSequenced = Codecs.SEQUENCED.contains(declared);
        this.container = container;
        this.element = element;
        this.sorted = sorted;
        this.listed = listed;
    }

    @Override
    public void write(C value, CodedOutputStream out) throws IOException {
        Order order = isSequenced || isExact() ? Order.exactly(value) : Order.of(value);
        if (order == Order.COMPARATOR && Order.ofClass(listed.get()) == Order.NATURAL) {
            throw new IllegalStateException(
                    "a " + value.getClass().getSimpleName() + " inside of a value is sorted by a"
                            + " comparator, which cannot be written: let its elements implement Comparable instead");
        }
        out.writeBoolNoTag(order == Order.NATURAL);
        Collection<E> elements = container.elements(value);
        int size = elements.size();
        out.writeUInt32NoTag(size);
        if (size != (order == Order.NONE ? writeSorted(elements, out) : writeListed(elements, out))) {
            throw new IllegalStateException("a " + value.getClass().getSimpleName() + " has a wrong size");
        }
    }

    /** Returns how many there were. */
    private int writeSorted(Collection<E> elements, CodedOutputStream out) throws IOException {
        List<byte[]> sortedBytes = elements.stream()
                .map(element::encode)
                .sorted(Arrays::compareUnsigned)
                .toList();
        for (byte[] bytes : sortedBytes) {
            out.writeRawBytes(bytes);
        }
        return sortedBytes.size();
    }

    private int writeListed(Collection<E> elements, CodedOutputStream out) throws IOException {
        int count = 0;
        for (E each : elements) {
            element.write(each, out);
            count++;
        }
        return count;
    }

    /** Whether values have to come back exactly, as they do for all clients. */
    static boolean isExact() {
        return ServiceScope.rules().has(Versions.Feature.EXACT_VALUES);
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
        List<E> all = new ArrayList<>();
        for (int left = in.in().readUInt32(); left > 0; left--) {
            all.add(elements.read(in)); // Each takes at least a byte of what there is.
        }
        boolean isHashed = value instanceof HashSet || value instanceof HashMap;
        if (isHashed && in.isLimited()) {
            Collisions.requireFew(all);
        } else if (isHashed && in.isAtClient()) {
            Collisions.requireFewHere(all);
        }
        if (in.isForeign()) {
            for (E each : all) {
                container.add(value, each);
            }
            return value;
        }
        // Whatever a replica has written must be read, even a key that cannot be compared.
        C roomy = value instanceof ArrayDeque && all.contains(null) ? dequeWithNulls() : value;
        container.fill(roomy, all);
        if (container.sort(roomy) || container.elements(roomy).size() != all.size()) {
            in.onAltered().run();
        }
        return roomy;
    }

    @SuppressWarnings({"unchecked", "JdkObsolete"}) // An ArrayDeque has no nulls, so the declared type is Deque.
    private C dequeWithNulls() {
        return (C) new LinkedList<E>();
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
    public Fidelity fidelity() {
        return (sorted.get() instanceof List ? Fidelity.EXACT : Fidelity.IF_READ).with(Stream.of(element));
    }

    @Override
    public C sample(RandomGenerator random) {
        C value = HostileRandom.strikes(random, 4) ? sorted.get() : listed.get();
        int size = random.nextInt(HostileRandom.strikes(random, 2) ? 2 * MAX_SAMPLE : MAX_SAMPLE);
        E last = null;
        for (int i = 0; i < size; i++) {
            last = i > 0 && HostileRandom.strikes(random, 4) ? last : element.sample(random);
            try {
                container.add(value, last);
            } catch (RuntimeException e) {
                // No client could send it either: a null in a sorted set, say.
            }
        }
        return value;
    }
}
