package dev.quorate.usig.tpm;

import static dev.quorate.usig.tpm.Root.A;
import static dev.quorate.usig.tpm.Root.B;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.CertifiedBytes;
import dev.quorate.usig.UsigVerifier;
import dev.quorate.usig.tpm.Tpm.Auth;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each check of a certificate is needed: an attempt that the real verifier refuses succeeds without that check. */
class CertificateChecksTest {
    private static final Command QUOTE = new Command("Quote", 0x158, false);
    private static final Command SIGN = new Command("Sign", 0x15D, false);
    private static final Command HASH = new Command("Hash", 0x17D, false);
    private static final int ATTEST_BYTES = TpmVerifier.CERTIFICATE_BYTES - 2 * SigningKey.NUMBER_BYTES;
    /** The offset of the content of {@code extraData}. */
    private static final int EXTRA_DATA = 44;

    private enum Check {
        FORM,
        SIGNER,
        DIGEST,
        SIGNATURE
    }

    private Root root;

    @BeforeEach
    void startTpm(@TempDir Path folder) throws IOException {
        root = new Root(folder, Mode.ORDERLY, AuditedRead.CERTIFIED);
    }

    @AfterEach
    void stopTpm() throws IOException {
        if (root != null) {
            root.close();
        }
    }

    private UsigVerifier without(Check missing) {
        TpmVerifier real = new TpmVerifier(root.identity);
        return (message, ui) -> {
            byte[] certificate = ui.certificate().toArray();
            return EnumSet.complementOf(EnumSet.of(missing)).stream().allMatch(check -> switch (check) {
                case FORM -> TpmVerifier.isSessionAudit(certificate);
                case SIGNER -> real.hasOwnersSigner(certificate);
                case DIGEST -> real.hasAuditDigest(certificate, ui.counter(), message);
                case SIGNATURE -> real.hasSignature(certificate);
            });
        };
    }

    private void assertFoolsOnly(UsigVerifier weaker) {
        assertThat(root.acceptedBy(new TpmVerifier(root.identity))).containsExactly(A);
        assertThat(root.acceptedBy(weaker)).containsExactly(A, B);
    }

    /** The honest certificate's TPMS_ATTEST, with the audit digest for B. */
    private byte[] madeUp() {
        return new Out()
                .bytes(Arrays.copyOf(root.certificates.get(0), ATTEST_BYTES - Digest.LENGTH))
                .bytes(root.verifier().auditDigest(1, B))
                .toArray();
    }

    @Test
    void theDigestRefusesTheCertificateOfAnotherMessage() throws IOException {
        root.beHonest();
        assertFoolsOnly(without(Check.DIGEST));
    }

    @Test
    void theSignatureRefusesAChangedDigest() throws IOException {
        root.beHonest();
        byte[] signature = Arrays.copyOfRange(root.certificates.get(0), ATTEST_BYTES, TpmVerifier.CERTIFICATE_BYTES);
        root.certificates.add(new Out().bytes(madeUp()).bytes(signature).toArray());
        assertFoolsOnly(without(Check.SIGNATURE));
    }

    @Test
    void theMagicNumberRefusesAMadeUpAttestation() throws IOException {
        root.beHonest();
        byte[] attest = madeUp();
        assertThatThrownBy(() -> sign(attest)).hasMessageContaining("refused TPM2_Sign");
        attest[0] = 0;
        root.certificates.add(sign(attest));
        assertFoolsOnly(without(Check.FORM));
    }

    private byte[] sign(byte[] data) throws IOException {
        Out request = new Out().sized(data).u16(Spec.TPM_ALG_SHA256).u32(Spec.TPM_RH_OWNER);
        In hashed = root.tpm.run(HASH, List.of(), List.of(), request).parameters();
        Out digestAndTicket =
                new Out().sized(hashed.sized()).u16(Spec.TPM_ALG_NULL).bytes(hashed.rest());
        return withSignature(data, runWithKey(SIGN, digestAndTicket));
    }

    @Test
    void theFormRefusesAQuoteWithTheDigestInItsExtraData() throws IOException {
        root.beHonest();
        byte[] extraData = Arrays.copyOfRange(madeUp(), EXTRA_DATA, ATTEST_BYTES);
        In quote = runWithKey(
                QUOTE, new Out().sized(extraData).u16(Spec.TPM_ALG_NULL).u32(0));
        root.certificates.add(withSignature(quote.sized(), quote));
        assertFoolsOnly(without(Check.FORM));
    }

    private In runWithKey(Command command, Out parameters) throws IOException {
        return root.tpm
                .run(command, List.of(root.key), List.of(Auth.PASSWORD), parameters)
                .parameters();
    }

    private static byte[] withSignature(byte[] data, In signature) throws IOException {
        signature.u32(); // scheme and hash
        return new Out()
                .bytes(data)
                .bytes(signature.number(SigningKey.NUMBER_BYTES))
                .bytes(signature.number(SigningKey.NUMBER_BYTES))
                .toArray();
    }

    @Test
    void theSignerRefusesAKeyThatSurvivesAClear() throws IOException {
        clearAndInstallIn(Spec.TPM_RH_ENDORSEMENT);
        TpmIdentity first = root.identity;
        root.beHonest();
        clearAndInstallIn(Spec.TPM_RH_ENDORSEMENT);
        assertThat(root.identity).as("the same key, and the counter set back").isEqualTo(first);
        root.advance(1, B);
        root.certify();

        assertThat(root.acceptedBy(new TpmVerifier(first))).isEmpty();
        assertThat(root.acceptedBy(without(Check.SIGNER))).containsExactly(A, B);
    }

    @Test
    void aKeyOfTheOwnerDoesNotSurviveAClear() throws IOException {
        clearAndInstallIn(Spec.TPM_RH_OWNER);
        SigningKey first = root.layout().key();
        clearAndInstallIn(Spec.TPM_RH_OWNER);
        assertThat(root.layout().key()).isNotEqualTo(first);
    }

    /** Always uses the same template for the key. */
    private void clearAndInstallIn(int hierarchy) throws IOException {
        root.clear();
        root.startOver();
        Commands.Primary primary = Commands.createPrimary(root.tpm, hierarchy, SigningKey.template(new byte[0]));
        Layout layout = new Layout(
                SigningKey.of(primary.publicArea()), Mode.ORDERLY, root.layout().counter());
        root.key = primary.handle();
        root.identity = new TpmIdentity(0, layout, 0);
        root.defineIndices();
        root.increment();
        root.identity = new TpmIdentity(0, layout, root.counter());
    }

    @Test
    void theNamesRefuseOrdinaryMemoryAsASlot() throws IOException {
        root.beHonest();
        replaceByMemory(root.slot(1), CertifiedBytes.of(0, 1, B));
        root.certify();
        assertFoolsOnly(believingTheTpmsNames());
    }

    @Test
    void theNamesRefuseOrdinaryMemoryAsTheCounter() throws IOException {
        root.beHonest();
        root.increment();
        root.write(1, B);
        replaceByMemory(
                root.layout().counter(), new Out().u64(root.identity.value(1)).toArray());
        root.certify();
        assertFoolsOnly(believingTheTpmsNames());
    }

    private void replaceByMemory(int index, byte[] content) throws IOException {
        root.redefine(
                index,
                new Out()
                        .u32(index)
                        .u16(Spec.TPM_ALG_SHA256)
                        .u32(Spec.TPMA_NV_AUTHREAD | Spec.TPMA_NV_AUTHWRITE | Spec.TPMA_NV_NO_DA)
                        .empty()
                        .u16(content.length)
                        .toArray());
        Commands.nvWrite(root.tpm, index, Auth.PASSWORD, content);
    }

    /** Accepts the names that the indices have now, besides the derived ones. */
    private UsigVerifier believingTheTpmsNames() throws IOException {
        Map<Integer, Bytes> names = new HashMap<>();
        for (int index : root.layout().indices()) {
            names.put(index, Commands.nameAt(root.tpm, index).orElseThrow());
        }
        TpmVerifier real = new TpmVerifier(root.identity);
        TpmVerifier other = new TpmVerifier(
                root.identity, root.reads, index -> names.get(index).toArray());
        return (message, ui) -> real.verify(message, ui) || other.verify(message, ui);
    }
}
