package dev.quorate.crypto.corretto;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.PrivateKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SharedKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.SignatureVerifier;
import dev.quorate.crypto.Signer;
import dev.quorate.crypto.custody.ExternalSigner;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/**
 * Ed25519 in native code, which signs in a third and verifies in half of the time of the default scheme. The default scheme uses
 * it through {@link CorrettoAccelerator}. A configuration may also name it. Then every replica and every client needs this
 * module, and Linux on x86-64.
 *
 * <p>Private keys are those of the default scheme, so key files are the same for both. This class only signs and verifies.
 */
public final class Ed25519Corretto implements SignatureScheme {
    /** The scheme's name in a cluster's configuration. */
    public static final String NAME = "ed25519-accp";

    private static final String ALGORITHM = "EdDSA";
    /** What comes before the 32 bytes of a key in its standard encodings: RFC 8410. */
    private static final byte[] PUBLIC_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

    private static final byte[] PRIVATE_PREFIX = HexFormat.of().parseHex("302e020100300506032b657004220420");

    /** The library takes no longer messages. Bouncy Castle signs and verifies those. */
    private static final int MAX_MESSAGE_BYTES = 1 << 20;

    private final SignatureScheme keys = SignatureScheme.named(SignatureScheme.DEFAULT);

    /** Returns the reason why the library cannot run on this machine, or empty if it can. */
    public static Optional<String> obstacle() {
        Throwable cause = AmazonCorrettoCryptoProvider.INSTANCE.getLoadingError();
        return Optional.ofNullable(cause).map(Throwable::toString);
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int signatureLength() {
        return keys.signatureLength();
    }

    @Override
    public PrivateKey generate(SecureRandom random) {
        return keys.generate(random);
    }

    @Override
    public PublicKey publicKey(PrivateKey key) throws InvalidKeyException {
        return new PublicKey(NAME, keys.publicKey(key).encoded());
    }

    @Override
    public Signer signer(PrivateKey key) throws InvalidKeyException {
        Optional<ExternalKey> external = ExternalKey.in(key);
        if (external.isPresent()) {
            return ExternalSigner.of(external.get(), this);
        }
        PublicKey publicKey = publicKey(key);
        java.security.PrivateKey secret = decode(
                factory -> factory.generatePrivate(new PKCS8EncodedKeySpec(concat(PRIVATE_PREFIX, key.encoded()))));
        Engines engines = new Engines();
        return new Signer() {
            @Override
            public PublicKey publicKey() {
                return publicKey;
            }

            @Override
            public byte[] sign(byte[] message) {
                if (message.length > MAX_MESSAGE_BYTES) {
                    byte[] signature = new byte[signatureLength()];
                    Ed25519.sign(key.encoded().unsafeArray(), 0, message, 0, message.length, signature, 0);
                    return signature;
                }
                try {
                    Signature engine = engines.take();
                    engine.initSign(secret);
                    engine.update(message);
                    byte[] signature = engine.sign();
                    engines.giveBack(engine, message.length);
                    return signature;
                } catch (GeneralSecurityException e) {
                    throw new IllegalStateException("a checked key has to sign", e);
                }
            }
        };
    }

    @Override
    public SignatureVerifier verifier(PublicKey key) throws InvalidKeyException {
        keys.verifier(usual(key));
        java.security.PublicKey decoded =
                decode(factory -> factory.generatePublic(new X509EncodedKeySpec(concat(PUBLIC_PREFIX, key.encoded()))));
        Engines engines = new Engines();
        return new SignatureVerifier() {
            @Override
            public PublicKey publicKey() {
                return key;
            }

            @Override
            public boolean verify(byte[] message, byte[] signature) {
                if (signature.length != signatureLength()) {
                    return false;
                } else if (message.length > MAX_MESSAGE_BYTES) {
                    return Ed25519.verify(signature, 0, key.encoded().unsafeArray(), 0, message, 0, message.length);
                }
                try {
                    Signature engine = engines.take();
                    engine.initVerify(decoded);
                    engine.update(message);
                    boolean isValid = engine.verify(signature);
                    engines.giveBack(engine, message.length);
                    return isValid;
                } catch (SignatureException e) {
                    return false;
                } catch (GeneralSecurityException e) {
                    throw new IllegalStateException("a checked key has to verify", e);
                }
            }
        };
    }

    @Override
    public Optional<SharedKey> sharedKey(PrivateKey own, PublicKey other) throws InvalidKeyException {
        return keys.sharedKey(own, usual(other));
    }

    private static PublicKey usual(PublicKey key) throws InvalidKeyException {
        if (!key.scheme().equals(NAME)) {
            throw new InvalidKeyException("a key of " + key.scheme() + " is not one of " + NAME);
        }
        return new PublicKey(DEFAULT, key.encoded());
    }

    private static byte[] concat(byte[] prefix, Bytes key) {
        return ByteBuffer.allocate(prefix.length + key.length())
                .put(prefix)
                .put(key.toArray())
                .array();
    }

    private interface Decoding<K> {
        K by(KeyFactory factory) throws GeneralSecurityException;
    }

    private static <K> K decode(Decoding<K> decoding) throws InvalidKeyException {
        requireLibrary();
        try {
            return decoding.by(keyFactory());
        } catch (GeneralSecurityException e) {
            throw new InvalidKeyException("not a valid Ed25519 key: " + e.getMessage());
        }
    }

    /** The library has none unless a system property asks for it. It takes the platform's keys, but not Bouncy Castle's. */
    private static KeyFactory keyFactory() throws GeneralSecurityException {
        return KeyFactory.getInstance(ALGORITHM, "SunEC");
    }

    /** Those of one key. An engine serves one thread at a time, and decodes a key again whenever it gets another. */
    private static final class Engines {
        /** An engine keeps a buffer as large as its longest message, and there may be thousands of keys. */
        private static final int MAX_KEPT_BYTES = 2048;

        private final AtomicReference<Signature> idle = new AtomicReference<>();

        Signature take() throws GeneralSecurityException {
            Signature engine = idle.getAndSet(null);
            return engine != null ? engine : Signature.getInstance(ALGORITHM, AmazonCorrettoCryptoProvider.INSTANCE);
        }

        void giveBack(Signature engine, int messageBytes) {
            if (messageBytes <= MAX_KEPT_BYTES) {
                idle.set(engine);
            }
        }
    }

    private static void requireLibrary() throws InvalidKeyException {
        Optional<String> obstacle = obstacle();
        if (obstacle.isPresent()) {
            throw new InvalidKeyException(NAME + " needs a native library that does not run on this machine ("
                    + System.getProperty("os.name") + ", " + System.getProperty("os.arch") + "): " + obstacle.get());
        }
    }
}
