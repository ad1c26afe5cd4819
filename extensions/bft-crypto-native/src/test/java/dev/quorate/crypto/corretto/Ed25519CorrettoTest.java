package dev.quorate.crypto.corretto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.SignatureVerifier;
import dev.quorate.crypto.Signer;
import dev.quorate.crypto.plugin.Ed25519Accelerator;
import dev.quorate.crypto.plugin.Plugins;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.Security;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class Ed25519CorrettoTest {
    private static final SignatureScheme USUAL = SignatureScheme.named(SignatureScheme.DEFAULT);
    private static final byte[] MESSAGE = {1, 2, 3};
    /** Of the large group of points: RFC 8032, section 5.1. */
    private static final BigInteger ORDER =
            BigInteger.ONE.shiftLeft(252).add(new BigInteger("27742317777372353535851937790883648493"));

    private final SignatureScheme scheme = SignatureScheme.named(Ed25519Corretto.NAME);
    private final PrivateKey key = scheme.generate(new SecureRandom());

    @BeforeEach
    void requireLibrary() {
        assumeTrue(
                Ed25519Corretto.obstacle().isEmpty(),
                () -> "the native library does not run here: "
                        + Ed25519Corretto.obstacle().orElseThrow());
    }

    /** A request of the default {@code maxOperationBytes} is longer than the library takes. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 63, 64, 127, 128, 2048, 2049, 1 << 20, (1 << 20) + 1, 10 << 20})
    void signsAsBouncyCastleDoes(int length) throws Exception {
        byte[] message = new byte[length];
        byte[] expected = new byte[scheme.signatureLength()];
        Ed25519.sign(key.encoded().toArray(), 0, message, 0, length, expected, 0);

        assertThat(scheme.signer(key).sign(message)).isEqualTo(expected);
        assertThat(verifier().verify(message, expected)).isTrue();
        assertThat(verifier().verify(new byte[length + 1], expected)).isFalse();
    }

    @Test
    void worksInAnApplicationThatPutsBouncyCastleFirst() throws Exception {
        Security.insertProviderAt(new BouncyCastleProvider(), 1);
        try {
            assertThat(verifier().verify(MESSAGE, scheme.signer(key).sign(MESSAGE)))
                    .isTrue();
        } finally {
            Security.removeProvider(BouncyCastleProvider.PROVIDER_NAME);
        }
    }

    @Test
    void theDefaultSchemeFindsIt() {
        assertThat(Plugins.of(Ed25519Accelerator.class)).singleElement().isInstanceOf(CorrettoAccelerator.class);
    }

    @Test
    void itLoadsWithoutAnyOption() {
        assertThat(new CorrettoAccelerator().load()).isPresent();
    }

    @Test
    void everyFlippedBitSpoilsASignature() throws Exception {
        byte[] signature = scheme.signer(key).sign(MESSAGE);
        for (int bit = 0; bit < 8 * signature.length; bit++) {
            byte[] flipped = signature.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(verifier().verify(MESSAGE, flipped)).as("bit %d", bit).isFalse();
        }
        assertThat(verifier().verify(new byte[0], signature)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 63, 65, 128})
    void aSignatureOfAnotherLengthIsNone(int length) throws Exception {
        byte[] signature = Arrays.copyOf(scheme.signer(key).sign(MESSAGE), length);
        assertThat(verifier().verify(MESSAGE, signature)).isFalse();
    }

    @Test
    void refusesKeysOfOtherSchemesAndThoseThatTheUsualOneRefuses() {
        Bytes smallOrder = Bytes.fromHex("0100000000000000000000000000000000000000000000000000000000000000");

        assertThatThrownBy(() -> scheme.verifier(new PublicKey(scheme.name(), smallOrder)))
                .isInstanceOf(InvalidKeyException.class);
        assertThatThrownBy(() -> scheme.verifier(USUAL.publicKey(key)))
                .isInstanceOf(InvalidKeyException.class)
                .hasMessageContaining(USUAL.name());
    }

    /**
     * Implementations disagree about signatures that only a faulty signer makes. If a new version of the library fails here, it
     * must not verify under the old name. If it accepts what Bouncy Castle refuses, it must not be an accelerator either.
     */
    @ParameterizedTest(name = "R is {0}")
    @CsvSource({
        "zero,             0100000000000000000000000000000000000000000000000000000000000000, true,  true",
        "of order 2,       ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f, false, true",
        "of order 4,       0000000000000000000000000000000000000000000000000000000000000000, false, true",
        "of order 8,       26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05, false, true",
        "zero with a sign, 0100000000000000000000000000000000000000000000000000000000000080, false, false",
        "zero as p+1,      eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f, false, false",
        "both of these,    eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff, false, false",
        "of order 4 as p,  edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f, false, false"
    })
    void judgesCraftedSignaturesAsEver(String name, String encodedR, boolean accepted, boolean byBouncyCastle)
            throws Exception {
        byte[] r = HexFormat.of().parseHex(encodedR);
        byte[] scalar = Arrays.copyOf(sha512(key.encoded().toArray()), 32);
        scalar[0] &= (byte) 0xf8;
        scalar[31] = (byte) ((scalar[31] & 0x7f) | 0x40);
        BigInteger k = littleEndian(sha512(r, scheme.publicKey(key).encoded().toArray(), MESSAGE));
        byte[] s = reversed(k.multiply(littleEndian(scalar)).mod(ORDER).toByteArray());
        byte[] signature = Arrays.copyOf(r, 64);
        System.arraycopy(s, 0, signature, 32, Math.min(32, s.length));

        byte[] publicKey = scheme.publicKey(key).encoded().toArray();
        assertThat(Ed25519.verify(signature, 0, publicKey, 0, MESSAGE, 0, MESSAGE.length))
                .isEqualTo(byBouncyCastle);
        assertThat(verifier().verify(MESSAGE, signature)).as(name).isEqualTo(accepted);
    }

    @Test
    void refusesEverySThatIsNotReduced() throws Exception {
        byte[] signature = scheme.signer(key).sign(MESSAGE);
        BigInteger reduced = littleEndian(Arrays.copyOfRange(signature, 32, 64));

        for (BigInteger s = reduced.add(ORDER); s.bitLength() <= 256; s = s.add(ORDER)) {
            System.arraycopy(reversed(s.toByteArray()), 0, signature, 32, 32);
            assertThat(verifier().verify(MESSAGE, signature)).isFalse();
        }
    }

    @Test
    void twoOwnersShareASecret() throws Exception {
        PrivateKey other = scheme.generate(new SecureRandom());
        var ones = scheme.sharedKey(key, scheme.publicKey(other)).orElseThrow();
        var others = scheme.sharedKey(other, scheme.publicKey(key)).orElseThrow();

        assertThat(ones.tag(Digest.sha256(MESSAGE))).isEqualTo(others.tag(Digest.sha256(MESSAGE)));
    }

    @Test
    void oneSignerAndOneVerifierServeManyThreads() throws Exception {
        Signer signer = scheme.signer(key);
        SignatureVerifier verifier = verifier();
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            List<Callable<Boolean>> work = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                byte[] message = {(byte) i, (byte) (i >> 8)};
                work.add(() -> verifier.verify(message, signer.sign(message))
                        && !verifier.verify(message, signer.sign(MESSAGE)));
            }
            for (Future<Boolean> result : threads.invokeAll(work)) {
                assertThat(result.get()).isTrue();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    private static byte[] sha512(byte[]... parts) throws NoSuchAlgorithmException {
        MessageDigest digest = MessageDigest.getInstance("SHA-512");
        for (byte[] part : parts) {
            digest.update(part);
        }
        return digest.digest();
    }

    private static BigInteger littleEndian(byte[] number) {
        return new BigInteger(1, reversed(number));
    }

    private static byte[] reversed(byte[] bytes) {
        byte[] reversed = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            reversed[i] = bytes[bytes.length - 1 - i];
        }
        return reversed;
    }

    private SignatureVerifier verifier() throws InvalidKeyException {
        return scheme.verifier(scheme.publicKey(key));
    }
}
