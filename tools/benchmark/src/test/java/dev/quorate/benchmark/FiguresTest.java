package dev.quorate.benchmark;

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

/** The programs that docs/reference/benchmarks.md names, at the smallest size. */
@Tag("long")
@Isolated
class FiguresTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(classes = {GatewayFigures.class, FirmFigures.class, SignerFigures.class})
    void aComparisonEndsWithItsRatio(Class<?> program) throws Exception {
        Process run = Programs.java(program, List.of("-Dtimers=10000"), directory.toString(), "1", "1")
                .redirectErrorStream(true)
                .start();
        String printed = new String(run.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(run.waitFor()).as(printed).isZero();
        assertThat(printed).containsPattern("mean [0-9.]*[1-9]");
    }
}
