package dev.quorate.core.map;

import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;

/**
 * What stands for a map that is not empty, in a checkpoint and in a saved proof. Its encoding is the id, the size (8) and the bytes (8).
 *
 * @param size the number of entries
 * @param bytes the length of all keys and values
 */
public record MapRoot(NodeId node, long size, long bytes) {
    public static final int BYTES = NodeId.BYTES + 2 * Long.BYTES;

    /** Takes the next {@value #BYTES} bytes. */
    public static MapRoot read(ByteBuffer in) {
        return new MapRoot(NodeId.read(in), in.getLong(), in.getLong());
    }

    public Bytes encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES);
        node.write(out);
        return Bytes.wrap(out.putLong(size).putLong(bytes).array());
    }
}
