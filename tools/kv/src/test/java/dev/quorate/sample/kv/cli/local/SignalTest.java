package dev.quorate.sample.kv.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The signals with which a replica's process is paused. */
@DisabledOnOs(OS.WINDOWS)
class SignalTest {
    @Test
    void aSignalArrivesOrItsFailureIsReported() throws Exception {
        Process process = new ProcessBuilder("cat").start();
        try {
            assertThatThrownBy(() -> ReplicaProcess.signal("UNKNOWN", process.pid()))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("cannot send SIGUNKNOWN to process " + process.pid());
            ReplicaProcess.signal("KILL", process.pid());
            assertThat(process.waitFor()).isEqualTo(128 + 9);
        } finally {
            process.destroyForcibly();
        }
    }
}
