package dev.quorate.objects.plain;

import com.google.protobuf.CodedOutputStream;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.UnfitException;
import dev.quorate.objects.plain.MutableParts.Part;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * What a collection or a map held at the end of a call: the references of its elements, and the bytes of those that can change in
 * place. Each element is as a restore would make it, and shares nothing mutable with any other.
 *
 * <p>Another thread may {@link #write} it while the container changes.
 */
final class Contents {
    private final Codec<Object> codec;
    /** The elements of a collection, or the keys of a map. */
    private final Object[] keys;
    /** Null for a collection. */
    private final Object[] values;
    /** Null if the type is constant, and null for each element without mutable parts. */
    private final Copy[] copies;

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
     * A checksum of the difference from earlier contents, which is 0 if they hold equal elements in the same order. It adds the
     * checksums of all pairs of neighbours, and subtracts those of the earlier pairs. Pairs that stayed cancel out, so they need no
     * encoding, and the result does not depend on which references a replica happens to share. Stores depend on it.
     */
    long changeFrom(Contents before) {
        if (this == before
                || (isOneConstant()
                        && before.isOneConstant()
                        && MutableParts.areSameConstant(keys[0], before.keys[0]))) {
            return 0;
        }
        Alignment alignment = new Alignment(before.keys, keys);
        long change = 0;
        int kept = -1;
        int keptBefore = -1;
        for (int i = 0; i <= keys.length; i++) {
            int origin = i == keys.length ? before.keys.length : alignment.originOf(i);
            if (i == keys.length || (origin != Alignment.NEW && shares(i, before, origin))) {
                if (i > kept + 1 || origin > keptBefore + 1) {
                    change += pairsBetween(kept, i) - before.pairsBetween(keptBefore, origin);
                }
                kept = i;
                keptBefore = origin;
            }
        }
        return change;
    }

    private boolean isOneConstant() {
        return keys.length == 1 && values == null && copies == null;
    }

    private boolean shares(int index, Contents before, int origin) {
        return (values == null || values[index] == before.values[origin])
                && (copies == null || copies[index] == before.copies[origin]);
    }

    /** The sum of the checksums of neighbours from one index to another. The indexes just outside the contents count as 0. */
    private long pairsBetween(int first, int last) {
        long sum = 0;
        long left = checksum(first);
        for (int i = first + 1; i <= last; i++) {
            long right = checksum(i);
            sum += checksum(ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(left)
                    .putLong(right)
                    .array());
            left = right;
        }
        return sum;
    }

    private long checksum(int index) {
        if (index < 0 || index == keys.length) {
            return 0;
        }
        return checksum(copies == null || copies[index] == null ? codec.encode(element(index)) : copies[index].bytes);
    }

    private static long checksum(byte[] bytes) {
        return Digest.sha256(bytes).toBytes().unsafeBuffer().getLong();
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
