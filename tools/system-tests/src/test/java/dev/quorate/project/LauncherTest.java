package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts, in a checkout as {@code mvn package} leaves it. Java prints its arguments there, and Maven only makes the jar. */
@EnabledOnOs(OS.LINUX)
class LauncherTest {
    private static final String KV = "bft-sample-kv/kv";
    private static final String SIMULATE = "tools/simulate/simulate";
    private static final String BUILDS = "building from source";

    @TempDir
    private Path root;

    @ParameterizedTest
    @ValueSource(strings = {KV, SIMULATE})
    void mavensJarsAreUsedUntilASourceChanges(String script) throws Exception {
        Path target = packaged(script);
        // A build was killed before it had written its number.
        Files.createDirectory(target.resolve(Path.of(script).getFileName() + ".lock"));
        assertThat(run(script, "--help")).doesNotContain(BUILDS).endsWith("--help");

        Files.setLastModifiedTime(
                write("bft-core/src/main/New.java", ""),
                FileTime.from(Instant.now().plusSeconds(60)));
        assertThat(run(script, "--help")).contains(BUILDS).endsWith("--help");
    }

    @Test
    void anOldCopyOfAModuleIsNotUsed() throws Exception {
        Files.writeString(packaged(KV).resolve("lib/bft-core-1.jar"), "from the local repository");

        assertThat(run(KV, "--help")).contains(BUILDS);
    }

    @Test
    void aJarOfAnotherVersionIsNotUsed() throws Exception {
        packaged(SIMULATE);
        write("tools/simulate/target/lib/bft-objects-0.jar", "");

        assertThat(run(SIMULATE, "--help")).contains(BUILDS);
    }

    @Test
    void serversGetTheOptimisingCompiler() throws Exception {
        packaged(KV);

        assertThat(run(KV, "get")).contains("TieredStopAtLevel");
        assertThat(run(KV, "gateway") + run(KV, "replica")).doesNotContain("TieredStopAtLevel");
    }

    @Test
    void aReceiptGetsTheOptimisingCompilerOnlyWithAnExport() throws Exception {
        packaged(KV);

        assertThat(run(KV, "check-receipt", "cluster.yaml", "receipt")).contains("TieredStopAtLevel");
        assertThat(run(KV, "check-receipt", "cluster.yaml", "receipt", "--journal", "copy"))
                .contains("UseSerialGC")
                .doesNotContain("TieredStopAtLevel");
    }

    @Test
    void theJarOfAnInterruptedBuildIsNotUsed() throws Exception {
        Files.setLastModifiedTime(Files.createFile(packaged(KV).resolve("kv.stamp.new")), FileTime.fromMillis(0));

        assertThat(run(KV, "demo")).contains(BUILDS);
    }

    @Test
    void aMissingArchiveIsReportedOnceAndTriedAgainForNewJars() throws Exception {
        Path target = packaged(KV);
        assertThat(run(KV, "put")).contains("made no archive").doesNotContain("SharedArchiveFile");
        assertThat(run(KV, "put")).doesNotContain("made no archive");
        assertThat(run(KV, "replica")).doesNotContain("bootclasspath");

        write("bin/java", "#!/bin/sh\ntouch '" + target + "/rehearsal/kv.jsa' 2>/dev/null\necho \"$@\"\n");
        Files.setLastModifiedTime(target.resolve("kv.jsa.key"), FileTime.fromMillis(0));

        assertThat(run(KV, "put")).contains("SharedArchiveFile");
        assertThat(run(KV, "replica")).contains("SharedArchiveFile").doesNotContain("TieredStopAtLevel");
        assertThat(target.resolve("rehearsal")).doesNotExist();
    }

    /** Returns the folder of the script's jar. */
    private Path packaged(String script) throws IOException {
        String text = Sources.read(Sources.ROOT.resolve(script));
        write(script, text);
        write("tools/launcher.sh", Sources.read(Sources.ROOT.resolve("tools/launcher.sh")));
        write("pom.xml", "  <version>1</version>\n");
        for (String module : Sources.groups(
                "(\\S+)", Sources.groups("\\nmodules=\\(([^)]+)\\)", text).get(0))) {
            write(module + "/target/" + Path.of(module).getFileName() + "-1.jar", "");
            write(module + "/target/lib/bft-core-1.jar", "");
        }
        Path jar = write(script.replaceFirst("/(?=\\w+$)", "/target/") + ".jar", "");
        write("bin/java", "#!/bin/sh\necho \"$@\"\n");
        write("bin/mvn", "#!/bin/sh\ntouch '" + jar + "'\n");
        return jar.getParent();
    }

    private Path write(String name, String text) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.setPosixFilePermissions(
                Files.writeString(file, text), PosixFilePermissions.fromString("rwx------"));
    }

    private String run(String script, String... arguments) throws IOException {
        ProcessBuilder command = new ProcessBuilder("bash", root.resolve(script).toString());
        command.command().addAll(List.of(arguments));
        command.environment().put("JAVA_HOME", root.toString());
        command.environment().put("PATH", root.resolve("bin") + ":" + System.getenv("PATH"));
        return Programs.run(command);
    }
}
