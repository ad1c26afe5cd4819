package dev.quorate.objects.plain;

import com.google.protobuf.CodedOutputStream;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.plain.MutableParts.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * What a collection or a map held at the end of a call: the references of its elements, and the bytes of those that can change in
 * place. Each element is as a restore would make it, and shares nothing mutable with any other.
 *
 * <p>Another thread may {@link #write} it while the container changes.
 */
@SuppressWarnings("ReferenceEquality") // It tracks objects by identity.
final class Contents {
    private final Codec<Object> codec;
    /** The elements of a collection, or the keys of a map. */
    private final Object[] keys;
    /** Null for a collection. */
    private final Object[] values;
    /** Null if the type is constant, and null for each element without mutable parts. */
    private final Copy[] copies;

    /** Of each element's bytes; null until they are needed. Only for the service's thread. */
    private long[] checksums;

    /** What is needed to notice and to undo a change inside an element. */
    private static final class Copy {
        private final byte[] bytes;
        private final Part[] parts;

        private Copy(byte[] bytes, Part[] parts) {
            this.bytes = bytes;
            this.parts = parts;
        }
    }

    /** The next contents, and what has to be put into the container so that it holds them. */
    record Update(Contents contents, boolean replacesKeys, boolean replacesValues) {}

    private Contents(Codec<Object> codec, boolean isConstant, int size, boolean isMap) {
        this.codec = codec;
        this.keys = new Object[size];
        this.values = isMap ? new Object[size] : null;
        this.copies = isConstant ? null : new Copy[size];
    }

    /** @param codec of an element, or of an entry if {@code isMap} */
    static Contents empty(Codec<Object> codec, boolean isMap) {
        return new Contents(codec, codec.isConstant(), 0, isMap);
    }

    private Contents withSize(int size) {
        return new Contents(codec, copies == null, size, values != null);
    }

    /** Contents of the same type, from elements or entries that were just read, and so need no round trip. */
    Contents with(Collection<?> elements) {
        Contents next = withSize(elements.size());
        int i = 0;
        for (Object element : elements) {
            next.set(i, element);
            next.copy(i++, null);
        }
        return next;
    }

    /** The elements, or the entries of a map. */
    List<Object> elements() {
        return new AbstractList<>() {
            @Override
            public Object get(int index) {
                return element(index);
            }

            @Override
            public int size() {
                return keys.length;
            }
        };
    }

    Object element(int index) {
        return values == null ? keys[index] : new AbstractMap.SimpleImmutableEntry<>(keys[index], values[index]);
    }

    /** The value of a map's entry. */
    Object value(int index) {
        return values[index];
    }

    private void set(int index, Object element) {
        if (values == null) {
            keys[index] = element;
        } else {
            keys[index] = ((Map.Entry<?, ?>) element).getKey();
            values[index] = ((Map.Entry<?, ?>) element).getValue();
        }
    }

    /** @param bytes those of the element; null if they are not known yet */
    private void copy(int index, byte[] bytes) {
        if (copies != null) {
            Object element = element(index);
            Part[] parts = MutableParts.of(element);
            copies[index] = parts.length == 0 ? null : new Copy(bytes == null ? codec.encode(element) : bytes, parts);
        }
    }

    // --- changes

    /** Whether the elements or entries are the same references, in the same order. */
    boolean isListedBy(Collection<?> elements) {
        return walk(elements) == this;
    }

    /** Whether no element has changed in place. */
    boolean isIntact() {
        return firstChanged() == keys.length;
    }

    private int firstChanged() {
        int index = copies == null ? keys.length : 0;
        while (index < keys.length && isIntact(index)) {
            index++;
        }
        return index;
    }

    private boolean isIntact(int index) {
        if (copies != null && copies[index] != null) {
            for (Part part : copies[index].parts) {
                if (!part.isIntact()) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Iterates once. Returns these contents if the references are the same, and else new ones that have no copies yet. */
    private Contents walk(Collection<?> elements) {
        int size = elements.size();
        Iterator<?> iterator = elements.iterator();
        for (int same = 0; same < size; same++) {
            Object element = iterator.next();
            if (same == keys.length || !is(same, element)) {
                Contents next = prefix(same, size);
                next.set(same, element);
                for (int i = same + 1; i < size; i++) {
                    next.set(i, iterator.next());
                }
                return next;
            }
        }
        return size == keys.length ? this : prefix(size, size);
    }

    private boolean is(int index, Object element) {
        if (values == null) {
            return keys[index] == element;
        }
        Map.Entry<?, ?> entry = (Map.Entry<?, ?>) element;
        return keys[index] == entry.getKey() && values[index] == entry.getValue();
    }

    private Contents prefix(int length, int size) {
        Contents next = withSize(size);
        System.arraycopy(keys, 0, next.keys, 0, length);
        if (values != null) {
            System.arraycopy(values, 0, next.values, 0, length);
        }
        return next;
    }

    /**
     * Takes each new or changed element through a {@link RoundTrip}.
     *
     * @param elements what the container holds now
     * @throws UnfitException if one of them could not be restored
     */
    Update update(Collection<?> elements) {
        Contents next = walk(elements);
        int knownIntact = next == this ? firstChanged() : 0;
        if (next == this && knownIntact == keys.length) {
            return new Update(this, false, false);
        } else if (next == this) {
            next = prefix(keys.length, keys.length);
        }
        Alignment alignment = new Alignment(keys, next.keys);
        boolean replacesKeys = false;
        boolean replacesValues = false;
        for (int i = 0; i < next.keys.length; i++) {
            int origin = alignment.originOf(i);
            boolean isKnown = origin != Alignment.NEW && (values == null || values[origin] == next.values[i]);
            if (!isKnown || (origin >= knownIntact && !isIntact(origin))) {
                Object key = next.keys[i];
                Object value = values == null ? null : next.values[i];
                next.normalize(i);
                replacesKeys |= next.keys[i] != key;
                replacesValues |= values != null && next.values[i] != value;
            } else if (copies != null) {
                next.copies[i] = copies[origin];
            }
        }
        return new Update(next, replacesKeys, replacesValues);
    }

    /** Replaces an element by what is read back. A constant that is read back the same stays, which spares refilling. */
    private void normalize(int index) {
        Object key = keys[index];
        Object value = values == null ? null : values[index];
        RoundTrip trip = new RoundTrip(codec, element(index));
        set(index, trip.value);
        if (MutableParts.areSameConstant(key, keys[index])) {
            keys[index] = key;
        }
        if (values != null && MutableParts.areSameConstant(value, values[index])) {
            values[index] = value;
        }
        copy(index, trip.bytes);
    }

    /** These contents, in which the elements that have changed in place are read again. */
    Contents repaired() {
        if (copies == null) {
            return this;
        }
        Contents next = prefix(keys.length, keys.length);
        next.checksums = checksums;
        for (int i = 0; i < keys.length; i++) {
            next.copies[i] = copies[i];
            if (!isIntact(i)) {
                try {
                    next.set(i, RoundTrip.read(codec, copies[i].bytes));
                } catch (IOException e) {
                    throw new UncheckedIOException("these bytes were read before", e);
                }
                next.copy(i, copies[i].bytes);
            }
        }
        return next;
    }

    /**
     * A checksum of the difference from earlier contents, which is 0 if they hold equal elements in the same order. It does not depend
     * on which references a replica happens to share. Stores depend on it.
     *
     * @param isDistinct whether no two elements can be equal. Then an element's predecessor stands for its place, so that an
     *     insertion concerns only its neighbours
     */
    long changeFrom(Contents before, boolean isDistinct) {
        if (this == before) {
            return 0;
        }
        before.computeChecksums(withSize(0));
        computeChecksums(before);
        return sum(isDistinct) - before.sum(isDistinct);
    }

    /** Encodes only the elements that the earlier contents lack. */
    private void computeChecksums(Contents before) {
        if (checksums != null) {
            return;
        }
        long[] all = new long[keys.length];
        Alignment alignment = new Alignment(before.keys, keys);
        for (int i = 0; i < all.length; i++) {
            int origin = alignment.originOf(i);
            all[i] = origin != Alignment.NEW && shares(i, before, origin) ? before.checksums[origin] : checksum(i);
        }
        checksums = all;
    }

    private boolean shares(int index, Contents before, int origin) {
        return (values == null || values[index] == before.values[origin])
                && (copies == null || copies[index] == before.copies[origin]);
    }

    private long checksum(int index) {
        return Digest.sha256(bytes(index)).toBytes().unsafeBuffer().getLong();
    }

    private byte[] bytes(int index) {
        return copies == null || copies[index] == null ? codec.encode(element(index)) : copies[index].bytes;
    }

    /** Whether both would be written alike. Unlike {@link #changeFrom}, this trusts no checksum. */
    boolean hasValuesOf(Contents before) {
        return this == before
                || (size() == before.size()
                        && IntStream.range(0, size())
                                .allMatch(i -> (keys[i] == before.keys[i] && shares(i, before, i))
                                        || Arrays.equals(bytes(i), before.bytes(i))));
    }

    private long sum(boolean isDistinct) {
        long sum = 0;
        for (int i = 0; i < checksums.length; i++) {
            long place = isDistinct && i > 0 ? checksums[i - 1] : i;
            long mixed = checksums[i] + place * 0x9e3779b97f4a7c15L; // SplitMix64.
            mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
            mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
            sum += mixed ^ (mixed >>> 31);
        }
        return sum;
    }

    // --- snapshots

    int size() {
        return keys.length;
    }

    /** The elements as they were. They share nothing mutable with the container. */
    List<Object> detached() throws IOException {
        List<Object> all = new ArrayList<>();
        for (int i = 0; i < keys.length; i++) {
            all.add(copies == null || copies[i] == null ? element(i) : RoundTrip.read(codec, copies[i].bytes));
        }
        return all;
    }

    /** Writes an element as it was. */
    void write(int index, CodedOutputStream out) throws IOException {
        if (copies == null || copies[index] == null) {
            codec.write(element(index), out);
        } else {
            out.writeRawBytes(copies[index].bytes);
        }
    }
}
