package dev.quorate.usig.tpm;

import static dev.quorate.usig.tpm.Spec.TPMA_NV_AUTHREAD;
import static dev.quorate.usig.tpm.Spec.TPMA_NV_AUTHWRITE;
import static dev.quorate.usig.tpm.Spec.TPMA_NV_NO_DA;
import static dev.quorate.usig.tpm.Spec.TPM_ALG_SHA256;
import static dev.quorate.usig.tpm.Spec.TPM_HT_LOADED_SESSION;
import static dev.quorate.usig.tpm.Spec.TPM_HT_TRANSIENT;
import static dev.quorate.usig.tpm.Spec.TPM_RH_ENDORSEMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.testing.Swtpm;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigEnrolment;
import dev.quorate.usig.UsigEnrolment.Challenge;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Enrolment on a software TPM, whose EK is not persistent. */
class TpmEnrolmentTest {
    private static final Digest CARD = Digest.sha256(new byte[] {1});
    /** More than one command can read. */
    private static final int INDEX_BYTES = 1600;

    private static final int CHUNK_BYTES = 400;

    private final TpmUsigProvider provider = new TpmUsigProvider();
    private final UsigEnrolment enrolment = provider.enrolment().orElseThrow();
    private final Maker maker = new Maker();

    @TempDir
    private Path temporary;

    private Swtpm swtpm;
    private UsigContext context;
    private UsigIdentity identity;

    TpmEnrolmentTest() throws Exception {}

    @BeforeEach
    void makeUsig() throws IOException {
        swtpm = Swtpm.start(temporary.resolve("tpm"));
        context = new UsigContext(swtpm.nameIn(temporary.resolve("usig")));
        identity = provider.init(context, 0);
    }

    @AfterEach
    void stop() throws IOException {
        if (swtpm != null) {
            swtpm.close();
        }
    }

    /** Does what a maker does, and returns the EK. The intermediate spans two indices. */
    private PublicKey certify(EkType type) throws Exception {
        try (Tpm tpm = Tpms.ofThisMachine().connect(swtpm.socket())) {
            Commands.Primary made = Commands.createPrimary(
                    tpm, TPM_RH_ENDORSEMENT, type.template(Bytes.EMPTY).toArray());
            PublicKey ek = publicKey(type, Bytes.wrap(made.publicArea().rest()));
            byte[] intermediate = maker.intermediate.getEncoded();
            store(tpm, type.certificateIndex(), Arrays.copyOf(maker.certify(ek).getEncoded(), INDEX_BYTES));
            store(tpm, Endorsement.FIRST_CHAIN_INDEX, Arrays.copyOf(intermediate, 100));
            store(tpm, Endorsement.FIRST_CHAIN_INDEX + 1, Arrays.copyOfRange(intermediate, 100, INDEX_BYTES));
            return ek;
        }
    }

    private static PublicKey publicKey(EkType type, Bytes area) throws Exception {
        if (type == EkType.RSA_2048) {
            BigInteger modulus = new BigInteger(1, area.last(256).toArray());
            return KeyFactory.getInstance("RSA")
                    .generatePublic(new RSAPublicKeySpec(modulus, RSAKeyGenParameterSpec.F4));
        }
        ECPoint point = new ECPoint(
                new BigInteger(1, area.last(66).toArray(), 0, 32),
                new BigInteger(1, area.last(32).toArray()));
        return KeyFactory.getInstance("EC")
                .generatePublic(new ECPublicKeySpec(point, softwareKey().getParams()));
    }

    private static ECPublicKey softwareKey() throws Exception {
        return (ECPublicKey) Maker.newKey("secp256r1").getPublic();
    }

    private static void store(Tpm tpm, int index, byte[] content) throws IOException {
        int attributes = TPMA_NV_AUTHWRITE | TPMA_NV_AUTHREAD | TPMA_NV_NO_DA;
        Commands.nvDefineSpace(
                tpm,
                new Out()
                        .u32(index)
                        .u16(TPM_ALG_SHA256)
                        .u32(attributes)
                        .empty()
                        .u16(content.length)
                        .toArray());
        for (int offset = 0; offset < content.length; offset += CHUNK_BYTES) {
            Bytes chunk = Bytes.wrap(content, offset, Math.min(CHUNK_BYTES, content.length - offset));
            Out parameters = new Out().sized(chunk.toArray()).u16(offset);
            tpm.run(Command.NV_WRITE, List.of(index, index), List.of(Tpm.Auth.PASSWORD), parameters);
        }
    }

    private Challenge challenge(UsigIdentity claimed, Bytes evidence) {
        return enrolment.challenge(claimed, evidence, CARD, List.of(maker.root), List.of());
    }

    private Bytes answer(Bytes challenge) throws IOException {
        return enrolment.answer(context, identity, CARD, challenge);
    }

    private void assertNoAnswer(Bytes challenge) throws IOException {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> answer(challenge))
                .withMessageContaining("the TPM cannot answer this challenge");
        assertNothingLoaded();
    }

    private void assertNothingLoaded() throws IOException {
        try (Tpm tpm = Tpms.ofThisMachine().connect(swtpm.socket())) {
            assertThat(tpm.handles(TPM_HT_TRANSIENT)).isEmpty();
            assertThat(tpm.handles(TPM_HT_LOADED_SESSION)).isEmpty();
        }
    }

    @ParameterizedTest
    @EnumSource(EkType.class)
    void theTpmAnswersForItsOwnKeyWhileTheUsigIsOpen(EkType type) throws Exception {
        certify(type);
        Challenge challenge = challenge(identity, enrolment.evidence(context));

        try (Usig usig = provider.open(context, Optional.empty())) {
            usig.createUi(CARD);
            assertThat(answer(challenge.message())).isEqualTo(challenge.expectedAnswer());
            assertThat(usig.createUi(CARD).counter()).isEqualTo(2);
        }
        assertNothingLoaded();
    }

    @Test
    void anAnswerFitsOneChallengeAndOneCard() throws Exception {
        certify(EkType.ECC_P256);
        Challenge first = challenge(identity, enrolment.evidence(context));
        Challenge second = challenge(identity, enrolment.evidence(context));

        assertThat(answer(first.message())).isNotEqualTo(second.expectedAnswer());
        assertThat(enrolment.answer(context, identity, Digest.sha256(new byte[] {2}), first.message()))
                .isNotEqualTo(first.expectedAnswer());
    }

    @Test
    void anAnswerIsNotTheSecret() throws Exception {
        byte[] secret = new byte[Digest.LENGTH];
        byte[] name = TpmIdentity.of(identity).layout().key().name();
        byte[] credential = Credential.make(certify(EkType.ECC_P256), name, secret, new SecureRandom());

        assertThat(answer(Bytes.wrap(credential))).isNotEqualTo(Bytes.wrap(secret));
    }

    @Test
    void neitherTpmAnswersForAKeyInAnotherTpm() throws Exception {
        certify(EkType.ECC_P256);
        try (Swtpm other = Swtpm.start(temporary.resolve("tpm-2"))) {
            UsigContext elsewhere = new UsigContext(other.nameIn(temporary.resolve("other")));
            UsigIdentity foreign = provider.init(elsewhere, 0);
            Bytes challenge = challenge(foreign, enrolment.evidence(context)).message();

            assertNoAnswer(challenge);
            assertThat(enrolment.evidence(elsewhere)).isEqualTo(Bytes.EMPTY);
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> enrolment.answer(elsewhere, foreign, CARD, challenge));
        }
    }

    @Test
    void theTpmDoesNotAnswerForASoftwareKey() throws Exception {
        certify(EkType.ECC_P256);
        TpmIdentity own = TpmIdentity.of(identity);
        ECPoint point = softwareKey().getW();
        Out xy = new Out()
                .bytes(Credential.coordinate(point.getAffineX()))
                .bytes(Credential.coordinate(point.getAffineY()));
        Layout layout = new Layout(
                new SigningKey(Bytes.wrap(xy.toArray())),
                own.layout().mode(),
                own.layout().counter());
        UsigIdentity forged = new TpmIdentity(0, layout, own.base()).encode();

        assertNoAnswer(challenge(forged, enrolment.evidence(context)).message());
    }

    @Test
    void aDamagedChallengeIsRefused() throws Exception {
        certify(EkType.ECC_P256);
        byte[] challenge =
                challenge(identity, enrolment.evidence(context)).message().toArray();

        assertNoAnswer(Bytes.EMPTY);
        assertNoAnswer(Bytes.wrap(Arrays.copyOf(challenge, challenge.length + 1)));
        challenge[challenge.length - 1] ^= 1;
        assertNoAnswer(Bytes.wrap(challenge));
    }

    @Test
    void twoCertificatesOfOneEkNameOneDevice() throws Exception {
        PublicKey ek = certify(EkType.ECC_P256);

        assertThat(enrolment.device(enrolment.evidence(context)))
                .isEqualTo(enrolment.device(Maker.evidence(new Maker().certify(ek))))
                .isNotEqualTo(enrolment.device(Maker.evidence(maker.certify(softwareKey()))));
    }

    @Test
    void aCertificateFromTheMakersServerEnrolsOnlyItsOwnTpm() throws Exception {
        PublicKey ek;
        try (Tpm tpm = Tpms.ofThisMachine().connect(swtpm.socket())) {
            Commands.Primary made = Commands.createPrimary(
                    tpm,
                    TPM_RH_ENDORSEMENT,
                    EkType.ECC_P256.template(Bytes.EMPTY).toArray());
            ek = publicKey(EkType.ECC_P256, Bytes.wrap(made.publicArea().rest()));
        }
        assertThatThrownBy(() -> enrolment.useCertificates(context, List.of(maker.certify(softwareKey()))))
                .hasMessageContaining("not that of the endorsement key");
        assertThat(enrolment.evidence(context)).isEqualTo(Bytes.EMPTY);

        enrolment.useCertificates(context, List.of(maker.certify(ek), maker.intermediate));

        UsigEnrolment.Challenge challenge =
                enrolment.challenge(identity, enrolment.evidence(context), CARD, List.of(maker.root), List.of());
        assertThat(enrolment.answer(context, identity, CARD, challenge.message()))
                .isEqualTo(challenge.expectedAnswer());
    }

    @Test
    void evidenceInAFileOfVersion1IsStillRead() throws IOException {
        Files.copy(
                Path.of("src/test/resources/format-1/tpm-evidence"),
                context.directory().resolve("tpm-evidence"));

        assertThat(EkCertificate.of(enrolment.evidence(context)).intermediates())
                .isEmpty();
    }
}
