package dev.quorate.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;

class KeyCacheTest {
    private final KeyCache<String> cache = new KeyCache<>();

    @Test
    void anEqualKeyIsNotComputedAgain() throws InvalidKeyException {
        cache.get(key(1), key -> "first");

        assertThat(cache.get(key(1), key -> "second")).isEqualTo("first");
        assertThat(cache.get(key(2), key -> "second")).isEqualTo("second");
    }

    @Test
    void aFullCacheForgets() throws InvalidKeyException {
        for (int i = 0; i <= KeyCache.MAX_KEYS; i++) {
            cache.get(key(i), key -> "first");
        }

        assertThat(cache.get(key(0), key -> "second")).isEqualTo("second");
    }

    @Test
    void membersInOneProcessDoNotGetEachOthersSecrets() throws InvalidKeyException {
        SignatureScheme scheme = Ed25519Bc.INSTANCE;
        SecureRandom random = new SecureRandom();
        PublicKey replica = scheme.publicKey(scheme.generate(random));
        Digest content = Digest.sha256(Bytes.EMPTY);

        SharedKey one = scheme.sharedKey(scheme.generate(random), replica).orElseThrow();
        SharedKey other = scheme.sharedKey(scheme.generate(random), replica).orElseThrow();

        assertThat(one.tag(content)).isNotEqualTo(other.tag(content));
    }

    private static PublicKey key(int number) {
        return new PublicKey(
                "any", Bytes.wrap(ByteBuffer.allocate(32).putInt(number).array()));
    }
}
