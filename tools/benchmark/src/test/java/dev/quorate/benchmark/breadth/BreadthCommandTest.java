package dev.quorate.benchmark.breadth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.benchmark.Mistakes;
import dev.quorate.benchmark.postgres.PostgresServers;
import dev.quorate.testing.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@EnabledOnOs(OS.LINUX)
class BreadthCommandTest {
    @TempDir
    private Path stores;

    @Test
    @Tag("long")
    void eachPartIsCompared() throws Exception {
        assumeTrue(PostgresServers.installed().isPresent(), "postgresql is not installed");
        // Under root, the servers run as another user.
        Files.setPosixFilePermissions(stores, PosixFilePermissions.fromString("rwx--x--x"));
        String[] options = {"--rows=12000", "--warmup=0", "--seconds=0", "--rounds=3", "--heap=256"};
        Process process = Programs.java(BreadthCommand.class, List.of("-Djava.io.tmpdir=" + stores), options)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(process.waitFor()).as(output).isZero();
        assertThat(output.lines()
                        .filter(line -> line.matches(".*\\|( +[0-9.]+){3} \\+- [0-9.]+ \\|.*\\|( +[1-9]\\d*){2}")))
                .as(output)
                .hasSize(17);
        assertThat(output).contains("load 12,000 rows", "delete 1,200 rows", BreadthCommand.VERDICT);
        assertThat(stores).isEmptyDirectory();
    }

    @Test
    void allPartsRunByDefault() {
        String names = new CommandLine(new BreadthCommand())
                .getCommandSpec()
                .findOption("--parts")
                .defaultValue();

        assertThat(Arrays.stream(names.split(",", -1)).map(Part::named)).containsExactly(Part.values());
    }

    @ParameterizedTest
    @CsvSource({
        "--parts=scan, gateway-json",
        "--rows=999, --rows",
        "--rounds=0, --rounds",
        "--heap=1, --heap",
        "--postgres=missing, package postgresql"
    })
    void aMistakeIsNamed(String option, String message) {
        assertThat(Mistakes.of(new BreadthCommand(), option)).contains(message);
    }
}
