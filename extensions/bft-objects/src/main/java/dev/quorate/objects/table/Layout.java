package dev.quorate.objects.table;

import com.google.protobuf.CodedInputStream;
import dev.quorate.core.KeyRange;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.codec.Decoder;
import dev.quorate.objects.codec.Evolution;
import dev.quorate.objects.codec.Fidelity;
import dev.quorate.objects.codec.KeyCodec;
import dev.quorate.objects.codec.ObjectFormat;
import dev.quorate.objects.codec.Shape;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Where one stored collection lies in the service's map, and how its entries are written. Replicas and clients share it.
 *
 * <pre>
 * 0, collection id            its {@link EntryCounts}
 * 1, version id               the declaration of a version: "Accounts.balances StoredMap&lt;String, Long&gt;"
 * 2, collection id, 0, key    version id, value
 * 3, …                        the outcomes of calls with a key
 * 4, …                        the timers in the order of their deadlines
 * 5, …                        the journal
 * 6                           in a simulation: that the service has been set up
 * 7, index id                 its {@link IndexState}
 * 8, index id, 0, search key, key    the length of the key (2)
 * </pre>
 *
 * <p>A collection's id is a digest of its name and key type, and a version's id is a digest of its declaration. So every value names
 * the type with which it was written, a new version rewrites nothing, and a client can verify a declaration that it is handed.
 */
public final class Layout<K, V> {
    static final Bytes ENTRY_COUNTS = Bytes.wrap(new byte[] {0});
    public static final Bytes OUTCOMES = Bytes.wrap(new byte[] {3});
    public static final Bytes TIMERS = Bytes.wrap(new byte[] {4});
    public static final Bytes SET_UP = Bytes.wrap(new byte[] {6});
    static final Bytes INDEX_STATES = Bytes.wrap(new byte[] {7});
    private static final byte INDEX_ENTRY = 8;

    private final String name;
    private final boolean isIndex;
    private final Shape shape;
    private final Codec<Object> keyType;
    private final KeyCodec keys;
    private final Codec<Object> values;
    private final byte[] id;
    private final byte[] prefix;
    private final Bytes countsKey;
    private final Bytes version;

    /** Null until the first write, because they are found in class files. Clients never need them. */
    private Fidelity ofKeys;

    private Fidelity ofValues;

    /** @param name the stored names of the interface and the field, with a dot */
    public Layout(String name, Class<?> kind, Codec<Object> keyType, Codec<Object> values) {
        this.name = name;
        this.isIndex = kind == StoredIndex.class;
        this.shape = Shape.generic(kind.getSimpleName(), List.of(Shape.of(keyType), Shape.of(values)));
        this.keyType = keyType;
        this.keys = KeyCodec.of(keyType);
        this.values = values;
        this.id = digest(name + " " + keyType.shape(), ObjectFormat.ID_BYTES);
        this.prefix = join(join(new byte[] {isIndex ? INDEX_ENTRY : ObjectFormat.ENTRY}, id), new byte[1]);
        this.countsKey = Bytes.wrap(join((isIndex ? INDEX_STATES : ENTRY_COUNTS).toArray(), id));
        this.version = versionOf(declaration());
    }

    /** Its keys are the search keys, and it has no values. */
    static <S> Layout<S, Void> ofIndex(String name, Codec<Object> keyType) {
        return new Layout<>(name, StoredIndex.class, keyType, keyType);
    }

    private static byte[] digest(String text, int length) {
        return Arrays.copyOf(
                Digest.sha256(text.getBytes(StandardCharsets.UTF_8)).toArray(), length);
    }

    public static byte[] join(byte[] first, byte[] second) {
        byte[] all = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, all, first.length, second.length);
        return all;
    }

    public String name() {
        return name;
    }

    /** For an index, the key of its state. */
    public Bytes countsKey() {
        return countsKey;
    }

    /** Whether a key of the map holds counts or a declaration, which follow from the entries. */
    public static boolean isSummary(Bytes key) {
        return key.at(0) == ENTRY_COUNTS.at(0) || key.at(0) == ObjectFormat.DECLARATION;
    }

    static boolean isWithinACollection(KeyRange range) {
        int length = 1 + ObjectFormat.ID_BYTES;
        byte[] from = range.from().unsafeArray();
        byte[] to = range.to().orElseThrow().unsafeArray();
        return Math.min(from.length, to.length) > length
                && from[0] == ObjectFormat.ENTRY
                && Arrays.equals(from, 0, length, to, 0, length);
    }

    // --- versions

    public String declaration() {
        return name + " " + shape;
    }

    Bytes version() {
        return version;
    }

    public static Bytes versionOf(String declaration) {
        return Bytes.wrap(digest(declaration, ObjectFormat.VERSION_BYTES));
    }

    /** The version that wrote a stored value. */
    public static Bytes versionOf(Bytes value) {
        byte[] version = new byte[ObjectFormat.VERSION_BYTES];
        value.unsafeBuffer().get(version);
        return Bytes.wrap(version);
    }

    static Bytes declarationKey(Bytes version) {
        return Bytes.wrap(join(new byte[] {ObjectFormat.DECLARATION}, version.toArray()));
    }

    /** Reads the values of another version. Throws an {@link UnfitException} if this one cannot. */
    Decoder<Object> decoder(String declaration, Evolution evolution) {
        Shape written = Shape.parse(declaration.substring(declaration.indexOf(' ') + 1));
        if (!written.name().equals(shape.name())
                || written.parts().size() != 2
                || !written.parts().get(0).withoutConstants().toString().equals(keyType.shape())) {
            throw new UnfitException("it was " + written.withoutConstants() + ", and is " + shape.withoutConstants()
                    + " now, but its kind and its keys cannot change: add another field, and move the entries");
        }
        evolution.decoder(written.parts().get(0), keyType);
        return evolution.decoder(written.parts().get(1), values);
    }

    // --- keys

    public Codec<Object> keyType() {
        return keyType;
    }

    /** A key of the map for a log: {@code Accounts.balances["ann"]}. It may be cut off. */
    String describe(Bytes key) {
        try {
            Object read = decodeKey(key);
            String text = read instanceof byte[] bytes ? Bytes.wrap(bytes).toHex() : read.toString();
            return name + "[" + (read instanceof String ? '"' + text + '"' : text) + "]";
        } catch (RuntimeException e) {
            return name + "[0x"
                    + key.last(Math.max(0, key.length() - prefix.length)).toHex() + "...]";
        }
    }

    public Bytes encodeKey(K key) {
        return inMap(keys.encode(key));
    }

    /** The key of the map for a key that is encoded as a value, as in the journal. */
    public Bytes keyFromValue(Bytes encoded) {
        return inMap(keys.encode(keyType.decode(encoded.toArray())));
    }

    Bytes inMap(byte[] bytes) {
        if (prefix.length + bytes.length > StateMap.MAX_KEY_BYTES) {
            throw new UnfitException("a key has " + bytes.length + " bytes, but at most "
                    + (StateMap.MAX_KEY_BYTES - prefix.length) + " are allowed");
        }
        return Bytes.wrap(join(prefix, bytes));
    }

    /** The inverse of {@link #inMap}. */
    byte[] ownPart(Bytes key) {
        return Arrays.copyOfRange(key.unsafeArray(), prefix.length, key.length());
    }

    /** The least key of the map after this one. */
    static Bytes successor(Bytes key) {
        return Bytes.wrap(Arrays.copyOf(key.unsafeArray(), key.length() + 1));
    }

    @SuppressWarnings("unchecked") // The codec was made for that type.
    public K decodeKey(Bytes key) {
        ByteBuffer in = key.unsafeBuffer();
        return (K) keys.read(in.position(in.position() + prefix.length));
    }

    /** The first key of the map that is in a span. No key begins with another, so the next one after a key has a zero appended. */
    public Bytes start(Span<K> span) {
        return span.from().map(key -> bound(key, !span.includesFrom())).orElseGet(() -> Bytes.copyOf(prefix));
    }

    /** The first key of the map that comes after a span. */
    public Bytes end(Span<K> span) {
        return span.to().map(key -> bound(key, span.includesTo())).orElseGet(this::end);
    }

    /** Where the keys of a span that have a prefix start in the map. */
    public Bytes start(Bytes first, Span<K> span) {
        return Collections.max(List.of(range(first).from(), start(span)));
    }

    public Bytes end(Bytes first, Span<K> span) {
        return Collections.min(List.of(range(first).to().orElseThrow(), end(span)));
    }

    public KeyRange range(Bytes first) {
        return KeyRange.withPrefix(inMap(first.toArray()));
    }

    private Bytes end() {
        return Bytes.wrap(join(join(new byte[] {prefix[0]}, id), new byte[] {1}));
    }

    private Bytes bound(K key, boolean isAfter) {
        Bytes at = encodeKey(key);
        if (!isAfter) {
            return at;
        }
        return isIndex ? KeyRange.withPrefix(at).to().orElseThrow() : successor(at);
    }

    /** Whether a range of the map lies within this collection. */
    public boolean holds(Bytes from, Optional<Bytes> to) {
        return from.compareTo(Bytes.wrap(prefix)) >= 0
                && to.isPresent()
                && to.get().compareTo(end()) <= 0;
    }

    /** The span that has exactly these bounds; empty if there is none. They may come from a hostile client. */
    public Optional<Span<K>> span(Bytes from, Bytes to) {
        try {
            Optional<K> first = from.length() == prefix.length ? Optional.empty() : Optional.of(decodeKey(from));
            Optional<K> last = to.equals(end()) ? Optional.empty() : Optional.of(decodeKey(to));
            Span<K> span = new Span<>(
                    first,
                    first.map(this::encodeKey).equals(Optional.of(from)),
                    last,
                    !last.map(this::encodeKey).equals(Optional.of(to)));
            return start(span).equals(from) && end(span).equals(to) ? Optional.of(span) : Optional.empty();
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    /** The prefix that has exactly these bounds, which this collection {@link #holds}; empty if there is none. */
    Optional<Bytes> prefix(Bytes from, Bytes to) {
        return KeyRange.withPrefix(from).to().filter(to::equals).map(end -> from.last(from.length() - prefix.length));
    }

    // --- values

    /** Throws an {@link UnfitException} unless the key and the value will be read back unchanged. */
    Bytes encodeValue(Bytes key, V value) {
        if (value == null) {
            throw new UnfitException("a value is null: remove the key instead");
        } else if (ofValues == null) {
            ofKeys = keyType.fidelity();
            ofValues = values.fidelity();
        }
        try {
            Bytes stored = withVersion(value);
            if (isValueReadBack(stored) && isKeyReadBack(key)) {
                PageRead.requireFit(key, stored);
                return stored;
            }
        } catch (UnfitException e) {
            throw e;
        } catch (RuntimeException e) {
            // Its text may differ between machines, so it cannot be the reason.
        }
        throw new UnfitException("an entry would not be read back as it is: sort collections in their natural order,"
                + " and let each record's constructor accept what its accessors return, and leave it unchanged");
    }

    private Bytes withVersion(Object value) {
        return Bytes.wrap(Codec.bytesOf(out -> {
            out.writeRawBytes(version.unsafeArray());
            values.write(value, out);
        }));
    }

    private boolean isValueReadBack(Bytes stored) {
        if (ofValues == Fidelity.EXACT) {
            return true;
        }
        AtomicBoolean isAltered = new AtomicBoolean();
        V read = decodeValue(stored, values, () -> isAltered.set(true));
        return (ofValues == Fidelity.IF_READ && !isAltered.get())
                || withVersion(read).equals(stored);
    }

    private boolean isKeyReadBack(Bytes key) {
        if (ofKeys == Fidelity.EXACT) {
            return true;
        }
        K read = decodeKey(key);
        return ofKeys == Fidelity.IF_READ || encodeKey(read).equals(key);
    }

    V decodeValue(Bytes stored) {
        return decodeValue(stored, values);
    }

    V decodeValue(Bytes stored, Decoder<Object> decoder) {
        return decodeValue(stored, decoder, () -> {});
    }

    @SuppressWarnings("unchecked") // The decoder was made for that type.
    private V decodeValue(Bytes stored, Decoder<Object> decoder, Runnable onAltered) {
        try {
            CodedInputStream in = CodedInputStream.newInstance(stored.unsafeArray());
            in.skipRawBytes(ObjectFormat.VERSION_BYTES);
            return (V) decoder.read(new Codec.Source(in, onAltered));
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException("this version cannot read a value of " + name, e);
        }
    }
}
