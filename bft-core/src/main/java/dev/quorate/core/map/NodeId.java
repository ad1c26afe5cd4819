package dev.quorate.core.map;

import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The name of a node: the position at which it last changed (8 bytes), its length (4; the highest bit says that it has children),
 * and its SHA-256 (32). The position comes first, so that an engine receives new nodes nearly in the order of their keys. The
 * length lets a replica bound a node before it asks for it.
 */
public final class NodeId implements Comparable<NodeId> {
    public static final int BYTES = Long.BYTES + Integer.BYTES + Digest.LENGTH;

    private static final int LENGTH_AT = Long.BYTES;
    private static final int DIGEST_AT = LENGTH_AT + Integer.BYTES;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] bytes;

    private NodeId(byte[] bytes) {
        this.bytes = bytes;
    }

    static NodeId of(SequenceNumber changedAt, Bytes content, boolean hasChildren) {
        return new NodeId(ByteBuffer.allocate(BYTES)
                .putLong(changedAt.value())
                .putInt(content.length() | (hasChildren ? Integer.MIN_VALUE : 0))
                .put(Digest.sha256(content).toArray())
                .array());
    }

    /** Takes the next {@value #BYTES} bytes. */
    static NodeId read(ByteBuffer in) {
        byte[] bytes = new byte[BYTES];
        in.get(bytes);
        return new NodeId(bytes);
    }

    static NodeId read(byte[] source, int offset) {
        return new NodeId(Arrays.copyOfRange(source, offset, offset + BYTES));
    }

    /** Splits what {@link #join} wrote. Throws {@link IllegalArgumentException} if an id is cut short. */
    public static List<NodeId> split(Bytes joined) {
        if (joined.length() % BYTES != 0) {
            throw new IllegalArgumentException("node ids of " + joined.length() + " bytes");
        }
        List<NodeId> ids = new ArrayList<>();
        for (ByteBuffer in = joined.unsafeBuffer(); in.hasRemaining(); ) {
            ids.add(read(in));
        }
        return ids;
    }

    public static Bytes join(List<NodeId> ids) {
        ByteBuffer out = ByteBuffer.allocate(ids.size() * BYTES);
        ids.forEach(id -> id.write(out));
        return Bytes.wrap(out.array());
    }

    void write(ByteBuffer out) {
        out.put(bytes);
    }

    /** The length of the node in bytes; never negative. */
    public int length() {
        return (int) INT.get(bytes, LENGTH_AT) & Integer.MAX_VALUE;
    }

    boolean hasChildren() {
        return bytes[LENGTH_AT] < 0;
    }

    /** Whether {@code content} is this node. */
    public boolean matches(Bytes content) {
        return content.length() == length()
                && Arrays.equals(bytes, DIGEST_AT, BYTES, Digest.sha256(content).toArray(), 0, Digest.LENGTH);
    }

    @Override
    public int compareTo(NodeId that) {
        return Arrays.compareUnsigned(bytes, that.bytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof NodeId that && Arrays.equals(bytes, that.bytes);
    }

    @Override
    public int hashCode() {
        return (int) INT.get(bytes, DIGEST_AT);
    }

    @Override
    public String toString() {
        return "node " + Bytes.wrap(bytes, DIGEST_AT, 4).toHex() + " of position "
                + ByteBuffer.wrap(bytes).getLong();
    }
}
