package dev.quorate.usig.tpm;

import static dev.quorate.usig.tpm.AuditedRead.CERTIFIED;
import static dev.quorate.usig.tpm.AuditedRead.COUNTER;
import static dev.quorate.usig.tpm.AuditedRead.SESSIONS;
import static dev.quorate.usig.tpm.AuditedRead.SLOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Root makes seeded random moves between the reads of its audits. */
class RandomRootTest {
    private static final long SEED = 1;
    private static final int FEW_MOVES = 1_000;
    private static final int MANY_MOVES = 20_000;

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource(Mode.class)
    @Tag("long")
    void aShortWalkGivesNoCounterToTwoMessages(Mode mode) throws IOException {
        assertThat(walk(mode, CERTIFIED, FEW_MOVES).values())
                .hasSizeGreaterThan(3)
                .allMatch(messages -> messages.size() == 1);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Mode.class)
    void aLongWalkGivesNoCounterToTwoMessages(Mode mode) throws IOException {
        assertThat(walk(mode, CERTIFIED, MANY_MOVES).values())
                .hasSizeGreaterThan(50)
                .allMatch(messages -> messages.size() == 1);
    }

    static Stream<List<AuditedRead>> fewerReads() {
        return Stream.of(
                List.of(SESSIONS, SLOT, COUNTER),
                List.of(COUNTER, COUNTER, SLOT, COUNTER),
                List.of(COUNTER, COUNTER, SESSIONS, SLOT));
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("fewerReads")
    void aLongWalkFoolsAVerifierWithFewerReads(List<AuditedRead> reads) throws IOException {
        assertThat(walk(Mode.DURABLE, reads, MANY_MOVES).values()).anyMatch(messages -> messages.size() > 1);
    }

    /** The messages that were accepted for each counter. The walk ends early once a counter has two. */
    private Map<Long, Set<Digest>> walk(Mode mode, List<AuditedRead> reads, int moves) throws IOException {
        try (Root root = new Root(folder, mode, reads)) {
            Walk walk = new Walk(root);
            for (int move = 0; move < moves && !walk.hasCheated; move++) {
                Digest message = Digest.sha256(new Out().u32(move).toArray());
                long now = root.counter();
                Root.may(() -> walk.move(now, message));
            }
            return walk.accepted;
        }
    }

    private static final class Walk {
        private static final int MAX_SAVED = 3;

        final Map<Long, Set<Digest>> accepted = new HashMap<>();
        boolean hasCheated;

        private final Root root;
        private final TpmVerifier verifier;
        private final Random random = new Random(SEED);
        private final Deque<byte[]> savedPermits = new ArrayDeque<>();
        private int nextRead;
        private long audited;
        private byte[] slot;

        Walk(Root root) {
            this.root = root;
            verifier = root.verifier();
        }

        void move(long now, Digest message) throws IOException {
            long near = now + random.nextInt(3) - 1;
            int kind = random.nextInt(1000);
            if (kind < 650) {
                read(now);
            } else if (kind < 700) {
                root.advance(now + 1, message);
            } else if (kind < 850) {
                root.write(near, message);
            } else if (kind < 870) {
                root.increment();
            } else if (kind < 975) {
                usePermits(near, message);
            } else if (kind < 982) {
                root.redefine(root.slot(near), root.layout().definition(root.slot(near)));
            } else if (kind < 987) {
                int counter = root.layout().counter();
                root.redefine(counter, root.layout().definition(counter));
                root.increment();
            } else if (kind < 998) {
                root.shutdown(random.nextBoolean());
            } else {
                restart();
            }
        }

        private void read(long now) throws IOException {
            int at = nextRead;
            nextRead = 0; // A refusal ends the audit.
            if (at == 0) {
                audited = now + (random.nextInt(4) == 0 ? 1 : 0);
            }
            AuditedRead read = root.reads.get(at);
            byte[] answer = root.read(read, audited, at == 0 ? Root.AUDIT_RESET : 0);
            if (read == SLOT) {
                slot = answer;
            }
            nextRead = (at + 1) % root.reads.size();
            if (nextRead == 0 && audited > 0) {
                Digest message = Digest.of(Arrays.copyOfRange(slot, slot.length - Digest.LENGTH, slot.length));
                if (verifier.verify(message, new UniqueIdentifier(0, audited, Bytes.wrap(root.sign())))) {
                    accepted.computeIfAbsent(audited, counter -> new HashSet<>())
                            .add(message);
                    hasCheated = accepted.get(audited).size() > 1;
                }
            }
        }

        private void usePermits(long near, Digest message) throws IOException {
            int kind = random.nextInt(8);
            if (kind < 2 && savedPermits.size() < MAX_SAVED) {
                savedPermits.add(root.save(root.permit(near)));
            } else if (kind == 2 && !savedPermits.isEmpty()) {
                // A saved context has the session's handle after its sequence number.
                root.tpm.flushContext(ByteBuffer.wrap(savedPermits.element()).getInt(Long.BYTES));
            } else if (!savedPermits.isEmpty()) {
                root.write(root.load(savedPermits.remove()), near, message);
            }
        }

        private void restart() throws IOException {
            if (random.nextBoolean()) {
                root.shutdown(random.nextBoolean());
            }
            root.resume();
            root.startAudit();
            nextRead = 0;
        }
    }
}
