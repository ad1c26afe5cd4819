package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts start Java in a locale in which it can decode any argument. */
@EnabledOnOs(OS.LINUX)
class ScriptLocaleTest {
    @TempDir
    private Path temporary;

    @ParameterizedTest
    @ValueSource(strings = {"bft-sample-kv/kv", "tools/simulate/simulate"})
    void aLocaleThatIsNotInstalledIsReplaced(String script) throws IOException, InterruptedException {
        Path out = temporary.resolve("out");
        ProcessBuilder command = new ProcessBuilder("bash", builtCopyOf(script).toString())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile());
        command.environment().keySet().removeIf(name -> name.startsWith("LC_"));
        command.environment().put("LANG", "xx_XX.UTF-8");
        command.environment().put("JAVA_HOME", jdkThatPrintsItsCharset().toString());

        int exitCode = command.start().waitFor();

        assertThat(Files.readAllLines(out)).containsExactly("UTF-8");
        assertThat(exitCode).isZero();
    }

    /** The copy finds a jar and no sources, so it does not start Maven. */
    private Path builtCopyOf(String script) throws IOException {
        Path copy = temporary.resolve(script);
        Path target = Files.createDirectories(copy.resolveSibling("target"));
        Files.createFile(target.resolve(copy.getFileName() + ".jar"));
        Files.createFile(target.resolve(copy.getFileName() + ".stamp"));
        Files.copy(
                Sources.ROOT.resolve("tools/launcher.sh"),
                Files.createDirectories(temporary.resolve("tools")).resolve("launcher.sh"));
        return Files.copy(Sources.ROOT.resolve(script), copy);
    }

    private Path jdkThatPrintsItsCharset() throws IOException {
        Path home = temporary.resolve("jdk");
        Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\nexec locale charmap\n");
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        return home;
    }
}
