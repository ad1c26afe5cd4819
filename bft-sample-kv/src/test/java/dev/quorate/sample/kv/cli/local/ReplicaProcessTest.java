package dev.quorate.sample.kv.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ReplicaProcessTest {
    @Test
    void theScriptStartsReplicasWithTheSameOptions() throws IOException {
        assertThat(Files.readString(Path.of("kv")))
                .contains("options=(" + String.join(" ", ReplicaProcess.LESS_INLINING) + ")")
                .contains("options+=(" + String.join(" ", ReplicaProcess.SMALL_HEAP) + ")")
                .contains("chosen='" + ReplicaProcess.CHOSEN_HEAP + "'");
    }

    @Test
    void aUsersCollectorGoesFirstButALimitOfTheHeapChangesNothing() {
        assertThat(ReplicaProcess.fullSpeed(Map.of("JAVA_TOOL_OPTIONS", "-Xmx512m")))
                .containsAll(ReplicaProcess.SMALL_HEAP);
        assertThat(ReplicaProcess.fullSpeed(Map.of("JDK_JAVA_OPTIONS", "-Xmx8g -XX:+UseG1GC")))
                .isEqualTo(ReplicaProcess.LESS_INLINING);
    }
}
