package dev.quorate.usig.tpm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quorate.crypto.Bytes;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.junit.jupiter.api.Test;

/** Needs no TPM. */
class EkCertificateTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private final Maker maker = new Maker();
    private final PublicKey ek = Maker.newKey("secp256r1").getPublic();
    private final X509Certificate leaf = maker.certify(ek);
    private final Bytes evidence = Maker.evidence(leaf, maker.intermediate);

    EkCertificateTest() throws Exception {}

    private String verify(Bytes claimed, Instant now, X509Certificate... more) {
        return EkCertificate.of(claimed).verify(List.of(maker.root), List.of(more), now);
    }

    private void assertRefused(Bytes claimed, Instant now, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> verify(claimed, now))
                .withMessageContaining(reason);
    }

    @Test
    void theIntermediateMayComeFromTheTpmOrFromTheChallenger() throws Exception {
        assertThat(verify(evidence, NOW)).contains("ECC P-256", "id:54455354", "CN=Root");
        assertThat(verify(Maker.evidence(leaf), NOW, maker.intermediate)).contains("CN=Root");
        assertRefused(Maker.evidence(leaf), NOW, "The issuer is CN=Issuer");
    }

    @Test
    void aRootThatOnlyTheEvidenceNamesIsNotTrusted() throws Exception {
        Maker other = new Maker();

        assertRefused(Maker.evidence(other.certify(ek), other.intermediate, other.root), NOW, "no valid chain");
    }

    @Test
    void aCertificateIsRefusedOutsideItsTime() {
        assertRefused(evidence, Maker.UNTIL.plusSeconds(1), "is valid only from");
        assertRefused(evidence, Maker.FROM.minusSeconds(1), "is valid only from");
    }

    @Test
    void theMakersOtherCertificatesAreNotEkCertificates() throws Exception {
        List<Maker.Change> changes = List.of(
                its -> its.replaceExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature)),
                its -> its.replaceExtension(Extension.basicConstraints, true, new BasicConstraints(true)),
                its -> its.replaceExtension(
                        Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth)),
                its -> its.replaceExtension(
                        Extension.subjectAlternativeName,
                        true,
                        new GeneralNames(new GeneralName(GeneralName.dNSName, "example.org"))));
        for (Maker.Change change : changes) {
            assertRefused(Maker.evidence(maker.certify(ek, change), maker.intermediate), NOW, "is not that of a TPM's");
        }
    }

    @Test
    void aCertificateThatNamesNoMakerIsRefusedWithThatReason() throws Exception {
        X509Certificate nameless = maker.certify(
                ek,
                its -> its.replaceExtension(
                        Extension.subjectAlternativeName,
                        true,
                        new GeneralNames(new GeneralName(new X500Name("CN=Machine")))));

        assertRefused(Maker.evidence(nameless, maker.intermediate), NOW, "no alternative name states a TPM's maker");
    }

    @Test
    void otherCurvesAreRefused() throws Exception {
        X509Certificate larger = maker.certify(Maker.newKey("secp384r1").getPublic());

        assertRefused(Maker.evidence(larger, maker.intermediate), NOW, "neither RSA 2048 nor ECC P-256");
    }

    @Test
    void everyAlteredByteOfTheSignedPartIsNoticed() throws Exception {
        for (int at = 0; at < leaf.getTBSCertificate().length + 4; at++) {
            byte[] altered = evidence.toArray();
            altered[at] ^= 1;
            assertThatIllegalArgumentException().as("byte %d", at).isThrownBy(() -> verify(Bytes.wrap(altered), NOW));
        }
    }

    @Test
    void paddingIsLeftOutOfEvidence() throws Exception {
        byte[] padded = Arrays.copyOf(leaf.getEncoded(), 1600);
        Arrays.fill(padded, leaf.getEncoded().length, padded.length, (byte) 0xFF);

        assertThat(EkCertificate.split(padded)).containsExactly(Maker.evidence(leaf));
        assertRefused(Bytes.wrap(padded), NOW, "malformed");
    }

    @Test
    void evidenceIsBounded() throws Exception {
        X509Certificate[] many = new X509Certificate[EkCertificate.MAX_CERTIFICATES + 1];
        Arrays.fill(many, maker.intermediate);
        many[0] = leaf;

        assertRefused(Maker.evidence(many), NOW, "malformed");
        assertRefused(Bytes.wrap(evidence.toArray(), 0, evidence.length() - 1), NOW, "malformed");
        assertRefused(Bytes.EMPTY, NOW, "malformed");
    }
}
