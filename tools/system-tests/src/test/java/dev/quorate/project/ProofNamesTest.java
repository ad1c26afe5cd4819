package dev.quorate.project;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.project.Sources.Source;
import dev.quorate.simulator.observation.Invariant;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Ties the models in tools/proofs to the code and the manual, without Z3. See docs/internals/proofs.md. */
final class ProofNamesTest {
    private static final List<Source> MAIN = Sources.in("src/main/java").stream()
            .filter(source -> source.name().startsWith("dev.quorate.core."))
            .toList();
    private static final List<Source> TESTS = Sources.in("src/test/java").stream()
            .filter(source -> source.name().endsWith("Test"))
            .toList();
    private static final Pattern FACT = Pattern.compile("(?m)((?:^;.*\n)*+)^(?!;).*?\\(\\s*fact\\s+(\\S+)");
    private static final Pattern LINK = Pattern.compile("\\[([^\\[\\]]*)]\\([./]*(tools/proofs/\\w+\\.smt2)\\)");

    static List<Path> models() {
        return Sources.files(Sources.ROOT.resolve("tools/proofs"), ".smt2").stream()
                .sorted()
                .toList();
    }

    @ParameterizedTest
    @MethodSource("models")
    void eachFactIsAssumedOrNamesItsCodeAndItsChecks(Path model) {
        String text = Sources.read(model);

        assertThat(FACT.matcher(text).results())
                .hasSameSizeAs(Sources.groups("\\(\\s*(fact)\\s", text))
                .isNotEmpty();
        assertThat(problems(text)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pbft.NormalCase#progress | window, minbft.Sender#note | minbft.Sender#note
            pbft.NormalCase#progress | no-such-invariant          | no-such-invariant
            pbft.NormalCase#progress | pbft.SlotTest              | pbft.SlotTest
            pbft.NormalCase#progress |                            | lacks
                                     | window                     | lacks
            pbft.NormalCase#gone     | window                     | pbft.NormalCase#gone
            pbft.NormalCase#isEmpty  | window                     | pbft.NormalCase#isEmpty
            NormalCase#count         | window                     | NormalCase#count
            Gone#progress            | window                     | Gone#progress
            Pacing#startOver         | window                     | Pacing#startOver
            """)
    void aMissingStaleOrAmbiguousNameIsFound(String keeper, String check, String problem) {
        String model = (keeper == null ? "" : "; Kept by: " + keeper + "\n")
                + (check == null ? "" : "; Checked by: " + check + "\n")
                + "(fact example true)";

        assertThat(problems(model)).singleElement().asString().contains(problem);
    }

    private static List<String> problems(String model) {
        // Policy may only cost time, so it keeps no fact.
        List<Source> safetyCode = MAIN.stream()
                .filter(source -> !source.name().contains(".smr.policy."))
                .toList();
        List<String> problems = new ArrayList<>();
        for (MatchResult fact : FACT.matcher(model).results().toList()) {
            List<String> keepers = names("Kept by", fact.group(1));
            List<String> checks = names("Checked by", fact.group(1));
            boolean isOnlyAssumed = keepers.isEmpty()
                    && checks.isEmpty()
                    && !names("Assumed", fact.group(1)).isEmpty();
            if (!isOnlyAssumed && (keepers.isEmpty() || checks.isEmpty())) {
                problems.add(fact.group(2) + " lacks 'Kept by:' or 'Checked by:'");
            }
            keepers.stream()
                    .filter(name -> !isMethodIn(safetyCode, name))
                    .forEach(name -> problems.add(
                            fact.group(2) + ": " + name + " is not a method of exactly one class outside policy"));
            checks.stream()
                    .filter(name -> !isInvariant(name) && !isMethodIn(TESTS, name))
                    .forEach(name -> problems.add(
                            fact.group(2) + ": " + name + " is no invariant, nor a method of exactly one test"));
        }
        return problems;
    }

    private static List<String> names(String label, String comment) {
        return Sources.groups("(?m)^; " + label + ": (.+)", comment).stream()
                .flatMap(line -> Arrays.stream(line.split(", ", -1)))
                .toList();
    }

    private static boolean isInvariant(String name) {
        return Arrays.stream(Invariant.values())
                .anyMatch(invariant -> invariant.label().equals(name));
    }

    /** The name is {@code Class#method}, with as much of the package as makes the class unique. */
    private static boolean isMethodIn(List<Source> sources, String name) {
        String[] parts = name.split("#", -1);
        List<Source> classes = sources.stream()
                .filter(source -> source.name().endsWith("." + parts[0]))
                .toList();
        return parts.length == 2
                && classes.size() == 1
                && Sources.groups(
                                "(?m)^ {4}\\w[^=(\n]* (\\w+)\\(", classes.get(0).text())
                        .contains(parts[1]);
    }

    @Test
    void eachStepThatTheManualNamesExists() {
        List<MatchResult> links = Pages.all().stream()
                .flatMap(page -> LINK.matcher(Sources.read(page)).results())
                .filter(link -> link.group(1).contains("`"))
                .toList();

        assertThat(links.stream().map(link -> Sources.ROOT.resolve(link.group(2))))
                .containsAll(models());
        for (MatchResult link : links) {
            assertThat(Sources.groups("`([^`]+)`", link.group(1)))
                    .as(link.group())
                    .isSubsetOf(Sources.groups("(?m)^\\((?:prove|induct) (\\S+)", Pages.text(link.group(2))));
        }
    }

    @Test
    void theManualCountsTheRules() {
        long rules = models().stream()
                .map(model -> Sources.read(model).replaceAll(";.*", ""))
                .flatMap(model -> Sources.groups("\\b([A-Z]+(?:_[A-Z]+)+)\\b", model).stream()
                        .distinct())
                .count();

        assertThat(Pages.text("docs/internals/proofs.md")).contains("each of the " + rules + " rules");
    }
}
