package dev.quorate.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.testing.Programs;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@EnabledOnOs(OS.LINUX)
class CostCommandTest {
    private static final String OPTIONS = "tools/kv/" + Build.OPTIONS;

    @TempDir
    private Path checkouts;

    @TempDir
    private Path stores;

    /** A checkout that needs no build: this test's classes, with one more Java option for the replicas. */
    private Path checkout(String name, String option) throws IOException {
        Path root = checkouts.resolve(name);
        for (String file : List.of(OPTIONS, Build.JAR)) {
            Files.createDirectories(root.resolve(file).getParent());
        }
        Files.createFile(root.resolve(Build.LAUNCHER));
        Files.writeString(root.resolve(OPTIONS), Files.readString(Path.of("../..", OPTIONS)) + option);
        String libraries = Stream.of(System.getProperty("java.class.path").split(":", -1))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" "));
        WorkerProcess.writeEmptyJar(root.resolve(Build.JAR), "Class-Path", libraries);
        return root;
    }

    private Process compare(Path ours, Path theirs) throws IOException {
        return Programs.java(
                        CostCommand.class,
                        List.of("-Djava.io.tmpdir=" + stores, "-Dquorate.checkout=" + ours),
                        theirs.toString(),
                        "--protocol=minbft",
                        "--loads=1x1",
                        "--warmup-rounds=1",
                        "--rounds=6")
                .redirectErrorStream(true)
                .start();
    }

    @Test
    @Tag("long")
    void aBuildWhoseObjectsAreSeveralTimesLargerIsCostlier() throws Exception {
        Process process = compare(checkout("padded", "-XX:ObjectAlignmentInBytes=256"), checkout("plain", ""));

        String output = process.inputReader().lines().collect(Collectors.joining("\n"));

        assertThat(process.waitFor()).as(output).isEqualTo(3);
        assertThat(output).containsPattern("CPU us( +[1-9]\\d*){2} ").containsPattern("allocated bytes .* COSTLIER");
        assertThat(stores).isEmptyDirectory();
    }

    @Test
    @Tag("long")
    void anInterruptLeavesNeitherProcessesNorFiles() throws Exception {
        Path plain = checkout("plain", "");
        Process process = compare(plain, plain);
        assertThat(process.inputReader().lines().anyMatch(("starting " + plain)::equals))
                .isTrue();
        List<ProcessHandle> descendants = process.descendants().toList();

        process.destroy();

        assertThat(process.waitFor()).isEqualTo(143);
        assertThat(descendants).hasSizeGreaterThan(3).noneMatch(ProcessHandle::isAlive);
        assertThat(stores).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "src | name the root of a Quorate checkout",
                "no-such-commit | name a checkout's folder, or a commit",
                "'' | OTHER is empty",
                "../.. --loads=2x2 | choose from [1x1,",
                "../.. --loads=, | choose from [1x1,"
            })
    void aMistakeNamesAnAction(String arguments, String advice) {
        StringWriter errors = new StringWriter();
        CommandLine command =
                OneLineErrors.in(new CommandLine(new CostCommand())).setErr(new PrintWriter(errors));

        assertThat(command.execute(arguments.split(" ", -1))).isEqualTo(2);
        assertThat(errors.toString()).contains(advice);
    }
}
