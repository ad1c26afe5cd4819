package dev.quorate.usig.tpm;

import static dev.quorate.usig.tpm.Root.A;
import static dev.quorate.usig.tpm.Root.B;
import static dev.quorate.usig.tpm.Root.may;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.usig.CertifiedBytes;
import dev.quorate.usig.tpm.Tpm.Auth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What the argument expects the TPM itself to refuse, and the limit of that. */
@ParameterizedClass
@EnumSource(Mode.class)
class FrozenSlotTest {
    @Parameter
    Mode mode;

    private Root root;

    @BeforeEach
    void startTpm(@TempDir Path folder) throws IOException {
        root = new Root(folder, mode, AuditedRead.CERTIFIED);
    }

    @AfterEach
    void stopTpm() throws IOException {
        if (root != null) {
            root.close();
        }
    }

    private void assertOnlyAIsAccepted() {
        assertThat(root.acceptedBy(new TpmVerifier(root.identity))).containsExactly(A);
    }

    @Test
    void noAuthorizationWritesAFrozenSlot() throws IOException {
        root.beHonest();
        assertThat(may(() -> root.permit(1))).isFalse();
        int other = root.permit(2);
        assertThat(may(() -> root.write(other, 1, B))).isFalse();
        Out data = new Out().sized(CertifiedBytes.of(0, 1, B)).u16(0);
        for (int by : List.of(root.slot(1), Spec.TPM_RH_OWNER, Root.PLATFORM)) {
            List<Integer> handles = List.of(by, root.slot(1));
            assertThat(may(() -> root.tpm.run(Command.NV_WRITE, handles, List.of(Auth.PASSWORD), data)))
                    .isFalse();
        }
        root.certify();
        assertOnlyAIsAccepted();
    }

    @Test
    void aSlotThatIsDefinedAgainStaysUnwritten() throws IOException {
        root.beHonest();
        root.redefine(root.slot(1), root.layout().definition(root.slot(1)));
        assertThat(may(() -> root.write(1, B))).isFalse();
        assertThat(may(root::certify)).isFalse();
    }

    @Test
    void aCounterThatIsDefinedAgainContinuesHigher() throws IOException {
        root.beHonest();
        Commands.nvUndefineSpace(root.tpm, root.layout().counter());
        root.powerCycle();
        Commands.nvDefineSpace(root.tpm, root.layout().definition(root.layout().counter()));
        root.increment();
        assertThat(root.counter()).isGreaterThan(1);
    }

    @Test
    void aPowerLossBringsBackNeitherAnOlderCounterNorAnOlderSlot() throws IOException {
        root.write(1, B);
        root.shutdown(false);
        root.beHonest();
        root.powerCycle();
        assertThat(root.counter()).isPositive();
        assertThat(may(() -> root.read(AuditedRead.SLOT, 1, 0))).isEqualTo(mode == Mode.DURABLE);
        root.tryToOverwrite();
        assertOnlyAIsAccepted();
    }

    @Test
    void aFlushedPermitDoesNotLoad() throws IOException {
        loadFlushedPermitWithin(300);
    }

    /** The TPM remembers only the low 8 or 16 bits of a saved session's sequence number. */
    @Test
    @Tag("long")
    void aFlushedPermitDoesNotLoadWhenItsNumberComesRound() throws IOException {
        loadFlushedPermitWithin(66_000);
    }

    private void loadFlushedPermitWithin(int saves) throws IOException {
        int permit = root.permit(1);
        byte[] kept = root.save(permit);
        root.tpm.flushContext(permit);
        assertThat(may(() -> root.load(kept))).isFalse();
        int decoy = Commands.startAuthSession(root.tpm, Spec.TPM_SE_POLICY);
        assertThat(decoy).isEqualTo(permit);
        for (int i = 0; i < saves; i++) {
            byte[] saved = root.save(decoy);
            if (saved[Long.BYTES - 1] == kept[Long.BYTES - 1]) {
                assertThat(may(() -> root.load(kept))).isFalse();
            }
            root.load(saved);
        }
    }

    /** Returns a saved permit, which the TPM has in its suspended state and no longer counts. */
    private byte[] auditWhileAPermitIsHidden() throws IOException {
        int permit = root.permit(1);
        byte[] kept = root.save(permit);
        root.advance(1, A);
        root.shutdown(true);
        root.tpm.flushContext(permit);
        root.audit(0, root.reads.size());
        return kept;
    }

    @Test
    void aHiddenPermitComesBackIfTheAuditIsLost() throws IOException {
        byte[] kept = auditWhileAPermitIsHidden();
        assertThat(root.resume()).isTrue();
        root.write(root.load(kept), 1, B);
        assertThat(may(root::sign)).isFalse();
    }

    @Test
    void signingTheAuditEndsAHiddenPermit() throws IOException {
        byte[] kept = auditWhileAPermitIsHidden();
        root.certificates.add(root.sign());
        assertOnlyAIsAccepted();
        assertThat(root.resume()).isFalse();
        assertThat(may(() -> root.load(kept))).isFalse();
    }

    @Test
    void savingTheAuditEndsAHiddenPermit() throws IOException {
        byte[] kept = auditWhileAPermitIsHidden();
        root.save(root.audit);
        assertThat(root.resume()).isFalse();
        assertThat(may(() -> root.load(kept))).isFalse();
    }

    @Test
    void restoringAVirtualTpmGetsTwoMessagesAccepted() throws IOException {
        root.shutdown(false);
        byte[] snapshot = Files.readAllBytes(root.stateFile());
        root.beHonest();
        root.swtpm.kill();
        Files.write(root.stateFile(), snapshot);
        root.powerCycle();
        root.advance(1, B);
        root.certify();
        assertThat(root.acceptedBy(new TpmVerifier(root.identity))).containsExactly(A, B);
    }
}
