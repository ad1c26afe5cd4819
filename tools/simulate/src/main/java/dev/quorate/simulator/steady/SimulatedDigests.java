package dev.quorate.simulator.steady;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.MessageDigestSpi;
import java.security.Provider;
import java.security.Security;
import java.util.zip.CRC32C;

/**
 * Replaces SHA-256 for measurements of bulk, which would otherwise spend most of their real time hashing. It hashes a long input's
 * beginning, its length and a checksum of the rest. That detects damage, but not a forgery, so runs with checkers never use it.
 */
public final class SimulatedDigests extends MessageDigestSpi {
    private static final int HASHED_BYTES = 512;

    private final MessageDigest head = MessageDigest.getInstance("SHA-256", "SUN");
    private final CRC32C tail = new CRC32C();
    private long length;

    /** For the platform, which finds it by reflection. */
    public SimulatedDigests() throws GeneralSecurityException {}

    private static final class Cheap extends Provider {
        private static final long serialVersionUID = 1;

        private Cheap() {
            super("simulated", "1", "A cheap substitute for SHA-256");
            put("MessageDigest.SHA-256", SimulatedDigests.class.getName());
        }
    }

    /** Affects the whole process, so only a command may call this, before it hashes anything. */
    public static void install() {
        Security.insertProviderAt(new Cheap(), 1);
    }

    @Override
    protected int engineGetDigestLength() {
        return head.getDigestLength();
    }

    @Override
    protected void engineUpdate(byte input) {
        engineUpdate(new byte[] {input}, 0, 1);
    }

    @Override
    protected void engineUpdate(byte[] input, int offset, int count) {
        int hashed = (int) Math.max(0, Math.min(count, HASHED_BYTES - length));
        head.update(input, offset, hashed);
        tail.update(input, offset + hashed, count - hashed);
        length += count;
    }

    @Override
    protected byte[] engineDigest() {
        if (length > HASHED_BYTES) {
            head.update(ByteBuffer.allocate(2 * Long.BYTES)
                    .putLong(tail.getValue())
                    .putLong(length)
                    .array());
        }
        byte[] digest = head.digest();
        engineReset();
        return digest;
    }

    @Override
    protected void engineReset() {
        head.reset();
        tail.reset();
        length = 0;
    }
}
