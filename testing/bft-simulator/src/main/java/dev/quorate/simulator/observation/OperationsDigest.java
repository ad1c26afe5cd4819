package dev.quorate.simulator.observation;

import dev.quorate.core.Operation;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.List;

/** The digest in {@link Observation.Executed}: over client and bytes of each operation, unambiguously, in order. */
public final class OperationsDigest {
    private OperationsDigest() {}

    /** The digest of these operations; their sequence numbers are not part of it. */
    public static Digest of(List<Operation> operations) {
        byte[][] parts = new byte[2 * operations.size()][];
        for (int i = 0; i < operations.size(); i++) {
            byte[] content = operations.get(i).asSent().unsafeArray();
            parts[2 * i] = ByteBuffer.allocate(2 * Integer.BYTES)
                    .putInt(operations.get(i).client().value())
                    .putInt(content.length)
                    .array();
            parts[2 * i + 1] = content;
        }
        return Digest.sha256(parts);
    }
}
