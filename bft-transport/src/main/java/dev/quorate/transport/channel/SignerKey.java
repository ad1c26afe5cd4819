package dev.quorate.transport.channel;

import dev.quorate.crypto.custody.ExternalSigner;
import java.io.ByteArrayOutputStream;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Security;
import java.security.SignatureSpi;

/**
 * An external key as Java's TLS needs it. TLS finds its signer only among the installed providers, so the first such key installs
 * one. That provider comes last, and accepts no other key.
 */
record SignerKey(ExternalSigner signer) implements PrivateKey {
    static {
        Security.addProvider(new SignerProvider());
    }

    @Override
    public String getAlgorithm() {
        return "EdDSA";
    }

    @Override
    public String getFormat() {
        return null;
    }

    @Override
    public byte[] getEncoded() {
        return null;
    }

    private static final class SignerProvider extends Provider {
        private static final long serialVersionUID = 1;

        /** The name differs between copies of Quorate in one JVM. */
        SignerProvider() {
            super("Quorate-" + System.identityHashCode(SignerKey.class), "1", "TLS handshakes with external keys");
            putService(new Service(this, "Signature", "Ed25519", HandshakeSignature.class.getName(), null, null) {
                @Override
                public Object newInstance(Object unused) {
                    return new HandshakeSignature();
                }

                @Override
                public boolean supportsParameter(Object key) {
                    return key instanceof SignerKey;
                }
            });
        }
    }

    @SuppressWarnings("deprecation") // Two abstract methods are deprecated.
    private static final class HandshakeSignature extends SignatureSpi {
        private final ByteArrayOutputStream transcript = new ByteArrayOutputStream();
        private ExternalSigner signer;

        @Override
        protected void engineInitSign(PrivateKey key) {
            signer = ((SignerKey) key).signer();
            transcript.reset();
        }

        @Override
        protected void engineUpdate(byte next) {
            transcript.write(next);
        }

        @Override
        protected void engineUpdate(byte[] bytes, int offset, int length) {
            transcript.write(bytes, offset, length);
        }

        @Override
        protected byte[] engineSign() {
            return signer.signHandshake(transcript.toByteArray());
        }

        @Override
        protected void engineInitVerify(PublicKey key) throws InvalidKeyException {
            throw new InvalidKeyException("this provider only signs");
        }

        @Override
        protected boolean engineVerify(byte[] signature) {
            return false;
        }

        @Override
        protected void engineSetParameter(String name, Object value) {
            throw new InvalidParameterException(name);
        }

        @Override
        protected Object engineGetParameter(String name) {
            throw new InvalidParameterException(name);
        }
    }
}
