package dev.quorate.crypto.corretto;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import dev.quorate.crypto.plugin.Ed25519Accelerator;
import java.security.SecureRandom;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the default scheme use native code where available, unless the system property {@code quorate.native} is {@code false}.
 *
 * <p>The library accepts a signature only if S is reduced and R is the canonical encoding of [S]B - [k]A. The default scheme
 * checks the same equation multiplied by the cofactor, which follows from it (RFC 8032, section 5.1.7).
 */
public final class CorrettoAccelerator implements Ed25519Accelerator {
    private static final Logger LOG = LoggerFactory.getLogger(CorrettoAccelerator.class);

    @Override
    public Optional<SignatureScheme> load() {
        if ("false".equalsIgnoreCase(System.getProperty("quorate.native"))) {
            return Optional.empty();
        }
        if (!System.getProperty("os.name").equals("Linux")
                || !System.getProperty("os.arch").equals("amd64")) {
            Optional<String> obstacle = Ed25519Corretto.obstacle();
            if (obstacle.isPresent()) {
                LOG.info("Signatures use no native code, because its library does not run here: {}", obstacle.get());
                return Optional.empty();
            }
        }
        if (!Boolean.getBoolean("quorate.native")
                && !lastsAsLongAsJava(AmazonCorrettoCryptoProvider.class.getClassLoader())) {
            return without(
                    "its thread would keep this application in memory after a redeployment, which -Dquorate.native=true accepts");
        }
        try {
            SignatureScheme scheme = new Ed25519Corretto();
            tryOut(scheme);
            LOG.info("Signatures use native code");
            return Optional.of(scheme);
        } catch (InvalidKeyException | RuntimeException | LinkageError e) {
            return without(e.getMessage());
        }
    }

    @SuppressWarnings("ReferenceEquality") // Class loaders have only their identity.
    private static boolean lastsAsLongAsJava(ClassLoader loader) {
        return loader == null
                || loader == ClassLoader.getSystemClassLoader()
                || loader.getClass().getName().startsWith("org.springframework.boot.loader.");
    }

    private static Optional<SignatureScheme> without(String reason) {
        LOG.warn("Signatures are slower without native code: {}. -Dquorate.native=false avoids this warning", reason);
        return Optional.empty();
    }

    private static void tryOut(SignatureScheme scheme) throws InvalidKeyException {
        Signer signer = scheme.signer(scheme.generate(new SecureRandom()));
        byte[] message = {1};
        if (!scheme.verifier(signer.publicKey()).verify(message, signer.sign(message))) {
            throw new IllegalStateException("it refuses its own signature");
        }
    }
}
