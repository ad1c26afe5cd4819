package dev.quorate.transport.channel;

import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.InvalidKeyException;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.Signer;
import dev.quorate.crypto.custody.ExternalSigner;
import dev.quorate.crypto.files.KeyFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1UTCTime;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;

/**
 * A member's key in the form that TLS needs: a JDK private key and a self-signed certificate.
 *
 * <p>The certificate is only a container for the public key, and nothing else in it is trusted: its name is constant
 * and it never expires. The TLS handshake proves possession of the private key.
 *
 * @param privateKey the key for the JDK's TLS
 * @param certificate holds the matching public key
 */
public record KeyCertificate(PrivateKey privateKey, X509Certificate certificate) {
    /** The prefix of every DER-encoded Ed25519 public key (RFC 8410); the 32 bytes of the key follow. */
    private static final byte[] SPKI_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

    private static final int KEY_BYTES = 32;
    /**
     * The JDK's own key provider. The JDK's TLS rejects keys from other providers, such as Bouncy Castle, which an
     * application may have put first.
     */
    private static final String KEYS = "SunEC";

    private static final AlgorithmIdentifier ED25519 = new AlgorithmIdentifier(new ASN1ObjectIdentifier("1.3.101.112"));
    private static final X500Name NAME = new X500Name("CN=quorate");
    private static final Time ALWAYS = time(BERTags.UTC_TIME, "700101000000Z");

    /** "No well-defined expiration date" (RFC 5280, section 4.1.2.5). */
    private static final Time NEVER = time(BERTags.GENERALIZED_TIME, "99991231235959Z");

    /**
     * The certificate of an identity.
     *
     * @param signatureScheme the cluster's scheme, which must use Ed25519 keys
     * @throws ConfigException if the identity has no usable Ed25519 key
     */
    public static KeyCertificate of(Identity identity, String signatureScheme) {
        try {
            SignatureScheme scheme = SignatureScheme.named(signatureScheme);
            byte[] key = scheme.publicKey(identity.key()).encoded().toArray();
            Signer signer = scheme.signer(identity.key());
            if (signer instanceof ExternalSigner external) {
                // No peer checks the certificate's signature, and a replica must be able to start before its signer.
                return new KeyCertificate(
                        new SignerKey(external), certificate(key, content -> new byte[scheme.signatureLength()]));
            }
            byte[] pkcs8 = KeyFiles.toPkcs8(identity.key());
            PrivateKey privateKey =
                    KeyFactory.getInstance("Ed25519", KEYS).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            Arrays.fill(pkcs8, (byte) 0);
            return new KeyCertificate(privateKey, certificate(key, signer::sign));
        } catch (GeneralSecurityException | IOException | InvalidKeyException | IllegalArgumentException e) {
            throw new ConfigException("channels need an Ed25519 key: " + e.getMessage(), e);
        }
    }

    private static X509Certificate certificate(byte[] key, UnaryOperator<byte[]> signature)
            throws GeneralSecurityException, IOException {
        byte[] spki = Arrays.copyOf(SPKI_PREFIX, SPKI_PREFIX.length + KEY_BYTES);
        System.arraycopy(key, 0, spki, SPKI_PREFIX.length, KEY_BYTES);
        V3TBSCertificateGenerator fields = new V3TBSCertificateGenerator();
        fields.setSerialNumber(new ASN1Integer(1));
        fields.setSignature(ED25519);
        fields.setIssuer(NAME);
        fields.setStartDate(ALWAYS);
        fields.setEndDate(NEVER);
        fields.setSubject(NAME);
        fields.setSubjectPublicKeyInfo(SubjectPublicKeyInfo.getInstance(spki));
        TBSCertificate content = fields.generateTBSCertificate();
        // These bytes start with an ASN.1 tag, unlike any protocol message.
        DERBitString signed = new DERBitString(signature.apply(content.getEncoded(ASN1Encoding.DER)));
        byte[] encoded = new DERSequence(new ASN1Encodable[] {content, ED25519, signed}).getEncoded();
        X509Certificate certificate = (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
        return new PlatformCertificate(
                certificate, KeyFactory.getInstance("Ed25519", KEYS).generatePublic(new X509EncodedKeySpec(spki)));
    }

    /**
     * Builds a time from its DER encoding, because Bouncy Castle would load Java's locale data to format a date, which
     * slows every start.
     */
    private static Time time(int tag, String digits) {
        byte[] der = ("" + (char) tag + (char) digits.length() + digits).getBytes(StandardCharsets.US_ASCII);
        return new Time(tag == BERTags.UTC_TIME ? ASN1UTCTime.getInstance(der) : ASN1GeneralizedTime.getInstance(der));
    }

    /** The raw Ed25519 key that a certificate holds; empty if it holds a key of another kind. */
    static Optional<Bytes> ed25519Key(Certificate certificate) {
        byte[] spki = certificate.getPublicKey().getEncoded();
        if (spki == null
                || spki.length != SPKI_PREFIX.length + KEY_BYTES
                || !Arrays.equals(spki, 0, SPKI_PREFIX.length, SPKI_PREFIX, 0, SPKI_PREFIX.length)) {
            return Optional.empty();
        }
        return Optional.of(Bytes.wrap(Arrays.copyOfRange(spki, SPKI_PREFIX.length, spki.length)));
    }
}
