package dev.quorate.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands that docs/reference/benchmarks.md names, at the smallest size. */
@Tag("long")
@Isolated
class TurnsTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"features --timers=10000", "signers"})
    void aComparisonEndsWithItsRatio(String command) throws Exception {
        Process run = Programs.java(
                        CompareCommand.class,
                        List.of("-Djava.io.tmpdir=" + directory),
                        (command + " --rounds=1 --seconds=1").split(" "))
                .redirectErrorStream(true)
                .start();
        String printed = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(run.waitFor()).as(printed).isZero();
        assertThat(printed).containsPattern("mean [0-9.]*[1-9]");
    }
}
