package dev.quorate.sample.kv.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class ReplicaProcessTest {
    @Test
    void theScriptStartsReplicasWithTheSameOptions() throws IOException {
        assertThat(Files.readString(Path.of("kv")))
                .contains("options=(" + String.join(" ", ReplicaProcess.FULL_SPEED) + ")");
    }
}
