package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Date;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CertificatePolicies;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.PolicyInformation;
import org.bouncycastle.asn1.x509.PolicyQualifierInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A maker of TPMs, with a root and an intermediate certificate. All makers have the same names, but other keys. */
final class Maker {
    static final Instant FROM = Instant.parse("2020-01-01T00:00:00Z");
    static final Instant UNTIL = Instant.parse("2200-01-01T00:00:00Z");

    private static final X500Name ROOT = new X500Name("CN=Root");
    private static final X500Name ISSUER = new X500Name("CN=Issuer");

    private final KeyPair issuerKey = newKey("secp256r1");
    final X509Certificate root;
    final X509Certificate intermediate;

    /** Changes a certificate before it is signed. */
    interface Change {
        void apply(X509v3CertificateBuilder certificate) throws Exception;
    }

    Maker() throws Exception {
        KeyPair rootKey = newKey("secp256r1");
        root = sign(authority(ROOT, rootKey), rootKey);
        intermediate = sign(authority(ISSUER, issuerKey), rootKey);
    }

    static KeyPair newKey(String curve) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec(curve));
        return generator.generateKeyPair();
    }

    static Bytes evidence(X509Certificate... certificates) throws GeneralSecurityException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (X509Certificate certificate : certificates) {
            out.writeBytes(certificate.getEncoded());
        }
        return Bytes.wrap(out.toByteArray());
    }

    X509Certificate certify(PublicKey ek) throws Exception {
        return certify(ek, certificate -> {});
    }

    /** Like those of real chips, it has no subject, and its alternative name and its policy are critical. */
    X509Certificate certify(PublicKey ek, Change change) throws Exception {
        X500Name tpm = new X500Name("2.23.133.2.1=id:54455354+2.23.133.2.2=Model+2.23.133.2.3=id:0001");
        PolicyInformation policy = new PolicyInformation(
                new ASN1ObjectIdentifier("1.2.3.4"),
                new DERSequence(new PolicyQualifierInfo("https://example.org/policy")));
        int usage = ek.getAlgorithm().equals("RSA") ? KeyUsage.keyEncipherment : KeyUsage.keyAgreement;
        X509v3CertificateBuilder certificate = builder(ISSUER, new X500Name(""), ek)
                .addExtension(Extension.subjectAlternativeName, true, new GeneralNames(new GeneralName(tpm)))
                .addExtension(Extension.certificatePolicies, true, new CertificatePolicies(policy))
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                .addExtension(Extension.keyUsage, true, new KeyUsage(usage))
                .addExtension(
                        Extension.extendedKeyUsage,
                        false,
                        new ExtendedKeyUsage(KeyPurposeId.getInstance(new ASN1ObjectIdentifier("2.23.133.8.1"))));
        change.apply(certificate);
        return sign(certificate, issuerKey);
    }

    private static X509v3CertificateBuilder authority(X500Name name, KeyPair key) throws Exception {
        return builder(ROOT, name, key.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
    }

    private static X509v3CertificateBuilder builder(X500Name issuer, X500Name subject, PublicKey key) {
        return new JcaX509v3CertificateBuilder(issuer, BigInteger.ONE, Date.from(FROM), Date.from(UNTIL), subject, key);
    }

    private static X509Certificate sign(X509v3CertificateBuilder certificate, KeyPair key) throws Exception {
        return new JcaX509CertificateConverter()
                .getCertificate(
                        certificate.build(new JcaContentSignerBuilder("SHA256withECDSA").build(key.getPrivate())));
    }
}
