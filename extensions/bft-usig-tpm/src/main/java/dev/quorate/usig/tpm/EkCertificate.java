package dev.quorate.usig.tpm;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UsigEnrolment;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateParsingException;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.x500.X500Principal;

/**
 * The certificate in which a TPM's maker vouches for its endorsement key (EK), as in the TCG EK Credential Profile. As evidence,
 * it is the certificate in DER, followed by the intermediate certificates that the TPM has.
 */
record EkCertificate(X509Certificate leaf, List<X509Certificate> intermediates) {
    /** Bounds the search for a chain. */
    static final int MAX_CERTIFICATES = 8;

    private static final int DER_HEADER = 4;
    private static final int KEY_ENCIPHERMENT = 2;
    private static final int KEY_AGREEMENT = 4;
    private static final int DIRECTORY_NAME = 4;
    private static final String EK_PURPOSE = "2.23.133.8.1";
    private static final Map<String, String> MANUFACTURER_OID = Map.of("2.23.133.2.1", "TPMMAKER");
    private static final Pattern MANUFACTURER = Pattern.compile("(?:^|[,+])TPMMAKER=([^,+]{1,40})");

    /** Parses evidence, and verifies nothing. */
    static EkCertificate of(Bytes evidence) {
        if (evidence.length() > UsigEnrolment.MAX_BYTES) {
            throw malformed(null);
        }
        List<Bytes> parts = split(evidence.toArray());
        if (parts.isEmpty() || parts.stream().mapToInt(Bytes::length).sum() != evidence.length()) {
            throw malformed(null);
        }
        List<X509Certificate> all = parts.stream().map(EkCertificate::parse).toList();
        return new EkCertificate(all.get(0), all.subList(1, all.size()));
    }

    /** The first certificates in DER that follow each other. Many TPMs pad them to the size of their index. */
    static List<Bytes> split(byte[] bytes) {
        List<Bytes> parts = new ArrayList<>();
        int at = 0;
        while (parts.size() < MAX_CERTIFICATES
                && bytes.length - at >= DER_HEADER
                && bytes[at] == 0x30
                && bytes[at + 1] == (byte) 0x82) {
            int length = DER_HEADER + (Byte.toUnsignedInt(bytes[at + 2]) << 8) + Byte.toUnsignedInt(bytes[at + 3]);
            if (length > bytes.length - at) {
                break;
            }
            parts.add(Bytes.wrap(bytes, at, length));
            at += length;
        }
        return parts;
    }

    private static X509Certificate parse(Bytes der) {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(der.toArray()));
        } catch (CertificateException | RuntimeException e) {
            throw malformed(e);
        }
    }

    private static IllegalArgumentException malformed(Exception cause) {
        return new IllegalArgumentException(
                "its EK certificate is malformed; ask its owner for a card from another TPM", cause);
    }

    /** Verifies the certificate, and names the TPM and the root for people. */
    String verify(List<X509Certificate> roots, List<X509Certificate> more, Instant now) {
        String maker = requireEk();
        Instant from = leaf.getNotBefore().toInstant();
        Instant until = leaf.getNotAfter().toInstant();
        if (now.isBefore(from) || now.isAfter(until)) {
            throw new IllegalArgumentException("its EK certificate is valid only from " + from + " to " + until
                    + "; check your clock, or ask its owner for a card from another TPM");
        }
        X509Certificate root = root(roots, more, now);
        return "a TPM of the maker " + maker + " with an " + EkType.of(leaf.getPublicKey())
                + " endorsement key, certified by your root "
                + root.getSubjectX500Principal().getName() + " (SHA-256 " + fingerprint(root) + ")";
    }

    /** A maker's root also certifies keys that are not EKs, and whoever has one of those could answer for any key. */
    private String requireEk() {
        String flaw;
        try {
            boolean[] usage = leaf.getKeyUsage();
            List<String> purposes = leaf.getExtendedKeyUsage();
            Optional<String> maker = maker();
            if (leaf.getBasicConstraints() >= 0) {
                flaw = "it is a CA's certificate, not a TPM's. Do not accept this card";
            } else if (usage == null || !(usage[KEY_ENCIPHERMENT] || usage[KEY_AGREEMENT])) {
                flaw = "its key is not for decrypting. Do not accept this card";
            } else if (purposes != null && !purposes.contains(EK_PURPOSE)) {
                flaw = "it names other purposes. Do not accept this card";
            } else if (maker.isEmpty()) {
                flaw =
                        "no alternative name states a TPM's maker, as the TCG's profile demands. Some virtual TPMs have such certificates,"
                                + " but nothing tells them from those of ordinary keys. Ask its owner for a card from another TPM, or use PBFT";
            } else {
                return maker.get();
            }
        } catch (CertificateParsingException | RuntimeException e) {
            // The JDK parses names late, and then throws unchecked exceptions.
            throw malformed(e);
        }
        throw new IllegalArgumentException("its certificate is not that of a TPM's endorsement key: " + flaw);
    }

    private Optional<String> maker() throws CertificateParsingException {
        Collection<List<?>> names = leaf.getSubjectAlternativeNames();
        return Stream.ofNullable(names)
                .flatMap(Collection::stream)
                .map(name -> MANUFACTURER.matcher(directoryName(name)))
                .filter(Matcher::find)
                .map(match -> match.group(1))
                .findFirst();
    }

    private static String directoryName(List<?> alternativeName) {
        return alternativeName.get(0).equals(DIRECTORY_NAME) && alternativeName.get(1) instanceof String name
                ? new X500Principal(name).getName(X500Principal.RFC2253, MANUFACTURER_OID)
                : "";
    }

    private X509Certificate root(List<X509Certificate> roots, List<X509Certificate> more, Instant now) {
        List<X509Certificate> candidates = new ArrayList<>(intermediates);
        candidates.addAll(more);
        X509CertSelector target = new X509CertSelector();
        target.setCertificate(leaf);
        try {
            PKIXBuilderParameters parameters = new PKIXBuilderParameters(
                    roots.stream().map(root -> new TrustAnchor(root, null)).collect(Collectors.toSet()), target);
            parameters.addCertStore(CertStore.getInstance("Collection", new CollectionCertStoreParameters(candidates)));
            parameters.setDate(Date.from(now));
            parameters.setRevocationEnabled(false); // That would need the network.
            parameters.setPolicyQualifiersRejected(false); // Makers put notices into critical policies.
            PKIXCertPathBuilderResult chain = (PKIXCertPathBuilderResult)
                    CertPathBuilder.getInstance("PKIX").build(parameters);
            return chain.getTrustAnchor().getTrustedCert();
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    "no valid chain leads from its EK certificate to your roots. Get the maker's root and intermediate"
                            + " certificates; if you have them, a certificate is forged or has expired. The issuer is "
                            + leaf.getIssuerX500Principal().getName(),
                    e);
        }
    }

    private static String fingerprint(X509Certificate certificate) {
        try {
            return Bytes.wrap(Digest.sha256(certificate.getEncoded()).toArray()).toHex();
        } catch (CertificateException e) {
            throw new IllegalStateException(e);
        }
    }
}
