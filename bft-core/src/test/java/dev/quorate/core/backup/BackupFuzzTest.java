package dev.quorate.core.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Backup;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.Protocol;
import dev.quorate.core.proof.Prover;
import dev.quorate.crypto.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whatever happens to a file, the reader refuses it with a cause, or returns the true state. It throws nothing else. */
class BackupFuzzTest {
    private static final List<RecordKind> KINDS = List.of(RecordKind.values());
    private static final byte[] EDGES = {0, 1, 0x7f, (byte) 0x80, (byte) 0xff, '9', '-', '\n', '[', '&'};

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void someFiles(Protocol protocol) throws IOException {
        fuzz(protocol, 0, 60);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void manyFiles(Protocol protocol) throws IOException {
        fuzz(protocol, 60, 5_000);
    }

    private static void fuzz(Protocol protocol, int firstSeed, int endSeed) throws IOException {
        Prover cluster = SignedState.cluster(protocol, 4);
        Trust trust = Trust.in(cluster.config());
        byte[] file = SignedState.small(cluster.retune().renew()).file();
        Backup original = verify(file, trust);
        for (int seed = firstSeed; seed < endSeed; seed++) {
            Random random = new Random(31L * seed * seed + seed);
            byte[] damaged = damage(file, random);
            if (!Arrays.equals(damaged, file)) {
                assertThatThrownBy(() -> verify(damaged, trust), "seed %d", seed)
                        .isInstanceOf(InvalidBackupException.class);
            }
            assertTrueOrRefused(forge(file, random), trust, original, "seed " + seed);
        }
    }

    private static Backup verify(byte[] file, Trust trust) throws IOException {
        return BackupReader.verify(new ByteArrayInputStream(file), trust);
    }

    /** A forger can change comments, addresses, handovers and service files. */
    private static void assertTrueOrRefused(byte[] file, Trust trust, Backup original, String seed) throws IOException {
        Backup read;
        try {
            read = verify(file, trust);
        } catch (InvalidBackupException e) {
            assertThat(e.getMessage()).as(seed).matches("[ -~]+");
            return;
        } catch (RuntimeException e) {
            throw new AssertionError(seed, e);
        }
        assertThat(read.position()).as(seed).isEqualTo(original.position());
        assertThat(read.entries()).as(seed).isEqualTo(original.entries());
        if (read.isConfigProven()) {
            assertThat(read.config().fingerprint())
                    .as(seed)
                    .isEqualTo(original.config().fingerprint());
        }
    }

    /** Changes records, and mends the checksums. */
    private static byte[] forge(byte[] file, Random random) throws IOException {
        Forger forger = new Forger(file);
        List<Forger.Entry> records = forger.records;
        for (int changes = 1 + random.nextInt(2); changes > 0; changes--) {
            int index = random.nextInt(records.size());
            Bytes content = records.get(index).content();
            switch (random.nextInt(10)) {
                case 0 -> records.remove(index);
                case 1 -> records.add(random.nextInt(records.size() + 1), records.get(index));
                case 2 -> Collections.swap(records, index, random.nextInt(records.size()));
                case 3 ->
                    records.add(
                            random.nextInt(records.size() + 1),
                            new Forger.Entry(KINDS.get(random.nextInt(KINDS.size())), content));
                case 4 -> records.add(new Forger.Entry(RecordKind.TAIL, content));
                default -> forger.replace(index, Bytes.wrap(damage(content.toArray(), random)));
            }
        }
        return forger.file();
    }

    private static byte[] damage(byte[] whole, Random random) {
        if (whole.length == 0) {
            return EDGES.clone();
        }
        byte[] bytes = whole.clone();
        int at = random.nextInt(bytes.length);
        int length = Math.min(1 + random.nextInt(64), bytes.length - at);
        switch (random.nextInt(6)) {
            case 0 -> bytes = Arrays.copyOf(bytes, at);
            case 1 -> bytes = Arrays.copyOf(bytes, bytes.length + length);
            case 2 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
            case 3 -> bytes[at] = EDGES[random.nextInt(EDGES.length)];
            case 4 -> System.arraycopy(whole, random.nextInt(whole.length - length + 1), bytes, at, length);
            default -> {
                bytes = Arrays.copyOf(whole, whole.length - length);
                System.arraycopy(whole, at + length, bytes, at, whole.length - at - length);
            }
        }
        return bytes;
    }
}
