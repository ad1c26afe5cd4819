package dev.quorate.project;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorate.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs tools/proofs/check on the models, and shows that it fails on broken ones. */
@Tag("long")
@DisabledOnOs(OS.WINDOWS)
final class ProofsTest {
    private static final int LACKS_Z3 = 3;

    private record Result(int exitCode, String output) {}

    @TempDir
    private Path dir;

    @BeforeEach
    void needsPython() {
        Programs.assumeInstalled("python3");
    }

    static List<Path> models() {
        return ProofNamesTest.models();
    }

    @ParameterizedTest
    @MethodSource("models")
    @Timeout(value = 1, unit = TimeUnit.HOURS) // The checker limits Z3's work, so a slow machine only needs longer.
    void everyStepHoldsAndTheClaimNeedsEveryRule(Path model) throws Exception {
        assertThat(check(0, model.toString()))
                .contains("step no-bad-history holds", "the good history", "a bad history exists");
    }

    /** Each case replaces a part of the model of epochs. */
    static Stream<Arguments> brokenModels() {
        String nonce = "(fact nonce";
        return Stream.of(
                arguments(
                        "from-begin (begin execute fetched)",
                        "from-begin (begin execute)",
                        1,
                        "FAILED  edited: step from-begin"),
                arguments(
                        "((s Step)) ((time s))", "((s Step)) ((- (time s) 99))", 1, "FAILED  edited: step from-begin"),
                arguments(
                        "(quorums fetch) ((s Step))",
                        "(quorums fetch) ((s Typo))",
                        1,
                        "step fetched holds (Z3 answers (error"),
                arguments(nonce, "(fact absurd false) " + nonce, 1, "FAILED  edited: the good history"),
                arguments(
                        nonce,
                        "(fact idle (forall ((s Step)) (= (position s) 0))) " + nonce,
                        1,
                        "FAILED  edited: without STOPS_AT_END"),
                arguments("(or (differ g h) (isTooOld h))", "true", 1, "FAILED  edited: with all rules"),
                arguments("(not (isTooOld h)))", "true)", 1, "FAILED  edited: step no-bad-history"),
                arguments(
                        nonce, "(induct absurd () ((x Real)) (x) (<= x 0)) " + nonce, 1, "FAILED  edited: step absurd"),
                arguments("fetched (quorums fetch)", "fetched (fetched)", 2, "neither a fact nor an earlier step"),
                arguments(nonce, "(assert false) " + nonce, 2, "unknown command"),
                arguments("(without (STOPS_AT_END", "(without (", 2, "STOPS_AT_END must stand in exactly one"));
    }

    @ParameterizedTest
    @MethodSource("brokenModels")
    void aBrokenModelFails(String right, String wrong, int exitCode, String message) throws Exception {
        String model = Pages.text("tools/proofs/epochs.smt2");
        assertThat(model).contains(right);
        Path edited = Files.writeString(dir.resolve("edited.smt2"), model.replace(right, wrong));

        assertThat(check(exitCode, edited.toString())).contains(message);
    }

    @Test
    void aBadHistoryIsPrinted() throws Exception {
        assertThat(check(0, "--without", "CHECKS_FETCHED_STATES"))
                .contains("kind FETCH")
                .endsWith("1 of 1 checks passed\n");
        assertThat(check(2, "--without", "NONSENSE")).contains("no rule 'NONSENSE'", "BACKUP_ABSTAINS");
        assertThat(check(0, "--help")).contains("--without RULE");
    }

    @Test
    void aMissingOrOldSolverIsNamedWithTheRemedy() throws Exception {
        assertThat(run(withSolver(dir.resolve("missing")))).satisfies(ProofsTest::namesTheRemedy);
        assertThat(run(withSolver(solver("4.13.3", "unsat")))).satisfies(ProofsTest::namesTheRemedy);
    }

    private static void namesTheRemedy(Result result) {
        assertThat(result.exitCode()).isEqualTo(LACKS_Z3);
        assertThat(result.output()).contains("need Z3 5", ".ci/prerequisites --long");
    }

    @Test
    void unknownPassesNoCheck() throws Exception {
        Result result = run(withSolver(solver("5.1.0", "unknown")));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.output()).containsPattern("(?m)^0 of \\d+ checks passed");
    }

    /** A stand-in for Z3 that always gives the same answer. */
    private Path solver(String version, String answer) throws IOException {
        Path script = Files.writeString(
                dir.resolve("z3"),
                "#!/bin/sh\nif [ \"$1\" = --version ]; then echo Z3 version " + version + "; else cat >/dev/null; echo "
                        + answer + "; fi\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        return script;
    }

    private static ProcessBuilder withSolver(Path z3) {
        ProcessBuilder checker = checker("tools/proofs/epochs.smt2");
        checker.environment().put("Z3", z3.toString());
        return checker;
    }

    /** Returns the checker's output, or skips the test if Z3 is missing. */
    private static String check(int exitCode, String... arguments) throws Exception {
        Result result = run(checker(arguments));
        assumeTrue(result.exitCode() != LACKS_Z3, result.output().strip());
        assertThat(result.exitCode()).as(result.output()).isEqualTo(exitCode);
        return result.output();
    }

    private static ProcessBuilder checker(String... arguments) {
        ProcessBuilder checker =
                new ProcessBuilder(Sources.ROOT.resolve("tools/proofs/check").toString());
        checker.command().addAll(List.of(arguments));
        return checker.directory(Sources.ROOT.toFile()).redirectErrorStream(true);
    }

    private static Result run(ProcessBuilder checker) throws Exception {
        Process process = checker.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }
}
