package dev.quorate.project;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the scripts of {@code .ci} in a repository with the real poms. Its stand-in for Maven fails if it finds a file named "broken". */
@EnabledOnOs(OS.LINUX)
@Tag("long")
class CiScriptsTest {
    @TempDir
    private Path repository;

    @BeforeEach
    void createRepository() throws Exception {
        Programs.assumeInstalled("git");
        for (String file : List.of(
                "pom.xml",
                "tools/pom.xml",
                "README.md",
                ".gitignore",
                ".ci/run",
                ".ci/changed",
                ".ci/nightly",
                ".ci/inputs.sh")) {
            copy(file);
        }
        for (Path module : Sources.modules().values()) {
            copy(Sources.ROOT.relativize(module) + "/pom.xml");
            write(Sources.ROOT.relativize(module) + "/src/test/java/SomeTest.java", "");
        }
        write(".ci/prerequisites", "#!/bin/sh\n");
        write("bin/mvn", "#!/bin/sh\neval \"$MEANWHILE\"\ntest -z \"$(find . -name broken)\"\n");
        run(0, "chmod +x bin/mvn .ci/prerequisites && git init");
        commit();
    }

    @ParameterizedTest
    @CsvSource({
        "docs/concepts.md, system-tests",
        "bft-sample-kv/README.md, system-tests",
        "bft-core/src/test/resources/levels/level-5.txt, bft-core system-tests",
        "docs/examples/check_receipt.py, bft-core bft-transport bft-operator bft-gateway system-tests",
        "extensions/bft-gateway/src/main/New.java, bft-parent bft-gateway kv benchmark system-tests starter"
    })
    void aChangeSelectsTheModulesThatDependOnIt(String file, String modules) throws Exception {
        write(file, "changed");
        assertThat(run(0, ".ci/changed")).endsWith("since HEAD: " + modules + "\n");
    }

    @Test
    void aCommittedFailureIsCheckedUntilItIsMended() throws Exception {
        assertThat(run(2, ".ci/changed")).contains("has not passed in this checkout");
        run(0, ".ci/run");
        write("docs/broken", "");
        commit();
        run(1, ".ci/changed");
        run(1, ".ci/changed");
        assertThat(run(0, "mv docs/broken docs/mended && .ci/changed")).contains("Affected");
        assertThat(run(0, ".ci/changed")).contains("Nothing has changed since the last pass");
    }

    @Test
    void aPassDoesNotCountIfFilesWereEditedMeanwhile() throws Exception {
        run(0, ".ci/run");
        run(0, "touch broken && MEANWHILE='rm broken' .ci/changed");
        run(1, "touch broken && .ci/changed");
    }

    @Test
    void evidenceKeepsTheResultsWhoseInputsAreUnchanged() throws Exception {
        String command = ".ci/nightly bft-crypto bft-operator gate";
        assertThat(run(0, command)).doesNotContain("passed on");
        write("docs/build/receipts.md", "changed");
        commit();
        assertThat(run(0, command))
                .containsPattern("bft-crypto +passed on")
                .containsPattern("bft-operator +passed in")
                .containsPattern("gate +passed in");
        write("bft-crypto/src/main/New.java", "");
        commit();
        assertThat(run(0, command)).doesNotContain("passed on");
    }

    @Test
    void evidenceTestsTheCommitAndNotTheWorkingDirectory() throws Exception {
        write("bft-core/broken", "");
        assertThat(run(0, ".ci/nightly bft-core")).contains("without your uncommitted changes");
        commit();
        assertThat(run(1, "rm bft-core/broken && .ci/nightly bft-core gate")).endsWith(": bft-core gate\n");
        assertThat(run(1, ".ci/nightly bft-core gate")).endsWith(": bft-core gate\n");
        assertThat(run(0, "git worktree list")).hasLineCount(1);
    }

    @Test
    void theCampaignDrawsNewSeedsUnlessItResumes() throws Exception {
        write("tools/simulate/simulate", "#!/bin/sh\necho \"$@\"\ntest -z \"$FAILS\"\n");
        run(0, "chmod +x tools/simulate/simulate");
        commit();
        String command = ".ci/nightly campaign bft-crypto";

        String seeds = seedsIn(run(1, "FAILS=yes " + command));
        assertThat(run(0, "cat .evidence/*/campaign.log")).isEqualTo("campaign --seeds " + seeds + "\n");
        assertThat(run(1, "MEANWHILE='exit 1' .ci/nightly campaign bft-core")).contains(seeds + " passed in");
        assertThat(run(0, command)).contains(seeds + " passed on");

        assertThat(run(0, command)).containsPattern("seeds \\S+ passed in").doesNotContain(seeds);
    }

    private static String seedsIn(String output) {
        return Pattern.compile("\\d+\\.\\.\\d+")
                .matcher(output)
                .results()
                .findFirst()
                .orElseThrow()
                .group();
    }

    @Test
    void proofsThatCannotRunAreNoEvidence() throws Exception {
        Programs.assumeInstalled("python3");
        copy("tools/proofs/check");
        copy("tools/proofs/epochs.smt2");
        commit();

        assertThat(run(1, "Z3=$PWD/missing .ci/nightly proofs")).endsWith(": proofs\n");
        assertThat(run(0, "cat .evidence/*/proofs.log")).contains("The proofs need Z3 5");
    }

    @Test
    void anUnknownArgumentIsRefused() throws Exception {
        assertThat(run(2, ".ci/changed nonsense")).contains("no commit 'nonsense'");
        assertThat(run(2, ".ci/nightly bft")).contains("no step 'bft'");
    }

    private void copy(String file) throws IOException {
        Files.copy(Sources.ROOT.resolve(file), place(file), COPY_ATTRIBUTES);
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(place(file), text);
    }

    private Path place(String file) throws IOException {
        Files.createDirectories(repository.resolve(file).getParent());
        return repository.resolve(file);
    }

    private void commit() throws Exception {
        run(0, "git add -A && git -c user.name=test -c user.email=test@example.org commit -m Change");
    }

    private String run(int exitCode, String command) throws Exception {
        ProcessBuilder shell = new ProcessBuilder("bash", "-c", "PATH=$PWD/bin:$PATH; " + command)
                .directory(repository.toFile())
                .redirectErrorStream(true);
        // In a git hook, these would point to the project's own repository.
        shell.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        shell.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        Process process = shell.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }
}
