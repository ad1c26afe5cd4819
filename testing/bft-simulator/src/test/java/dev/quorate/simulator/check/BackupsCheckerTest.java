package dev.quorate.simulator.check;

import static dev.quorate.simulator.check.Observations.completed;
import static dev.quorate.simulator.check.Observations.executed;
import static dev.quorate.simulator.check.Observations.request;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.backup.BackupHead;
import dev.quorate.core.backup.BackupWriter;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.observation.Violation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Judges the backup of a cluster that has executed nothing. */
final class BackupsCheckerTest {
    private static final ClusterConfig CONFIG = Members.create(
                    new Seed(0), Protocol.PBFT, SimulatedSignatures.NAME, 4, 1, Limits.defaults())
            .config();

    private final BackupsChecker checker = new BackupsChecker();

    private static byte[] file() throws IOException {
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        new BackupWriter(file, new BackupHead(CONFIG, List.of(), StableCertificate.INITIAL, new TreeMap<>()))
                .finish(SequenceNumber.ZERO);
        return file.toByteArray();
    }

    private Optional<String> flawOf(byte[] file) {
        return checker.judge(file, CONFIG, checker.acknowledged()).map(Violation::explanation);
    }

    @Test
    void aBackupMayLackAnOperationOnlyUntilItIsAcknowledged() throws IOException {
        checker.observe(executed(0, 1, request(0, 1)));
        assertThat(flawOf(file())).isEmpty();

        checker.observe(completed(request(0, 1)));
        assertThat(flawOf(file()).orElseThrow()).contains("was acknowledged before it began");
    }

    @Test
    void aBackupHasToVerify() throws IOException {
        assertThat(flawOf(Arrays.copyOf(file(), 100)).orElseThrow()).contains("does not verify");
    }
}
