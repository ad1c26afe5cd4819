package dev.quorate.crypto;

import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A secret that two members derive from their key pairs, and nobody else knows. It lets one authenticate a message to
 * the other, at a hundredth of the cost of a signature. A tag proves nothing to a third party, since either member
 * could have made it. Thread-safe.
 */
public final class SharedKey {
    /** The length of a tag. */
    public static final int TAG_BYTES = 16;

    private static final String ALGORITHM = "HmacSHA256";
    // A Mac belongs to one thread; creating one costs more than using it.
    private static final ThreadLocal<Mac> MAC = ThreadLocal.withInitial(() -> {
        try {
            return Mac.getInstance(ALGORITHM);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has " + ALGORITHM, e);
        }
    });

    private final SecretKeySpec key;

    /** @param secret uniformly distributed, and used for nothing else */
    public SharedKey(Digest secret) {
        this.key = new SecretKeySpec(secret.toArray(), ALGORITHM);
    }

    /** Returns a tag that proves to the other member that this key's owner vouches for {@code content}. */
    public byte[] tag(Digest content) {
        return Arrays.copyOf(mac(content), TAG_BYTES);
    }

    /** Returns whether the tag at {@code index} in a sequence of tags is the one for {@code content}; runs in constant time. */
    public boolean verify(Digest content, Bytes tags, int index) {
        byte[] right = mac(content);
        int difference = 0;
        for (int i = 0; i < TAG_BYTES; i++) {
            difference |= right[i] ^ tags.at(index * TAG_BYTES + i);
        }
        return difference == 0;
    }

    private byte[] mac(Digest content) {
        Mac mac = MAC.get();
        try {
            mac.init(key);
        } catch (InvalidKeyException e) {
            throw new IllegalStateException("HMAC takes any key", e);
        }
        return mac.doFinal(content.toBytes().unsafeArray());
    }
}
