package dev.quorate.project;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.ports.Ports;
import dev.quorate.testing.Programs;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The starter's script {@code cluster}, with real replicas. */
@Tag("long")
class StarterScriptTest {
    private static final int PROBES_OFFSET = 100;

    @TempDir
    private Path dir;

    private Process script;

    @AfterEach
    void stop() throws InterruptedException {
        if (script != null) {
            script.descendants().forEach(ProcessHandle::destroyForcibly);
            script.destroyForcibly().waitFor();
        }
    }

    @ParameterizedTest
    @CsvSource({"pbft, 4, false", "minbft, 3, false", "minbft, 3, true"})
    void theScriptInvitesACallOnlyWhenTheClusterIsReady(String protocol, int replicas, boolean isKilled)
            throws Exception {
        int port = basePort(replicas);
        install();
        ProcessBuilder command = shell("exec ./cluster data " + protocol);
        command.environment().put("BASE_PORT", "" + port);
        script = command.redirectError(ProcessBuilder.Redirect.INHERIT).start();

        BufferedReader output = script.inputReader(UTF_8);
        assertThat(output.lines().anyMatch("To book a seat:"::equals))
                .as("invited")
                .isTrue();
        boolean isAnyReady = false;
        for (int id = 0; id < replicas; id++) {
            isAnyReady |= Daemon.probe(port + PROBES_OFFSET + id, "/ready").isPresent();
        }
        assertThat(isAnyReady).as("ready").isTrue();
        assertThat(Programs.run(shell(output.readLine()))).contains("ann has 12A");

        List<ProcessHandle> running = script.children()
                .filter(child -> child.info().command().orElse("").endsWith("java"))
                .toList();
        if (isKilled) {
            script.destroyForcibly();
            running.forEach(replica -> replica.onExit().join());
        } else {
            script.destroy();
        }
        script.waitFor();
        assertThat(running).hasSize(replicas).noneMatch(ProcessHandle::isAlive);
    }

    /** Maven would need an installed Quorate. So a stand-in for {@code mvn} supplies a jar that refers to this build's classes. */
    private void install() throws IOException {
        for (String file : List.of("cluster", "java.options")) {
            Files.copy(Sources.ROOT.resolve("starter").resolve(file), dir.resolve(file));
        }
        Files.copy(StarterJar.build(dir), dir.resolve("built.jar"));
        Path maven =
                Files.writeString(dir.resolve("mvn"), "#!/bin/sh\nmkdir -p target && cp built.jar target/seats.jar\n");
        assertThat(maven.toFile().setExecutable(true)).isTrue();
    }

    private ProcessBuilder shell(String command) {
        ProcessBuilder shell = new ProcessBuilder("bash", "-c", command).directory(dir.toFile());
        shell.environment()
                .put(
                        "PATH",
                        String.join(
                                File.pathSeparator,
                                dir.toString(),
                                Path.of(Programs.JAVA).getParent().toString(),
                                System.getenv("PATH")));
        return shell;
    }

    private static int basePort(int replicas) {
        while (true) {
            List<Integer> own = Ports.next(PROBES_OFFSET + 3 * replicas);
            for (int base : own) {
                if (IntStream.range(base, base + replicas)
                        .allMatch(port -> own.contains(port) && own.contains(port + PROBES_OFFSET))) {
                    return base;
                }
            }
        }
    }
}
