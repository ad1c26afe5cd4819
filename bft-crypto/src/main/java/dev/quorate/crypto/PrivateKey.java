package dev.quorate.crypto;

/**
 * A secret key as the raw bytes of its scheme. Its string form omits the secret.
 *
 * @param scheme the name of the {@link SignatureScheme} that it belongs to
 * @param encoded the scheme's own encoding, for Ed25519 the 32-byte seed of RFC 8032, or the text of an {@link ExternalKey}
 */
public record PrivateKey(String scheme, Bytes encoded) {
    @Override
    public String toString() {
        return scheme + " private key";
    }
}
