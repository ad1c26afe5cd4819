package dev.quorate.usig.tpm;

import static dev.quorate.usig.tpm.AuditedRead.CERTIFIED;
import static dev.quorate.usig.tpm.AuditedRead.COUNTER;
import static dev.quorate.usig.tpm.AuditedRead.SESSIONS;
import static dev.quorate.usig.tpm.AuditedRead.SLOT;
import static dev.quorate.usig.tpm.Root.A;
import static dev.quorate.usig.tpm.Root.B;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each audited read is needed: an attempt that the real verifier refuses succeeds if that read is left out. */
class AuditedReadsTest {
    private interface Attempt {
        void run(Root root) throws IOException;
    }

    @TempDir
    Path folder;

    private void assertFoolsOnly(List<AuditedRead> fewer, List<Mode> modes, Attempt attempt) throws IOException {
        for (Mode mode : modes) {
            try (Root root = new Root(folder.resolve(mode.setting()), mode, CERTIFIED)) {
                attempt.run(root);
                assertThat(root.acceptedBy(new TpmVerifier(root.identity))).containsExactly(A);
            }
        }
        try (Root root = new Root(folder.resolve("fewer"), Mode.DURABLE, fewer)) {
            attempt.run(root);
            assertThat(root.acceptedBy(root.verifier())).containsExactly(A, B);
        }
    }

    private void assertFoolsOnly(List<AuditedRead> fewer, Attempt attempt) throws IOException {
        assertFoolsOnly(fewer, List.of(Mode.values()), attempt);
    }

    @Test
    void theFirstReadRefusesAnAuditOfTheOpenSlot() throws IOException {
        assertFoolsOnly(List.of(SESSIONS, SLOT, COUNTER), root -> {
            int last = root.reads.size() - 1;
            root.write(1, B);
            root.audit(0, last);
            root.advance(1, A);
            root.finish(last);
            root.certify();
        });
    }

    @Test
    void theSecondReadRefusesAnEncryptedFirstRead() throws IOException {
        assertFoolsOnly(List.of(COUNTER, SESSIONS, SLOT, COUNTER), List.of(Mode.DURABLE), root -> {
            long real = root.identity.base();
            long ciphertext;
            do {
                ciphertext = ByteBuffer.wrap(root.read(COUNTER, 1, Root.AUDIT_RESET | Root.ENCRYPT))
                        .getLong();
            } while (ciphertext <= real || ((ciphertext ^ real) & 1) == 0);
            root.identity = new TpmIdentity(0, root.layout(), ciphertext - 1);

            int count = root.reads.indexOf(SESSIONS);
            int last = root.reads.size() - 1;
            for (int i = 1; i < count; i++) {
                root.read(COUNTER, 1, Root.ENCRYPT);
            }
            root.write(1, B);
            root.audit(count, last);
            raiseCounter(root, real, ciphertext - 1);
            root.advance(1, A);
            root.finish(last);
            root.certify();
        });
    }

    /** Stands in for the increments from one value to the other, by editing the state of the suspended TPM. */
    private static void raiseCounter(Root root, long from, long to) throws IOException {
        byte[] audit = root.save(root.audit);
        root.shutdown(true);
        root.swtpm.kill();
        byte[] state = Files.readAllBytes(root.stateFile());
        String text = latin1(state);
        int index =
                text.indexOf(latin1(new Out().bytes(root.layout().key().name()).sha256()));
        int value = text.indexOf(latin1(new Out().u32(Long.BYTES).u64(from).toArray()), index);
        assertThat(Math.min(index, value))
                .as("the counter's place in swtpm's state")
                .isPositive();
        ByteBuffer.wrap(state).putLong(value + Integer.BYTES, to);
        Files.write(root.stateFile(), state);
        assertThat(root.resume()).isTrue();
        root.load(audit);
    }

    private static String latin1(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    @Test
    void theCountOfSessionsRefusesAKeptPermit() throws IOException {
        assertFoolsOnly(List.of(COUNTER, COUNTER, SLOT, COUNTER), root -> {
            int kept = root.permit(1);
            root.advance(1, B);
            root.certify();
            root.write(kept, 1, A);
            root.certify();
        });
    }

    @Test
    void theCountOfSessionsRefusesAPermitThatIsSavedOutsideTheTpm() throws IOException {
        assertFoolsOnly(List.of(COUNTER, COUNTER, SLOT, COUNTER), root -> {
            byte[] kept = root.save(root.permit(1));
            root.advance(1, B);
            root.certify();
            root.write(root.load(kept), 1, A);
            root.certify();
        });
    }

    @Test
    void theLastReadRefusesAnAuditThatOutlastsTheNextIncrement() throws IOException {
        assertFoolsOnly(List.of(COUNTER, COUNTER, SESSIONS, SLOT), root -> {
            int slot = root.reads.indexOf(SLOT);
            root.beHonest();
            root.audit(0, slot);
            root.increment();
            root.write(1, B);
            root.finish(slot);
        });
    }
}
