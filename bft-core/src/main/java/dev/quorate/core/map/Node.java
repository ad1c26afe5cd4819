package dev.quorate.core.map;

import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A node of a {@link Tree}: entries in the order of their keys, each with a value or a child. The key of a child is the first key
 * below it. Level 1 is a leaf, and level 0 holds one large value of a leaf, with its key. Immutable.
 *
 * <p>The digest of a state covers these bytes, so they must never change. Numbers are big-endian.
 *
 * <pre>
 * level (1)
 * each entry    length (2) and bytes of the key; then length (4) and bytes of the value, or -1 (4) and a {@link NodeId}
 * </pre>
 *
 * Lookups work on the bytes as they are, so reading a node costs one pass over its lengths. A write does not copy its leaf: the new one
 * shares the old bytes, and keeps a few added entries apart. The thread that stores it puts them together.
 */
public final class Node {
    static final int VALUE = 0;
    static final int LEAF = 1;

    private static final int HEADER_BYTES = 1;
    private static final int LENGTHS_BYTES = Short.BYTES + Integer.BYTES;
    private static final int CHILD = -1;
    private static final byte[] NOTHING = {};

    /** Each write copies the added entries, so beyond this length it makes one array of the whole leaf. */
    private static final int MAX_ADDED_BYTES = 1 << 10;

    /** The longest node holds the largest value. */
    public static final int MAX_BYTES =
            HEADER_BYTES + LENGTHS_BYTES + StateMap.MAX_KEY_BYTES + StateMap.MAX_VALUE_BYTES;

    private static final VarHandle CHAR = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final int level;
    private final int length;

    /** The encoding of this node or of an earlier one, but for the ids of {@link #changed} children. */
    private final byte[] bytes;

    /** The entries that were written since, in that order. Some may have been replaced again. */
    private final byte[] added;

    /** Where each entry begins, as if {@link #added} followed {@link #bytes}. */
    private final int[] starts;

    /** The children whose ids are not in their entries yet, by entry. Null if there are none, as in a node that was read. */
    private final Link[] changed;

    private Node(int level, int length, byte[] bytes, byte[] added, int[] starts, Link[] changed) {
        this.level = level;
        this.length = length;
        this.bytes = bytes;
        this.added = added;
        this.starts = starts;
        this.changed = changed;
    }

    private Node(byte[] bytes, int[] starts, Link[] changed) {
        this(bytes[0], bytes.length, bytes, NOTHING, starts, changed);
    }

    /** Reads a node. Throws {@link IllegalArgumentException} if it has no entry, or if one does not fit. */
    public static Node parse(Bytes content) {
        byte[] bytes = content.unsafeArray();
        int[] starts = new int[32];
        int count = 0;
        long at = HEADER_BYTES;
        while (at + LENGTHS_BYTES <= bytes.length) {
            if (count == starts.length) {
                starts = Arrays.copyOf(starts, 2 * starts.length);
            }
            starts[count++] = (int) at;
            at += LENGTHS_BYTES + (char) CHAR.get(bytes, (int) at);
            if (at <= bytes.length) {
                int length = (int) INT.get(bytes, (int) at - Integer.BYTES);
                at += length == CHILD ? NodeId.BYTES : Integer.toUnsignedLong(length);
            }
        }
        if (count == 0 || at != bytes.length) {
            throw new IllegalArgumentException("a malformed node of " + bytes.length + " bytes");
        }
        return new Node(bytes, Arrays.copyOf(starts, count), null);
    }

    static Node empty(int level) {
        return new Node(new byte[] {(byte) level}, new int[0], null);
    }

    /** A node whose only entry is a value. */
    static Node of(int level, Bytes key, Bytes value) {
        byte[] bytes = begin(level, key, value.length())
                .putInt(value.length())
                .put(value.unsafeArray())
                .array();
        return single(bytes, null);
    }

    /** A node whose only entry is a child. */
    static Node of(int level, Bytes key, Link child) {
        return single(begin(level, key, NodeId.BYTES).putInt(CHILD).array(), child);
    }

    private static ByteBuffer begin(int level, Bytes key, int payloadBytes) {
        return ByteBuffer.allocate(HEADER_BYTES + LENGTHS_BYTES + key.length() + payloadBytes)
                .put((byte) level)
                .putChar((char) key.length())
                .put(key.unsafeArray());
    }

    private static Node single(byte[] bytes, Link child) {
        return new Node(bytes, new int[] {HEADER_BYTES}, child == null ? null : new Link[] {child});
    }

    // --- reading

    /** The encoding of a node that was read. */
    public Bytes content() {
        return Bytes.wrap(bytes);
    }

    /** The smallest key in or below this node. */
    public Bytes firstKey() {
        return key(0).compact();
    }

    int level() {
        return level;
    }

    /** The number of entries. */
    int count() {
        return starts.length;
    }

    /** The length of its encoding. */
    int length() {
        return length;
    }

    /** The first entry that begins in the second half of the encoding, or the number of entries if none does. */
    int middleByBytes() {
        int entry = 0;
        for (int offset = HEADER_BYTES; offset < length / 2; entry++) {
            offset += lengthOf(entry);
        }
        return entry;
    }

    private byte[] arrayOf(int entry) {
        return starts[entry] < bytes.length ? bytes : added;
    }

    private int startOf(int entry) {
        return starts[entry] < bytes.length ? starts[entry] : starts[entry] - bytes.length;
    }

    /** Whether {@link #bytes} has exactly its entries. */
    private boolean isFlat() {
        return added.length == 0 && length == bytes.length;
    }

    private int keyLength(int entry) {
        return (char) CHAR.get(arrayOf(entry), startOf(entry));
    }

    private int payloadAt(int entry) {
        return startOf(entry) + LENGTHS_BYTES + keyLength(entry);
    }

    private int valueLength(int entry) {
        return (int) INT.get(arrayOf(entry), payloadAt(entry) - Integer.BYTES);
    }

    private int endOf(int entry) {
        return payloadAt(entry) + (isChild(entry) ? NodeId.BYTES : valueLength(entry));
    }

    private int lengthOf(int entry) {
        return endOf(entry) - startOf(entry);
    }

    private int lengthOf(int from, int to) {
        int sum = 0;
        for (int entry = from; entry < to; entry++) {
            sum += lengthOf(entry);
        }
        return sum;
    }

    /** Shares the node's memory. */
    Bytes key(int entry) {
        return Bytes.wrap(arrayOf(entry), startOf(entry) + Short.BYTES, keyLength(entry));
    }

    /** The last entry whose key is at most {@code key}; -1 if there is none. */
    int floor(Bytes key) {
        byte[] sought = key.unsafeArray();
        int low = 0;
        int high = count() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (compareKey(middle, sought) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    private int compareKey(int entry, byte[] other) {
        int from = startOf(entry) + Short.BYTES;
        return Arrays.compareUnsigned(arrayOf(entry), from, from + keyLength(entry), other, 0, other.length);
    }

    boolean hasKey(int entry, Bytes key) {
        return compareKey(entry, key.unsafeArray()) == 0;
    }

    /** Whether an entry has the first key of {@code that}. */
    boolean hasFirstKeyOf(int entry, Node that) {
        return key(entry).equals(that.key(0));
    }

    boolean isChild(int entry) {
        return valueLength(entry) == CHILD;
    }

    boolean hasChildren() {
        for (int entry = 0; entry < count(); entry++) {
            if (isChild(entry)) {
                return true;
            }
        }
        return false;
    }

    Link child(int entry) {
        return changed != null && changed[entry] != null ? changed[entry] : new Link(childId(entry));
    }

    void forEachChanged(Consumer<Link> action) {
        for (int entry = 0; changed != null && entry < changed.length; entry++) {
            if (changed[entry] != null) {
                action.accept(changed[entry]);
            }
        }
    }

    /** Only for a node that was read. */
    NodeId childId(int entry) {
        return NodeId.read(arrayOf(entry), payloadAt(entry));
    }

    /** The ids of all children of a node that was read, in their order. */
    public List<NodeId> childIds() {
        List<NodeId> ids = new ArrayList<>();
        for (int entry = 0; entry < count(); entry++) {
            if (isChild(entry)) {
                ids.add(childId(entry));
            }
        }
        return ids;
    }

    /** Gives the nodes of a tree: each before its children, and these from left to right. */
    public interface Preorder {
        Bytes next() throws IOException;
    }

    /** Hands on the keys and values in and below this node, in their order. */
    public void forEachEntry(Preorder following, BiConsumer<Bytes, Bytes> action) throws IOException {
        for (int entry = 0; entry < count(); entry++) {
            if (isChild(entry)) {
                parse(following.next()).forEachEntry(following, action);
            } else {
                action.accept(key(entry), value(entry, null));
            }
        }
    }

    /** Whether an entry of this node equals one of {@code that}. Both have to be nodes that were read. */
    boolean hasSame(int entry, Node that, int thatEntry) {
        return Arrays.equals(
                bytes, startOf(entry), endOf(entry), that.bytes, that.startOf(thatEntry), that.endOf(thatEntry));
    }

    /** A copy of the value of a leaf's entry, wherever it lies. */
    Bytes value(int entry, NodeSource source) {
        return isChild(entry)
                ? child(entry).follow(source).value(0, source)
                : Bytes.wrap(Arrays.copyOfRange(arrayOf(entry), payloadAt(entry), endOf(entry)));
    }

    /** The length of key and value of a leaf's entry. Reads no large value. */
    int entryBytes(int entry) {
        int encoded = isChild(entry) ? child(entry).length() - HEADER_BYTES : lengthOf(entry);
        return encoded - LENGTHS_BYTES;
    }

    /** The node's bytes, with the ids that {@code ids} gives its changed children. */
    Bytes encode(Function<Link, NodeId> ids) {
        if (isFlat() && changed == null) {
            return Bytes.wrap(bytes);
        }
        Node flat = slice(0, count());
        ByteBuffer out = ByteBuffer.wrap(flat.bytes);
        for (int entry = 0; changed != null && entry < count(); entry++) {
            if (changed[entry] != null) {
                ids.apply(changed[entry]).write(out.position(flat.payloadAt(entry)));
            }
        }
        return Bytes.wrap(flat.bytes);
    }

    // --- making other nodes

    /** A node in which the entries of {@code inserted} take the place of those from {@code from} up to {@code to}. */
    Node replace(int from, int to, Node inserted) {
        int count = count() - (to - from) + inserted.count();
        int more = inserted.length - HEADER_BYTES;
        int newLength = length - lengthOf(from, to) + more;
        Link[] children = changed != null || inserted.changed != null ? new Link[count] : null;
        if (level != LEAF || !inserted.isFlat() || added.length + more > MAX_ADDED_BYTES) {
            Node result = flat(count, newLength, children);
            int end = result.copy(0, HEADER_BYTES, this, 0, from);
            end = result.copy(from, end, inserted, 0, inserted.count());
            result.copy(from + inserted.count(), end, this, to, count());
            return result;
        }
        Node result =
                new Node(level, newLength, bytes, Arrays.copyOf(added, added.length + more), new int[count], children);
        System.arraycopy(inserted.bytes, HEADER_BYTES, result.added, added.length, more);
        result.refer(0, this, 0, from, 0);
        result.refer(from, inserted, 0, inserted.count(), bytes.length + added.length - HEADER_BYTES);
        result.refer(from + inserted.count(), this, to, count(), 0);
        return result;
    }

    /** A node in which an entry keeps its key and gets another child. */
    Node withChild(int entry, Link child) {
        Link[] children = changed == null ? new Link[count()] : changed.clone();
        children[entry] = child;
        return new Node(level, length, bytes, added, starts, children);
    }

    Node append(Node next) {
        return replace(count(), count(), next);
    }

    /** A node with the entries from {@code from} up to {@code to}. */
    Node slice(int from, int to) {
        int part = to - from == count() ? length : HEADER_BYTES + lengthOf(from, to);
        Node result = flat(to - from, part, changed == null ? null : new Link[to - from]);
        result.copy(0, HEADER_BYTES, this, from, to);
        return result;
    }

    private Node flat(int count, int encodedLength, Link[] children) {
        byte[] encoding = new byte[encodedLength];
        encoding[0] = (byte) level;
        return new Node(encoding, new int[count], children);
    }

    /** Fills a part of a new flat node, from the entry {@code at} and that offset on. Returns the offset of the next entry. */
    private int copy(int at, int offset, Node source, int from, int to) {
        int end = offset;
        for (int first = from, last = from; first < to; first = last) {
            do {
                last++;
            } while (last < to && source.adjoinsPrevious(last));
            int run = source.endOf(last - 1) - source.startOf(first);
            System.arraycopy(source.arrayOf(first), source.startOf(first), bytes, end, run);
            refer(at + first - from, source, first, last, end - source.starts[first]);
            end += run;
        }
        return end;
    }

    private boolean adjoinsPrevious(int entry) {
        return isFlat() || (starts[entry] == starts[entry - 1] + lengthOf(entry - 1) && starts[entry] != bytes.length);
    }

    /** Gives a new node these entries of {@code source}, which lie so many bytes further in its arrays. */
    private void refer(int at, Node source, int from, int to, int shift) {
        for (int i = 0; i < to - from; i++) {
            starts[at + i] = source.starts[from + i] + shift;
        }
        if (source.changed != null) {
            System.arraycopy(source.changed, from, changed, at, to - from);
        }
    }
}
