package dev.quorate.sample.kv.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ReplicaProcessTest {
    @Test
    void theScriptLeavesOutTheCollectorForTheSameOptions() throws IOException {
        assertThat(Files.readString(Path.of("../../bft-sample-kv/kv")))
                .contains("chosen='" + ReplicaProcess.CHOSEN_COLLECTOR + "'");
    }

    @Test
    void aUsersCollectorGoesFirstButALimitOfTheHeapChangesNothing() {
        assertThat(ReplicaProcess.fullSpeed(Map.of("JAVA_TOOL_OPTIONS", "-Xmx512m")))
                .contains("-XX:+UseG1GC")
                .allMatch(option -> option.startsWith("-X"));
        assertThat(ReplicaProcess.fullSpeed(Map.of("JDK_JAVA_OPTIONS", "-Xmx8g -XX:+UseZGC")))
                .isEmpty();
    }
}
