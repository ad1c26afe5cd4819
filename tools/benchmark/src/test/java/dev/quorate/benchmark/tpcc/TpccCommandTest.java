package dev.quorate.benchmark.tpcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
@EnabledOnOs(OS.LINUX)
class TpccCommandTest {
    @TempDir
    private Path stores;

    private String run(int exitCode, String... options) throws IOException, InterruptedException {
        Process process = Programs.java(TpccCommand.class, List.of("-Djava.io.tmpdir=" + stores), options)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        assertThat(stores).isEmptyDirectory();
        return output;
    }

    static String[] smallCluster(String... more) {
        String words = "cluster --percent=1 --warmup=0 --seconds=2 --rate=10 --transactions=20 --rounds=2 --heap=256";
        return Stream.concat(Stream.of(words.split(" ", -1)), Stream.of(more)).toArray(String[]::new);
    }

    @Test
    void aloneItStatesTheCostOfEachTransaction() throws Exception {
        assertThat(run(0, "alone", "--percent=1", "--transactions=1000"))
                .containsPattern("delivery +[1-9]\\d* +[1-9]")
                .containsPattern("checkpoints, in addition +[1-9]")
                .contains(TpccCommand.VERDICT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pbft", "minbft"})
    void aClusterStatesEachLoad(String protocol) throws Exception {
        assertThat(run(0, smallCluster("--protocol=" + protocol, "--no-postgres")))
                .containsPattern("flat out +Quorate( +[0-9.]+){8}")
                .containsPattern("10/s +Quorate( +[0-9.]+){8}")
                .contains(TpccCommand.VERDICT);
    }

    @Test
    void aMistakeIsNamed() throws Exception {
        assertThat(run(2)).contains("choose 'alone' or 'cluster'");
        assertThat(run(2, "alone", "--warehouses=0")).contains("--warehouses");
        assertThat(run(2, "cluster", "--postgres=" + stores)).contains("package postgresql", "--no-postgres");
    }
}
